name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        include:
          # Programs need the glibc of the system that links them, so an older one builds them.
          - os: ubuntu-24.04
            container: rust:1.100.1-bookworm
          - os: macos-26
            options: --only-binary
          - os: windows-2025
            options: --only-binary
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        if: matrix.container
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        if: matrix.container
        with:
          micromamba-version: 2.9.0-0
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
        if: matrix.container
      - run: cargo xtask release --tag "$GITHUB_REF_NAME" ${{ matrix.options }}
        shell: bash
      - uses: actions/upload-artifact@v7
        with:
          name: files-${{ matrix.os }}
          path: |
            target/release-files/fencepost-*
            target/release-files/SHA256SUMS
          overwrite: true

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: files-*
      - run: |
          sort -k 2 files-*/SHA256SUMS > SHA256SUMS
          # A repeated run finds the release, and replaces its files.
          if ! gh release view "$GITHUB_REF_NAME" > /dev/null; then
            gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes
          fi
          gh release upload "$GITHUB_REF_NAME" --clobber files-*/fencepost-* SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
