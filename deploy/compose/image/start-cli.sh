#!/bin/sh
# This is the entry point of the service `cli`. It sets up ssh with the files that `docker compose run` has mounted: a directory like ~/.ssh
# or a single key at /ssh, and the agent's socket at /ssh-agent (docs/operations/compose-fleet.md). Only their owner and root can open
# these files, so the container may start as root. The command itself still runs as the services' user, who owns the backups.
set -eu
PATH=/fleet/bin:$PATH:/opt/etcd
folder=/home/node/.ssh
. /app/compose/say.sh
require_zone
# Accept a leading `etcd-ops`, because commands in the manual, in logs and in JSON begin with it.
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

# ssh rejects configuration files that belong to another user, so they are copied to memory. UseKeychain exists only on macOS.
echo 'IgnoreUnknown UseKeychain' >$folder/config
if [ -d /ssh ]; then
  (cd /ssh && find -L . -type f ! -path ./config -exec cp --parents --no-preserve=mode -t $folder {} +)
  # Rewrite absolute paths into ~/.ssh, because the user's home directory has a different path in the container.
  [ ! -f /ssh/config ] || sed -E 's#([[:space:]="])/[^[:space:]"]*/\.ssh/#\1~/.ssh/#g' /ssh/config >>$folder/config
elif [ -f /ssh ]; then
  cat /ssh >$folder/key
  echo "IdentityFile $folder/key" >>$folder/config
fi
# ssh uses the first value that it finds, so a `User` line in the user's configuration overrides this default, as it does on the host.
[ -z "${SSH_USER:-}" ] || printf '\nHost *\nUser "%s"\n' "$SSH_USER" >>$folder/config
chmod -R go= $folder/*

[ ! -S /ssh-agent ] || export SSH_AUTH_SOCK=/ssh-agent
[ "$(id -u)" = 0 ] || exec etcd-ops "$@"

if [ -S /ssh-agent ]; then
  # An SSH agent accepts connections only from its own user and root (OpenSSH, ssh-agent.c), so root relays the connections.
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
