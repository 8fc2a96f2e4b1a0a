name: Pull request

on:
  pull_request:
  push:
    branches: [main]
  # A release runs these jobs first.
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  audit:
    uses: ./.github/workflows/audit.yml

  node-only:
    name: Checks, unit tests and simulation on ${{ matrix.os }}
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version-file: .nvmrc
          cache: npm
      # The parts are named, because with CI=true a plain `npm test` fails where Kubernetes cannot run.
      - run: npm test -- check unit sim
      - run: npm run build

  cluster:
    name: npm test and npm run test:cluster
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build earlier releases from their commits.
          fetch-depth: 0
      - uses: ./.github/actions/cluster-tools
      - run: sudo --preserve-env env "PATH=$PATH" bash .ci/run
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: test-reports
