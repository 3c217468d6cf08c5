# Every night: the random tests with new seeds, and those other steps of a release that need no tool beyond the runner's image.
name: soak
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 210
    strategy:
      fail-fast: false
      matrix:
        command:
          # All jobs but shippers, whose programs the runner lacks.
          - >-
            .ci/soak --minutes 180 regression fleet runbooks slips upgrade properties costly-tests chaos
            seeds gateway scenes disks relay buckets watchers sim-check
          - .ci/release mutants page upgrade
    steps:
      - uses: actions/checkout@v5
        with:
          # Upgrades start from released commits.
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci --no-audit --no-fund
      # Namespaces need root. The output of the soak ends with the command that repeats each failure.
      - run: sudo env "PATH=$PATH" ${{ matrix.command }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ strategy.job-index }}
          include-hidden-files: true
          path: |
            .tmp/soak
            .tmp/release
