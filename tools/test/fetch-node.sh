# shellcheck shell=sh
# Fetches the newest Node, because an installed package runs on whichever Node the user's machine has. Sourced by bin/test after
# tools/launch/bootstrap.sh.

newest_node_version=26.15.1
newest_node_home=$tools/built/node-$newest_node_version

ensure_test_node() {
  [ ! -d "$newest_node_home" ] || return 0
  lock
  if [ ! -d "$newest_node_home" ]; then
    say "fetching Node $newest_node_version for the tests (one time) ..."
    part=$tools/node.part.$$
    mkdir -p "$part" "$tools/built"
    if npm_unpack "$node_package@$newest_node_version" && fetch_env "$part/node_modules/$node_package/bin/node" --version; then
      mv "$part/node_modules/$node_package" "$newest_node_home"
    else
      not_fetched "Node $newest_node_version"
    fi
    rm -rf "$part"
  fi
  unlock
}
