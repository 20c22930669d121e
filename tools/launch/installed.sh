# shellcheck shell=sh
# Sets up an installed package to run its bundled program. The Linux packages include Node. The npm package uses the Node on PATH if it is
# new enough, and otherwise downloads Node into the user's cache. Sourced by bin/etcd-ops after tools/launch/bootstrap.sh.

tools=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/etcd-ops
log=$tools/fetch.log

# The Linux packages include nats-server, but a newer nats-server on the system is preferred. The newer server may have written the backlog
# in the state directory, and NATS does not guarantee that an older server can read those files.
if [ -d "$root/libexec" ]; then
  system_path=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin
  if other=$(PATH=$system_path && command -v nats-server) && is_newer_nats "$other" "$root/libexec/nats-server"; then
    export PATH="$system_path:$root/libexec"
  else
    export PATH="$root/libexec:$PATH"
  fi
fi

if [ -x "$root/bin/node" ]; then
  node_dir=$root/bin
elif node=$(command -v node) && is_new_enough "$node"; then
  node_dir=$(dirname -- "$node")
else
  pnpm_version=
  node_dir=$tools/js/node_modules/$node_package/bin
  unwritable="PATH has no Node $oldest_major.$oldest_minor or newer, and none can be fetched because $tools cannot be written; set XDG_CACHE_HOME to a writable directory, or install a newer Node (https://nodejs.org)"
  ensure_node
  unwritable=
fi

for main in "$root"/dist/program/*/lib/main.js; do :; done
