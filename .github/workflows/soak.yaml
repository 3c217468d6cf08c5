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
    timeout-minutes: 250
    strategy:
      fail-fast: false
      matrix:
        command:
          - .ci/release --explore 180 seeds sim-check
          - .ci/release --explore 180 runbooks slips older properties chaos
          - .ci/release regression fleet upgrade old-sdk hostile
          - npm run test:page
          - SEXTON_TEST_SEED=$GITHUB_RUN_NUMBER xargs -a .ci/costly-tests npm run test:slow --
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
      # Namespaces need root.
      - run: sudo env "PATH=$PATH" ${{ matrix.command }}
      # Commit the line of a failure from these records, and `.ci/release` repeats it with its seed.
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: results-${{ strategy.job-index }}
          include-hidden-files: true
          path: |
            .ci/records.json
            .tmp/release
