# shellcheck shell=sh
# Lets bin/test run with the oldest or the newest programs that a user's machine may have.

use_oldest_versions() {
  ensure_test_servers
  use_only "$tools/deb/bookworm/usr/bin/etcd" "$tools/deb/bookworm/usr/bin/etcdctl" "$tools/deb/bookworm/usr/sbin/nats-server"
}

use_newest_versions() {
  ensure_newest_servers
  ensure_test_node
  node_dir=$newest_node_home/bin
  use_only "$tools/built/etcd-${etcd_versions##* }/bin/"* "$tools/built/nats-server-$nats_server_version/bin/nats-server" "$node_dir/node"
}

# use_only <program>...: the tests get a tools folder with only these. They still prefer a newer server on PATH.
use_only() {
  export ETCD_OPS_TOOLS_DIR="$report/tools" PATH="$report/tools/servers:$PATH"
  mkdir -p "$ETCD_OPS_TOOLS_DIR/servers"
  for program; do
    [ -x "$program" ] || unavailable "$program is missing"
    ln -s "$program" "$ETCD_OPS_TOOLS_DIR/servers/"
  done
}
