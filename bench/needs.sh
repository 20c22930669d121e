# shellcheck shell=sh
# Provides the needs that the table in bin/bench names. A need is either fetched into .tools, by the same functions as for the tests, or is
# a property of the machine. If a need cannot be met, the script prints one line and exits with code 69.

. "$root/tools/test/build-with-go.sh"
. "$root/tools/test/fetch-emulators.sh"
. "$root/tools/test/fetch-kubernetes.sh"

# Overrides the function of bootstrap.sh, which lets a test run continue without the program.
not_fetched() { unavailable "the benchmark $benchmark needs $1, which could not be fetched: ${2:-$(cause)}"; }

# require <description> <command>...: exits unless the command succeeds.
require() {
  description=$1
  shift
  "$@" >/dev/null 2>&1 || unavailable "the benchmark $benchmark needs $description"
}

# The first folder is the CPU controller of cgroups v1, and the second is the root of cgroups v2.
can_limit_cpu() { [ -w /sys/fs/cgroup/cpu/cpu.shares ] || { [ -w /sys/fs/cgroup ] && grep -qw cpu /sys/fs/cgroup/cgroup.subtree_control; }; }

# check_machine <need>: checks the needs that cannot be fetched.
check_machine() {
  case $1 in
    linux) require 'Linux, because it reads CPU time and memory usage from /proc' test -r /proc/self/stat ;;
    time) require 'GNU time in /usr/bin; install the package time' test -x /usr/bin/time ;;
    zstd) require 'zstd; install the package zstd' zstd --version ;;
    aws) require 'the AWS CLI; install the package awscli' aws --version ;;
    cgroups) require 'root, and write access to the CPU controller in /sys/fs/cgroup' can_limit_cpu ;;
    slow-disk)
      require 'root, with permission to mount file systems' unshare --mount true
      require 'FUSE (/dev/fuse)' test -w /dev/fuse
      require 'loop devices' losetup --find
      require 'mkfs.ext4; install the package e2fsprogs' mkfs.ext4 -V
      ;;
  esac
}

# fetch_programs <need>: fetches the programs of a need, unless they are present.
fetch_programs() {
  case $1 in
    age)
      ensure_test_age
      require 'age; install the package age' has_server age
      ;;
    browser)
      ensure_test_browser
      is_unpacked chromium || require 'Chromium; install the package chromium' sh -c 'command -v chromium-headless-shell || command -v chromium'
      ;;
    emulators) ensure_test_azurite && ensure_built fake-gcs-server "$fake_gcs_server_version" 'some minutes' ;;
    etcd-3.4) ensure_test_servers ;;
    etcd-3.6) ensure_built etcd "$(echo "$etcd_versions" | grep -o '3\.6\.[0-9]*')" 'a minute' ;;
    kubernetes) ensure_test_kubernetes ;;
    minio) ensure_test_minio ;;
    # etcdbrctl needs a gigabyte of modules, so it is built only on request.
    peers) [ -z "${ETCD_OPS_BUILD_PEERS:-}" ] || ensure_built etcdbrctl "$etcdbrctl_version" 'some minutes' ;;
    versitygw) ensure_built versitygw "$versitygw_version" 'a minute or two' ;;
  esac
}
