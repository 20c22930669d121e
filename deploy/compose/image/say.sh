# Prints the first argument (English) or the second (Chinese), depending on the locale.
say() {
  case ${LC_ALL:-${LANG:-}} in zh*) shift ;; esac
  echo "etcd-ops: $1" >&2
}

refuse() {
  say "$@"
  exit 2
}

# Rejects an unknown time zone name, which Node would silently treat as UTC. Paths and POSIX rules such as CST-8 are not checked.
require_zone() {
  case ${TZ:-} in '' | [:/]* | *[0-9]*) return ;; esac
  [ -d /usr/share/zoneinfo ] || return 0
  [ -f "/usr/share/zoneinfo/$TZ" ] || refuse "TZ=$TZ is not a known time zone. Set TZ in .env to a name such as Asia/Shanghai." \
    "TZ=$TZ 不是时区。请在 .env 中填写时区，如 Asia/Shanghai。"
}
