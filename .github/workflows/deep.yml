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
        step: [wasm-firefox, page-sweeps, long, firefox, webkit, embeds, live-once, live, sweeps, defaults, proven, claims, laws, docs, mutants]
        # These steps need packages of Debian.
        include:
          - step: live
            image: rust:1.100.1-bookworm
          - step: webkit
            image: rust:1.100.1-bookworm
    runs-on: ubuntu-24.04
    # Without an image, the job runs on the host.
    container:
      image: ${{ matrix.image }}
      # Killed servers would stay as zombies without an init process. As root, PostgreSQL starts with `unshare`,
      # which Docker allows only with this capability.
      options: --init --shm-size=1g --cap-add=SYS_ADMIN
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-version: 2.9.0-0
          init-shell: none
      - uses: actions/setup-node@v6
        if: matrix.image
        with:
          node-version: 26
      - name: Prepare the container
        if: matrix.image
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          apt-get update
          apt-get install --yes --no-install-recommends jq
      - run: .ci/run ${{ matrix.step }}
