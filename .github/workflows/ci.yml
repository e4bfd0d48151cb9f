name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read

jobs:
  quick:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    steps:
      - uses: actions/checkout@v6
      - run: cargo xtask test
      - run: cargo build

  standard:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      # Tools and servers.
      - uses: actions/cache@v5
        with:
          path: ~/.cache/fencepost
          key: tools-${{ hashFiles('xtask/src/setup/**', 'xtask/src/servers.rs') }}
      - run: .ci/run standard
