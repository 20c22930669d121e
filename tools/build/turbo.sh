# shellcheck shell=sh
# Sourced after tools/launch/bootstrap.sh by the scripts that run tasks of turbo.json.

# run_turbo <task or option>...: with the Node, the pnpm and the libraries of this checkout.
run_turbo() (
  ensure_node
  ensure_libraries
  export PATH="$node_dir:$pnpm_dir:$root/node_modules/.bin:$PATH" TURBO_TELEMETRY_DISABLED=1 DO_NOT_TRACK=1
  # Under CI oxlint and oxfmt write colours, whatever NO_COLOR says.
  unset CI
  cd "$root" && exec turbo run "$@"
)

# has_filter <argument>...: true when the arguments choose packages.
has_filter() { case " $*" in *' --filter'* | *' -F'* | *' --affected'*) ;; *) return 1 ;; esac }
