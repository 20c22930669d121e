# Prints the English or the Chinese one of two texts.
say() {
  case ${LC_ALL:-${LANG:-}} in zh*) shift ;; esac
  echo "etcd-ops: $1" >&2
}

refuse() {
  say "$@"
  exit 2
}

# Node reads a mistyped name as UTC. A path, or a rule such as CST-8, is no name.
require_zone() {
  case ${TZ:-} in '' | [:/]* | *[0-9]*) return ;; esac
  [ -d /usr/share/zoneinfo ] || return 0
  [ -f "/usr/share/zoneinfo/$TZ" ] || refuse "TZ=$TZ is no time zone. Write one such as Asia/Shanghai in .env." \
    "TZ=$TZ 不是时区。请在 .env 中填写时区，如 Asia/Shanghai。"
}
