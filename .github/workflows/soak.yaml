# Every night: those steps of .ci/release that need no tool beyond the runner's image, with new seeds.
name: soak
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  step:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        step: [properties, mutants, sim-check, disks, seeds, page, upgrade, chaos, runbooks-1]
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
      # Namespaces need root. The output begins with the command that repeats the step.
      - run: sudo env "PATH=$PATH" "SEXTON_RELEASE_SEED=$GITHUB_RUN_NUMBER" .ci/release ${{ matrix.step }}
