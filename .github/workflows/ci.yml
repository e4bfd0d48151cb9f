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
        os: [ubuntu-24.04, macos-26, windows-2025]
    runs-on: ${{ matrix.os }}
    steps:
      - uses: actions/checkout@v6
      - uses: Swatinem/rust-cache@v2
      - run: cargo xtask test
      - run: cargo build --package fencepost-cli --package fencepost-live

  standard:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-version: 2.9.0-0
          init-shell: none
      # Tools, servers and compiled dependencies.
      - uses: actions/cache@v5
        with:
          path: ~/.cache/fencepost
          key: tools-${{ hashFiles('xtask/src/setup/**', 'xtask/src/servers.rs', 'Cargo.*', '.cargo/config.toml', 'rust-toolchain.toml') }}
          restore-keys: tools-
      - run: .ci/run standard
