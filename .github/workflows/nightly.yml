# The parts of bin/nightly side by side, and planted faults. A failed drill prints the command that repeats it.
# The parts `real-node` and `real-sizes` are left out, because they need a machine of their own.
name: nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  run:
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command:
          - bin/nightly tests
          - bin/nightly oldest
          - bin/nightly newest
          - bin/nightly trixie
          - bin/nightly sid
          - bin/nightly macos
          - bin/nightly storm
          - bin/nightly clusters
          - bin/nightly disks
          - bin/nightly undelete
          - bin/nightly kubernetes
          - bin/nightly healing
          - bin/nightly small-disks
          - bin/nightly pairs-1
          - bin/nightly pairs-3
          - bin/nightly triples
          - bin/nightly problems
          - bin/nightly admin
          - bin/nightly harmless
          - bin/nightly hosts
          - bin/nightly first-day
          - bin/nightly no-bucket
          - bin/nightly no-power
          - bin/nightly reply-hosts
          - bin/nightly new-hosts
          - bin/nightly blank-hosts
          - bin/nightly packages
          - bin/nightly benchmarks
          - bin/nightly fuzz
          - tools/mutate/mutate.sh retention restorable histories losses budgeting
          - tools/mutate/mutate.sh operator mirror selection
          - tools/mutate/mutate.sh --every 3 rights replay
          - tools/mutate/mutate.sh --every 3 hosts undo
          - tools/mutate/mutate.sh --every 3 members directories
          - tools/mutate/mutate.sh --every 3 deleting encrypting ranges
          - tools/mutate/mutate.sh fencing histories roles state-directory flushing reserve defragmenting
          - tools/mutate/mutate.sh sparing restored copying outcomes
          - tools/mutate/mutate.sh pauses times tenants bumping
    runs-on: ubuntu-24.04
    # The tests take their older servers, Chromium and Prometheus from Debian's packages.
    container:
      image: node:24-bookworm
      # The recipes of the manual and the life cycle of the Debian package run in namespaces of their own.
      # The kernel creates a cgroup hierarchy of version 1 only from the host's cgroup namespace, and Docker's default is a private one.
      options: --init --privileged --cgroupns=host
      # The runner's own Miniconda.
      volumes: ['/usr/share/miniconda:/usr/share/miniconda']
    timeout-minutes: 120
    env:
      ETCD_OPS_TEST_BUILD: '1'
      ETCD_OPS_TEST_RELEASE: '1'
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        # Some tests build the previous release from its commit.
        with: { persist-credentials: false, fetch-depth: 0 }
      - name: Install the programs that the tests need
        run: |
          /usr/share/miniconda/bin/conda create --yes --quiet --prefix /opt/tools --override-channels --channel conda-forge micromamba go-nocgo
          apt-get update && apt-get install --yes --no-install-recommends debootstrap e2fsprogs iproute2 openssh-client pigz procps qpdf rpm systemd zstd
          echo /opt/tools/bin >>"$GITHUB_PATH"
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Mount the cgroups of version 1 that systemd uses in the hosts of the drill
        if: startsWith(matrix.command, 'bin/nightly') && (endsWith(matrix.command, 'hosts') || endsWith(matrix.command, 'first-day') || endsWith(matrix.command, 'no-bucket') || endsWith(matrix.command, 'no-power') || endsWith(matrix.command, 'packages') || endsWith(matrix.command, 'benchmarks'))
        run: mount --mkdir -t cgroup -o none,name=systemd cgroup /sys/fs/cgroup/systemd
      - name: Make the nodes of further loop devices, which do not appear in a container
        if: contains(matrix.command, 'pairs') || endsWith(matrix.command, 'triples') || endsWith(matrix.command, 'benchmarks')
        run: for n in $(seq 0 63); do [ -e "/dev/loop$n" ] || mknod "/dev/loop$n" b 7 "$n"; done
      - name: Install the programs that only the benchmarks need
        if: endsWith(matrix.command, 'benchmarks')
        run: apt-get install --yes --no-install-recommends awscli time
      - run: ${{ matrix.command }}
      - name: Keep the logs of failed tests
        if: failure() || cancelled()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs-nightly-${{ strategy.job-index }}-${{ github.run_attempt }}
          path: .tools/test-logs
          include-hidden-files: true
          if-no-files-found: ignore

  # This part mounts its folders into containers and uses their ports, so it runs beside the runner's engine.
  compose:
    name: bin/nightly compose
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - run: bin/nightly compose
