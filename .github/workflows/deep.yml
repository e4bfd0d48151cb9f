name: Deep tests
on:
  schedule:
    - cron: "23 3 * * *"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  deep:
    strategy:
      fail-fast: false
      matrix:
        step: [idle, firefox, embeds, live, odds, defaults, proven, claims, laws, released, docs, mutants]
    runs-on: ubuntu-latest
    timeout-minutes: ${{ matrix.step == 'claims' && 90 || 30 }}
    steps:
      - uses: actions/checkout@v6
        with:
          # The step `released` needs the history.
          fetch-depth: 0
      - run: .ci/run ${{ matrix.step }}
