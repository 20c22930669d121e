#!/bin/sh
# Runs the two commands of the README on another Debian, in a fresh clone of the last commit.
#   tools/test/as-newcomer.sh trixie
#   tools/test/as-newcomer.sh sid 'bin/test bolt'    another command
# The test system has only the prerequisites in the README. The commands run as a non-root user with a strict umask, in another time zone,
# and in a path that contains a space.
# This script needs root and debootstrap on Debian. The test system is kept in .tools/newcomer, and is upgraded before each run.
set -eu

root=$(CDPATH='' cd -P -- "$(dirname -- "$0")/../.." && pwd -P)
. "$root/tools/launch/bootstrap.sh"
case ${1:-} in '' | *[!a-z]*) say 'name a suite of Debian, such as trixie or sid' && exit 2 ;; esac
{ [ "$(id -u)" = 0 ] && command -v debootstrap >/dev/null; } || unavailable 'another Debian needs root and debootstrap'
suite=$1 commands=${2:-bin/etcd-ops demo && bin/test}
system=$tools/newcomer/$suite home=/visitor
clone="$home/source code/etcd-ops"

# Runs a command in new mount and PID namespaces. The kernel cleans them up when the command or this script exits or is killed.
contained() { setpriv --pdeathsig KILL unshare --mount --pid --kill-child "$@"; }

# in_system [NAME=VALUE]... COMMAND...: runs a command in the test system. The shell remains as PID 1, to reap orphaned processes.
in_system() {
  # shellcheck disable=SC2016 # The inner shell expands them.
  contained sh -euc '
    mount --bind "$1" "$1"
    cd "$1" && shift
    for folder in dev sys; do mount --rbind /$folder $folder; done
    mount -t proc proc proc
    mount -t tmpfs tmpfs dev/shm
    chroot . env -i PATH=/usr/sbin:/usr/bin "$@" || exit' sh "$system" "$@" </dev/null
}

quietly() { "$@" >"$system.log" 2>&1 || { tail -n 20 "$system.log" >&2 && unavailable "Debian $suite could not be prepared"; }; }

install_system() {
  say "installing Debian $suite (one time) ..."
  # shellcheck disable=SC2016 # This is a field of apt.
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep -m 1 '/debian/$' || :)
  rm -rf "$system.part"
  quietly contained debootstrap --variant=minbase "$suite" "$system.part" ${mirror:+"$mirror"}
  mv "$system.part" "$system"
}

# Configures the test system to connect to the package servers with this machine's network settings.
share_network_settings() {
  for file in hosts resolv.conf; do cat "/etc/$file" >"$system/etc/$file"; done
  cat /etc/ssl/certs/ca-certificates.crt ${NODE_EXTRA_CA_CERTS:+"$NODE_EXTRA_CA_CERTS"} >"$system/etc/host-ca.crt"
  apt-config dump Acquire::http::Proxy Acquire::https::Proxy Acquire::Check-Valid-Until >"$system/etc/apt/apt.conf.d/90host"
}

umask 022
mkdir -p "$tools/newcomer"
exec 8>"$system.lock"
flock -n 8 || unavailable "another run uses $system"
[ -d "$system" ] || install_system
share_network_settings
say "upgrading Debian $suite ..."
quietly in_system DEBIAN_FRONTEND=noninteractive sh -ec '
  dpkg --configure --pending
  apt-get update --error-on=any
  apt-get dist-upgrade --yes --no-install-recommends ca-certificates git npm passwd tzdata
  id visitor || useradd --home-dir /visitor visitor'

rm -rf "${system:?}$home"
(umask 077 && git clone --quiet --no-local --depth 1 "$root" "$system$clone")
in_system chown -R visitor:visitor "$home"
status=0
in_system HOME="$home" PATH=/usr/bin TZ=America/St_Johns LANG=C.UTF-8 \
  NODE_EXTRA_CA_CERTS=/etc/host-ca.crt npm_config_registry="$(npm config get registry)" \
  ${ETCD_OPS_TEST_STRICT:+"ETCD_OPS_TEST_STRICT=$ETCD_OPS_TEST_STRICT"} ${ETCD_OPS_TEST_RELEASE:+"ETCD_OPS_TEST_RELEASE=$ETCD_OPS_TEST_RELEASE"} \
  setpriv --reuid=visitor --regid=visitor --clear-groups sh -c "umask 077; cd '$clone' || exit; $commands" || status=$?

if [ "$status" -ne 0 ] && [ -d "$system$clone/.tools/test-logs" ]; then
  mkdir -p "$tools/test-logs"
  cp -R "$system$clone/.tools/test-logs/." "$tools/test-logs"
  say "the logs were copied to $tools/test-logs"
fi
exit "$status"
