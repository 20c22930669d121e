#!/bin/sh
# Entry point of the service `cli`. It gives ssh what `docker compose run` has mounted: a folder like ~/.ssh or a single key at /ssh, and
# the socket of an agent at /ssh-agent (docs/operations/fleet.md). Only their owner and root can open those, so the container may start as
# root. The command then still runs as the services' user, who owns the backups.
set -eu
PATH=/fleet/bin:$PATH:/opt/etcd
folder=/home/node/.ssh
. /app/compose/say.sh
require_zone
# The commands in the manual, in logs and in JSON begin with the name of the program.
[ "${1:-}" != etcd-ops ] || shift

if [ ! -e /ssh ] && [ ! -e /ssh-agent ]; then
  mounts='-u root -v ~/.ssh:/ssh:ro -v "$SSH_AUTH_SOCK":/ssh-agent'
  case " $* " in
    *' --ssh '* | *' --ssh='*)
      say "This container has neither your SSH keys nor your agent. Add to \`docker compose run\`: $mounts" \
        "此容器中没有您的 SSH 密钥和 agent。请在 \`docker compose run\` 之后加上：$mounts"
      ;;
  esac
  exec etcd-ops "$@"
fi

for path in /ssh /ssh-agent; do
  if [ -e $path ] && [ ! -r $path ]; then
    say "$path belongs to another user. Add to \`docker compose run\`: -u root" \
      "$path 属于其他用户。请在 \`docker compose run\` 之后加上：-u root"
    exit 2
  fi
done

# ssh refuses a configuration of another owner, so it gets a copy in memory. UseKeychain is an option of macOS alone.
echo 'IgnoreUnknown UseKeychain' >$folder/config
if [ -d /ssh ]; then
  (cd /ssh && find -L . -type f ! -path ./config -exec cp --parents --no-preserve=mode -t $folder {} +)
  # The user's home has another path here.
  [ ! -f /ssh/config ] || sed -E 's#([[:space:]="])/[^[:space:]"]*/\.ssh/#\1~/.ssh/#g' /ssh/config >>$folder/config
elif [ -f /ssh ]; then
  cat /ssh >$folder/key
  echo "IdentityFile $folder/key" >>$folder/config
fi
# ssh takes the first value that it reads, so a `User` of the configuration wins, as it does outside.
[ -z "${SSH_USER:-}" ] || printf '\nHost *\nUser "%s"\n' "$SSH_USER" >>$folder/config
chmod -R go= $folder/*

[ ! -S /ssh-agent ] || export SSH_AUTH_SOCK=/ssh-agent
[ "$(id -u)" = 0 ] || exec etcd-ops "$@"

if [ -S /ssh-agent ]; then
  # An agent answers only its own user and root (OpenSSH, ssh-agent.c), so root relays the connections.
  SSH_AUTH_SOCK=$folder/agent-relay
  setsid node -e '
    const { connect, createServer } = require("node:net");
    const { pipeline } = require("node:stream");
    createServer((client) => pipeline(client, connect("/ssh-agent"), client, () => {})).listen(process.env.SSH_AUTH_SOCK);' &
  until [ -S "$SSH_AUTH_SOCK" ]; do
    kill -0 $!
    sleep 0.1
  done
fi
chown -R node: $folder
HOME=/home/node exec setpriv --reuid node --regid node --clear-groups etcd-ops "$@"
