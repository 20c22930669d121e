#!/bin/sh
# Makes dist/program, which the npm package holds: the program with all libraries in a few files. npm calls this before it packs the checkout, and in the
# clone that it makes of a git URL (`prepare`); pnpm before it packs (`prepack`). Their other calls have nothing to make.
set -eu

case ${1:-prepare}:${npm_config_user_agent:-npm} in
  prepare:pnpm/* | prepack:npm*) exit 0 ;;
esac
root=$(CDPATH='' cd -P -- "$(dirname -- "$0")/../.." && pwd -P)
# Installed, there is nothing to make from.
[ -d "$root/packages" ] || exit 0

# `npm install --global <git URL>` calls itself in its clone (pacote, lib/git.js) with `global` still set. That puts a link to the clone where the package is to be
# unpacked, and the clone is removed at the end. What is made here is packed next, so the link gives way to a folder.
linked=${npm_config_global_prefix:-}/lib/node_modules/etcd-ops
if [ "${npm_config_global:-}" = true ] && [ -z "${_PACOTE_NO_PREPARE_:-}" ] && [ -L "$linked" ]; then
  case $root in
    */_cacache/tmp/git-clone*) rm "$linked" && mkdir "$linked" ;;
  esac
fi

# npm hands its own options on; with these, what is fetched here would go to another place, or nowhere.
unset npm_config_global npm_config_location npm_config_prefix npm_config_local_prefix npm_config_dry_run npm_config_omit npm_config_include npm_config_workspace npm_config_workspaces
. "$root/tools/launch/bootstrap.sh"

# Node and pnpm of another checkout serve this one, too.
if [ -d "${ETCD_OPS_TOOLS_DIR:-}/js" ] && [ ! -e "$tools/js" ]; then
  mkdir -p "$tools"
  ln -s "$ETCD_OPS_TOOLS_DIR/js" "$tools/js"
fi
ensure_node
if ! has_bundle; then
  # Into a fresh clone come only those of the program. Where others are in use, they stay.
  if [ -d "$root/node_modules/.pnpm" ]; then ensure_libraries; else ensure_libraries --prod --filter etcd-ops --filter '@etcd-ops/cli...'; fi
  ensure_program
fi
case $main in
  "$tools"/program/*) ;;
  *) unavailable "the program could not be made: $(cause)" ;;
esac
# An equal copy stays, because another build may be packing it.
made=${main%/lib/main.js}
lock
if [ "$(ls -A "$root/dist/program" 2>/dev/null)" != "${made##*/}" ] || ! diff -r "$made" "$root/dist/program/${made##*/}" >/dev/null 2>&1; then
  rm -rf "$root/dist/program"
  mkdir -p "$root/dist/program"
  cp -R "$made" "$root/dist/program/"
fi
unlock
