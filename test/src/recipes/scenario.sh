# shellcheck shell=bash
# The common beginning of the scenarios *-pages.sh, which run inside world.sh with the arguments REPOSITORY LOCALE. A scenario runs the
# commands of blocks `console recorded`, and prints page, command and output of each, every field ended by a NUL.
set -u
repository=$1
export LANG=$2 HOME=/home/node TMPDIR=/var/tmp
PATH=$repository/bin:$repository/.tools/deb/age/usr/bin:$PATH
mkdir -p ~/work && cd ~/work || exit
exec 3>&1 >&2

fail() {
  echo "${0##*/}: $1" && tail -n 5 ./*.log
  exit 1
}

# run EXIT_CODE COMMAND: for a command whose output no page shows. After another exit code, the scenario fails at its end.
run() {
  output=$(eval "$2" 2>&1 </dev/null)
  code=$?
  [ "$code" = "$1" ] && return
  echo "${0##*/}: $2 ended with $code instead of $1: $output"
  trap 'exit 1' EXIT
  return 1
}

# show PAGE EXIT_CODE COMMAND: records the command, unless it has another exit code.
# PAGE is the name of a page in docs/operations, or the path of another page.
show() {
  run "$2" "$3" || return 0
  printf '%s\0' "$1" "$3" "$output" >&3
}

# show_start PAGE PATTERN COMMAND: for a command that keeps running. It is stopped once its output has the pattern.
show_start() {
  eval "exec $3" >start.log 2>&1 </dev/null &
  await "grep -q '$2' start.log"
  printf '%s\0' "$1" "$3" "$(cat start.log)" >&3
  stop $!
}

await() {
  for _ in $(seq 90); do
    eval "$1" >await.log 2>&1 && return
    sleep 1
  done
  fail "never true: $1"
}

stop() {
  kill "$1"
  wait "$1" 2>/dev/null || true
}

# start_etcd NAME CLIENT_URL PEER_URL [FLAG...]
start_etcd() {
  etcd --name "$1" --data-dir "/var/lib/$1" --listen-client-urls "$2" --advertise-client-urls "$2" --listen-peer-urls "$3" \
    --initial-advertise-peer-urls "$3" --initial-cluster "$1=$3" "${@:4}" 2>"etcd-$1.log" &
  await "grep -q 'ready to serve' etcd-$1.log"
}

start_prod() {
  start_etcd m1 https://10.0.0.1:2379 http://10.0.0.1:2380 --cert-file client.crt --key-file client.key --trusted-ca-file ca.crt "$@"
  prod=$!
}

# start_daemon [FLAG...]
start_daemon() {
  : >daemon.log
  etcd-ops snapshot --delta-snapshot-period 1s --schedule @daily --http 127.0.0.1:9100 "$@" 2>daemon.log &
  daemon=$!
  await 'grep -qE "full-stored|capture-resumed" daemon.log'
}

start_nats() {
  nats-server -js -a 127.0.0.1 -p 4222 -sd "$(mktemp -d -p ~)" 2>nats.log &
  nats=$!
  await 'grep -q "Server is ready" nats.log'
}

# use_built NAME...: puts programs that bin/test --slow has fetched on the PATH.
use_built() {
  for name; do
    for folder in "$repository/.tools/built/$name"-[0-9]*/bin; do
      [ -d "$folder" ] || fail "$name is missing: bin/test --slow fetches it where micromamba is installed"
      PATH=$folder:$PATH
    done
  done
}

ctl() { etcdctl --endpoints https://10.0.0.1:2379 --cacert ca.crt --cert client.crt --key client.key "$@" >/dev/null; }

put_stored() {
  ctl put "$1" "$2"
  await "etcd-ops get $1 --print-value-only | grep -qx $2"
}

LANG=C etcd-ops setup >setup.log
for server in etcd nats-server; do PATH=$PATH:$(dirname "$(grep -o "/.*/$server\$" setup.log)"); done
node "$repository/test/src/recipes/write-certificates.ts" || fail 'no certificates were made'
export ETCD_OPS_BUCKET=/var/backups/etcd ETCD_OPS_CLUSTER_NAME=prod
export ETCD_OPS_ENDPOINTS=https://10.0.0.1:2379 ETCD_OPS_CACERT=ca.crt ETCD_OPS_CERT=client.crt ETCD_OPS_KEY=client.key
