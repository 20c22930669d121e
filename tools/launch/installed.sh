# shellcheck shell=sh
# An installed package runs the program that it holds. Those for Linux bring their Node. That of npm takes the Node of PATH if it is new enough, and
# otherwise fetches one as a checkout does. What is fetched goes to the user's cache. Sourced by bin/etcd-ops after tools/launch/bootstrap.sh.

tools=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/etcd-ops
log=$tools/fetch.log

# The RPM and the archive bring their nats-server.
[ ! -d "$root/libexec" ] || export PATH="$root/libexec:$PATH"

if [ -x "$root/bin/node" ]; then
  node_dir=$root/bin
elif node=$(command -v node) && is_new_enough "$node"; then
  node_dir=$(dirname -- "$node")
else
  pnpm_version=
  node_dir=$tools/js/node_modules/$node_package/bin
  unwritable="PATH has no Node $oldest_major.$oldest_minor or newer, and none can be fetched because $tools cannot be written; set XDG_CACHE_HOME to a folder that can, or install a newer Node (https://nodejs.org)"
  ensure_node
  unwritable=
fi

for main in "$root"/dist/program/*/lib/main.js; do :; done
