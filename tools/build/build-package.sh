#!/bin/sh
# Builds dist/program for the npm package: the program and all its libraries, bundled into a few files. npm runs this script (`prepare`)
# before it packs the checkout, and after it clones a git URL. pnpm runs it before it packs (`prepack`). When npm or pnpm runs the script at
# any other time, it builds nothing.
set -eu

case ${1:-prepare}:${npm_config_user_agent:-npm} in
  prepare:pnpm/* | prepack:npm*) exit 0 ;;
esac
root=$(CDPATH='' cd -P -- "$(dirname -- "$0")/../.." && pwd -P)
# An installed package has no sources to build from.
[ -d "$root/packages" ] || exit 0

# `npm install --global <git URL>` runs npm again in a temporary clone, with `global` still set (pacote, lib/git.js). That second run
# creates a symlink to the clone at the path where the package will be unpacked, and the clone is deleted at the end. Replace the symlink
# with a folder, so that the package built here is not unpacked into the clone.
linked=${npm_config_global_prefix:-}/lib/node_modules/etcd-ops
if [ "${npm_config_global:-}" = true ] && [ -z "${_PACOTE_NO_PREPARE_:-}" ] && [ -L "$linked" ]; then
  case $root in
    */_cacache/tmp/git-clone*) rm "$linked" && mkdir "$linked" ;;
  esac
fi

# npm passes its options to this script. With these options, the downloads below would go to the wrong directory or be skipped.
unset npm_config_global npm_config_location npm_config_prefix npm_config_local_prefix npm_config_dry_run npm_config_omit npm_config_include npm_config_workspace npm_config_workspaces
. "$root/tools/launch/bootstrap.sh"

# Reuse the Node and pnpm that another checkout has fetched.
if [ -d "${ETCD_OPS_TOOLS_DIR:-}/js" ] && [ ! -e "$tools/js" ]; then
  mkdir -p "$tools"
  ln -s "$ETCD_OPS_TOOLS_DIR/js" "$tools/js"
fi
ensure_node
if ! has_bundle; then
  # In a fresh clone, install only the libraries that the program needs. If libraries are already installed, keep all of them.
  if [ -d "$root/node_modules/.pnpm" ]; then ensure_libraries; else ensure_libraries --prod --filter etcd-ops --filter '@etcd-ops/cli...'; fi
  ensure_program
fi
case $main in
  "$tools"/program/*) ;;
  *) unavailable "the program could not be made: $(cause)" ;;
esac
# Leave dist/program alone if it is already up to date, because another build may be packing it.
made=${main%/lib/main.js}
lock
if [ "$(ls -A "$root/dist/program" 2>/dev/null)" != "${made##*/}" ] || ! diff -r "$made" "$root/dist/program/${made##*/}" >/dev/null 2>&1; then
  rm -rf "$root/dist/program"
  mkdir -p "$root/dist/program"
  cp -R "$made" "$root/dist/program/"
fi
unlock
