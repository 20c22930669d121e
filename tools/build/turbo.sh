# shellcheck shell=sh
# Sourced after tools/launch/bootstrap.sh by the scripts that run tasks of turbo.json.

# run_turbo <task or option>...: runs turbo with the Node, pnpm and libraries of this checkout.
run_turbo() (
  ensure_node
  ensure_libraries
  export PATH="$node_dir:$pnpm_dir:$root/node_modules/.bin:$PATH" TURBO_TELEMETRY_DISABLED=1 DO_NOT_TRACK=1
  # When CI is set, oxlint and oxfmt print colours even if NO_COLOR is set.
  unset CI
  cd "$root" && exec turbo run "$@"
)

# has_filter <argument>...: true when the arguments choose packages.
has_filter() { case " $*" in *' --filter'* | *' -F'* | *' --affected'*) ;; *) return 1 ;; esac }
