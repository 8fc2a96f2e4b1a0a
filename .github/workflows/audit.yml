name: Audit

on:
  # Advisories also appear while the code does not change.
  schedule:
    - cron: "43 3 * * *"
  workflow_call:

permissions:
  contents: read

jobs:
  audit:
    name: Known vulnerabilities in the shipped libraries
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
      - run: npm audit --omit=dev --audit-level=high
