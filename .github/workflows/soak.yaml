# Every night: new seeds in the simulator and in property tests, every known bug hunted, and real processes under real faults.
name: soak
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  simulator:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci --no-audit --no-fund
      # Each night has seeds of its own. A failure prints the seed and the command that repeats it.
      - run: npm run sim -- --seeds 20000 --from $((GITHUB_RUN_NUMBER * 20000)) --keep-going
      - run: npm run sim -- --disks --seeds 600 --from $((GITHUB_RUN_NUMBER * 600)) --keep-going
      - run: npm run sim -- --mutants
  properties:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci --no-audit --no-fund
      # A failure prints the seed. The same variable repeats it.
      - run: npm run test:unit && npm run test:slow -- test/unit
        env:
          SEXTON_TEST_SEED: ${{ github.run_number }}
  page:
    # The image of the runner has Chrome.
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade starts from each released commit.
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: npm run test:page
      - run: npm run test:upgrade
  chaos:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: npm run test:chaos
  runbooks:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
        with:
          # The cluster begins with the last release.
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci --no-audit --no-fund
      # Namespaces need root. With CI set, a run that lacks something fails.
      - run: sudo env "PATH=$PATH" CI=true npm run test:runbooks -- --seed "$GITHUB_RUN_NUMBER"
