# The two commands of the README on each system that we support, and lint, types and format. A release runs this, too.
name: test
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  quick:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, ubuntu-24.04-arm, macos-15]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - run: bin/etcd-ops demo
      - run: bin/test
        env:
          # On Linux, no quick test may be skipped without a listed reason. macOS lacks /proc and flock, which some need.
          ETCD_OPS_TEST_RELEASE: ${{ runner.os == 'Linux' && '1' || '' }}
      - run: bin/test --project path

  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - run: bin/check
      - name: Check the workflows
        run: go run github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
