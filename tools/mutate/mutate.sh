#!/bin/sh
# Runs mutation tests. Stryker injects small faults into the code that decides what is deleted, overwritten or shown, and this script counts
# how many of the faults the quick tests catch.
#   tools/mutate/mutate.sh                    all areas of tools/mutate/areas.ts
#   tools/mutate/mutate.sh mirror operator    only these
#   tools/mutate/mutate.sh --every 10         only in about every tenth line; the same lines in every run
#   tools/mutate/mutate.sh --since main       only in the lines that differ from this commit
#   tools/mutate/mutate.sh --file GLOB        only in these files of the areas; may be repeated
#   tools/mutate/mutate.sh --test GLOB        with these quick tests instead of the area's; may be repeated
#   tools/mutate/mutate.sh --again            leave out the faults that the last run has caught
#   tools/mutate/mutate.sh --workers 1        default: one for each core
# A timeout does not count as caught, because a busy machine also causes timeouts.
# The script works on a copy of the checkout. It prints the faults that were not caught, and saves all results in
# .tools/mutation/<area>.json. In the same folder, <area>-unreached.txt lists the faults that no test could detect. That list covers all
# selected lines, not only the sample.
set -eu

self=$0
while [ -L "$self" ]; do
  target=$(readlink "$self")
  case $target in
    /*) self=$target ;;
    *) self=$(dirname "$self")/$target ;;
  esac
done
root=$(CDPATH='' cd -P -- "$(dirname -- "$self")/../.." && pwd -P)
. "$root/tools/launch/bootstrap.sh"

stryker_version=10.1.1
stryker=$tools/stryker-$stryker_version

ensure_node
ensure_libraries
ensure_test_servers
# Stryker's instrumenter depends on Babel. It is installed outside the workspace, so that a user's first run does not download it.
lock
if [ ! -d "$stryker" ]; then
  say "fetching Stryker $stryker_version (one time) ..."
  part=$tools/stryker.part.$$
  mkdir -p "$part"
  fetch_env npm install --prefix "$part" --no-save --no-package-lock --no-audit --no-fund --ignore-scripts --no-update-notifier \
    --legacy-peer-deps --loglevel=error "@stryker-mutator/instrumenter@$stryker_version" ||
    { say "Stryker could not be fetched: $(cause)" && exit 1; }
  mv "$part" "$stryker"
fi
unlock

export ETCD_OPS_TOOLS_DIR="$tools" NODE_COMPILE_CACHE="$tools/compile-cache" PATH="$node_dir:$PATH"
cd "$root"
exec node tools/mutate/mutate.ts --stryker "$stryker" --reports "$tools/mutation" "$@"
