#!/bin/sh
# This is the entry point of the service `setup`, which runs as root in the directory of compose.yaml. It keeps existing settings and keys.
#   setup                          creates the settings files and an encryption key for the backups
#   setup second-machine ADDRESS   enables TLS for NATS at this machine's address, and creates the directory for a second machine
set -eu
. /app/compose/say.sh
umask 077
owner=$(stat -c %u .)

write_templates() {
  [ -e .env ] || sed "s|^TZ=.*|TZ='${TZ:-}'|" /app/compose/template.env >.env
  [ -e fleet/clusters.yaml ] || install -m 600 /app/compose/clusters.yaml fleet/
  [ -e public/console.yaml ] || install -m 600 /app/compose/console.yaml public/
}

# Generates a key only if no recipients are configured yet, because a new key could not decrypt the existing backups.
write_key() {
  if [ ! -e fleet/recipients.txt ]; then
    [ -e keys/key.txt ] || age-keygen -o keys/key.txt 2>/dev/null
    recipients=$(age-keygen -y keys/key.txt)
    echo "$recipients" >fleet/recipients.txt
  fi
  if [ -e keys/key.txt ]; then
    say 'KEEP A COPY OF keys/key.txt ON ANOTHER MACHINE. Without it, no backup can be restored.' \
      '请把 keys/key.txt 复制到另一台机器上保存。没有它，任何备份都无法恢复。'
  else
    say 'Put the private key of fleet/recipients.txt into keys/key.txt, and run this again.' \
      '请把 fleet/recipients.txt 对应的私钥放入 keys/key.txt，然后再次执行本命令。'
  fi
}

# set_variable FILE NAME VALUE
set_variable() {
  others=$(sed "/^$2=/d" "$1")
  printf '%s\n' "$others" "$2=$3" >"$1"
}

# Creates a self-signed certificate for NATS, so that there is no CA key to protect.
write_certificate() {
  case $1 in *[!0-9.]*) kind=DNS check=-checkhost ;; *) kind=IP check=-checkip ;; esac
  if openssl x509 -in tls/nats.crt -noout $check "$1" 2>/dev/null | grep -q 'does match'; then return; fi
  [ ! -e tls/nats.crt ] || refuse "tls/nats.crt is not valid for $1. Delete it and run this command again, then copy the new certificate to all machines." \
    "tls/nats.crt 对 $1 无效。删除它即可生成新证书，之后所有机器都需要新证书。"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=nats \
    -addext "subjectAltName=DNS:nats,DNS:localhost,IP:127.0.0.1,$kind:$1" -keyout tls/nats.key -out tls/nats.crt 2>/dev/null ||
    refuse "No certificate could be made for $1." "无法为 $1 生成证书。"
  cp tls/nats.crt public/nats-ca.crt
}

write_second_machine() {
  [ -e /users/watcher/user.nk ] || refuse 'Start the fleet first: docker compose up --wait' '请先启动服务：docker compose up --wait'
  write_certificate "$1"
  # The value changes with the certificate, so that `up` restarts NATS.
  set_variable .env FLEET_NATS_TLS "$(sha256sum tls/nats.crt | cut -c1-12)"
  grep -q '^FLEET_NATS_LISTEN=' .env || set_variable .env FLEET_NATS_LISTEN 0.0.0.0
  rm -rf second-machine
  mkdir second-machine
  cp -r compose.yaml compose.second.yaml .env fleet public /users second-machine/
  find second-machine/users -type d -empty -delete
  sed -i '/^COMPOSE_/d' second-machine/.env
  set_variable second-machine/.env COMPOSE_FILE compose.yaml:compose.second.yaml
  set_variable second-machine/.env FLEET_NATS_SERVER "$1:$NATS_PORT"
  set_variable second-machine/.env RESTORER_REPLICAS 0
  chown -hR "$owner" second-machine
  say 'Run `docker compose up --wait` here, and move the directory second-machine to the other machine.' \
    '请在本机执行 `docker compose up --wait`，并把 second-machine 目录移到另一台机器。'
}

mkdir -p fleet keys tls public
if [ $# = 2 ] && [ "$1" = second-machine ] && expr "$2" : '[A-Za-z0-9.-]*$' >/dev/null; then
  write_second_machine "$2"
elif [ $# != 0 ]; then
  refuse 'Give no argument, or `second-machine` and the host name or IPv4 address of this machine.' \
    '请不带参数，或给出 `second-machine` 以及本机的主机名或 IPv4 地址。'
elif [ -z "$NATS_SERVER" ]; then
  write_templates
  write_key
  grep -q '^TZ=.*[A-Za-z]' .env ||
    say 'Set your time zone in .env, such as TZ=Asia/Shanghai. Otherwise the times that you enter are interpreted as UTC.' \
      '请在 .env 中设置时区，如 TZ=Asia/Shanghai。否则你输入的时间将按 UTC 解读。'
  say 'Your settings are in .env and fleet/clusters.yaml. Start with: docker compose up --wait' \
    '设置位于 .env 和 fleet/clusters.yaml。启动命令：docker compose up --wait'
  request="docker compose run --rm nats-box nats req --raw etcdops.status '{\"short\":true}'"
  say "Then download and test the image that sends restore requests, so that it is ready in an emergency: $request" \
    "然后拉取并测试用于请求恢复的镜像，以免急用时才下载：$request"
fi

# The services read the files through their group. On the host, the same group ID may belong to another user, so the directory is accessible
# only to its owner.
chmod go= .
chown "$owner" .env
for folder in fleet keys tls public users; do
  [ -d $folder ] || continue
  chown -hR "$owner:node" $folder
  chmod -R g+rX $folder
done
sh /app/compose/share-files.sh .
