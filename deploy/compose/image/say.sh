# Prints the English or the Chinese one of two texts.
say() {
  case ${LC_ALL:-${LANG:-}} in zh*) shift ;; esac
  echo "etcd-ops: $1" >&2
}

refuse() {
  say "$@"
  exit 2
}
