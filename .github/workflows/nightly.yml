name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    name: test:full ${{ matrix.parts }}
    # A job may run for six hours at most, so the parts run side by side.
    strategy:
      fail-fast: false
      matrix:
        parts:
          - check java unit sim
          - integration
          - test/e2e/archive test/e2e/hot-restart
          - test/e2e/backup test/e2e/chaos test/e2e/install test/e2e/rig
          - test/e2e/failures
          - test/e2e/jobs test/e2e/plugin
          - test/e2e/lifecycle test/e2e/members test/e2e/network
          - test/e2e/matrix
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build earlier releases from their commits.
          fetch-depth: 0
      - uses: ./.github/actions/cluster-tools
      - run: sudo --preserve-env env "PATH=$PATH" npm run test:full -- ${{ matrix.parts }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ strategy.job-index }}
          path: test-reports

  chaos:
    name: chaos for 30 minutes
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/cluster-tools
      # Each night has another seed, and a rerun of the workflow repeats it.
      - run: sudo --preserve-env env "PATH=$PATH" npm run chaos -- --minutes=30 --seed=${{ github.run_number }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: chaos-reports
          path: test-reports
