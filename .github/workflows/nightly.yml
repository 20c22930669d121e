# The slow tests, and the drills with new seeds. A failed drill prints the command that repeats it. A release runs this, too.
name: nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  run:
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command:
          - bin/test --slow
          - bin/chaos --rounds 200
          - bin/chaos clusters --rounds 60
          - bin/chaos disks --rounds 100
          - bin/chaos undelete --rounds 100
          - bin/chaos kubernetes --rounds 30
          - bin/fuzz --minutes 15
          - bin/mutate retention
          - bin/mutate operator mirror selection
          - bin/mutate --every 3 rights replay
          - bin/mutate --every 3 hosts undo
          - bin/mutate --every 3 members directories
    runs-on: ubuntu-24.04
    # The tests take their older servers, Chromium and Prometheus from Debian's packages.
    container:
      image: node:24-bookworm
      # The recipes of the manual and the life cycle of the Debian package run in namespaces of their own.
      options: --init --privileged
      # The runner's own Miniconda.
      volumes: ['/usr/share/miniconda:/usr/share/miniconda']
    timeout-minutes: 120
    env:
      ETCD_OPS_TEST_BUILD: '1'
      ETCD_OPS_TEST_RELEASE: '1'
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - name: Install the programs that the tests need
        run: |
          /usr/share/miniconda/bin/conda create --yes --quiet --prefix /opt/tools --override-channels --channel conda-forge micromamba go-nocgo
          apt-get update && apt-get install --yes --no-install-recommends iproute2 pigz qpdf systemd zstd
          echo /opt/tools/bin >>"$GITHUB_PATH"
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ${{ matrix.command }}
