#!/bin/sh
# The life of the Debian package on this machine's system, of which a copy is changed: installed, started, upgraded, purged. Prints one fact a line.
# Usage: unshare --mount --net --pid --fork --kill-child package-life.sh EMPTY_DIRECTORY PACKAGE FOLDER_OF_ETCD NATS_SERVER PERIOD [EARLIER_PACKAGE]
# NATS_SERVER becomes that of the system, and runs until the upgrade. PERIOD must not end during the run, or the waiting change is stored.
set -eu

if [ "${1:-}" != inside ]; then
  mount -t tmpfs tmpfs "$1"
  mkdir "$1/changes" "$1/work" "$1/system"
  mount -t overlay overlay -o "lowerdir=/,upperdir=$1/changes,workdir=$1/work" "$1/system"
  cd "$1/system"
  mount -t proc proc proc
  mount --rbind /dev dev
  ip link set lo up
  # What is not on the file system of / is missing in the copy.
  cp "$2" tmp/etcd-ops.deb
  cp "${6:-$2}" tmp/earlier.deb
  cp "$3/etcd" "$3/etcdctl" usr/bin
  cp "$4" usr/bin/nats-server
  cp "$0" tmp/package-life.sh
  exec chroot . env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root sh /tmp/package-life.sh inside "$5"
fi

cd /tmp
units=/usr/lib/systemd/system

# A systemctl that answers as if systemd ran the service.
mkdir -p /run/systemd/system
cat >/usr/local/bin/systemctl <<'SYSTEMCTL'
#!/bin/sh
[ "$1" != list-units ] || echo 'etcd-ops-snapshot.service loaded active running etcd-ops'
echo "$*" >>/tmp/systemctl.log
SYSTEMCTL
chmod +x /usr/local/bin/systemctl

# start KEY: writes a key and runs the program of the unit as systemd would, until the store holds one backup more.
start() {
  unit=$units/etcd-ops-snapshot.service
  install -d -m 700 -o etcd-ops -g etcd-ops /var/lib/etcd-ops /var/cache/etcd-ops
  stored=$(count_backups)
  ETCDCTL_API=3 etcdctl put "$1" value >&2
  (
    cd "$(sed -n 's/^WorkingDirectory=//p' $unit)"
    # shellcheck disable=SC2046 # words of the unit
    exec setpriv --reuid=etcd-ops --regid=etcd-ops --clear-groups --no-new-privs env -i PATH="$PATH" HOME=/var/lib/etcd-ops \
      $(sed -n 's/^Environment=//p' $unit) $(grep -v '^#' /etc/etcd-ops/snapshot.env) $(sed -n 's/^ExecStart=//p' $unit)
  ) >/tmp/service.log 2>&1 &
  service=$!
  until [ "$(count_backups)" -gt "$stored" ]; do
    kill -0 "$service" 2>/dev/null || { cat /tmp/service.log >&2 && exit 1; }
    sleep 0.5
  done
}

stop() {
  kill "$service"
  wait "$service" || true
}

nats_process() { echo "/proc/$(find /var/lib/etcd-ops -name nats.pid -exec cat {} +)"; }

count_backups() { etcd-ops list --bucket /var/lib/etcd-ops/backups -o json 2>/dev/null | grep -o '"key":' | wc -l; }

dpkg --install /tmp/earlier.deb >&2
echo "version: $(etcd-ops version)"
echo "new: $(grep '^ETCD_OPS_' /etc/etcd-ops/snapshot.env)"
echo "user: $(id -un etcd-ops)"
echo "manual: $(man -w etcd-ops-snapshot 2>&1)"
echo "units: $(systemd-analyze verify --man=no $units/etcd-ops-snapshot.service $units/etcd-ops-up.service $units/etcd-ops@watcher.service 2>&1 | grep etcd-ops)"

etcd --data-dir /tmp/etcd >/dev/null 2>&1 &
until etcdctl endpoint health >/dev/null 2>&1; do sleep 0.2; done
printf '%s\n' ETCD_OPS_NATS_SERVER=/usr/bin/nats-server "ETCD_OPS_DELTA_SNAPSHOT_PERIOD=$2" >>/etc/etcd-ops/snapshot.env
start first

# This change is only in NATS during the upgrade: the daemon gets no time to store it, and etcd forgets it.
etcdctl put waiting only-in-nats >&2
until grep -rqs --include='*.blk' only-in-nats /var/lib/etcd-ops; do sleep 0.2; done
nats=$(nats_process)
kill -KILL "$service"
while [ -e "$nats/exe" ]; do sleep 0.2; done
etcdctl put waiting later >&2
etcdctl compact 4 >&2
echo "deltas before the upgrade: $(find /var/lib/etcd-ops/backups/* -path '*/delta/*' -type f | wc -l)"

# The same files as a later version.
dpkg-deb -R /tmp/etcd-ops.deb /tmp/later
sed -i 's/^Version: .*/Version: 99.0.0/' /tmp/later/DEBIAN/control
dpkg-deb -Znone --build /tmp/later /tmp/later.deb >&2
echo 'ETCD_OPS_DELTA_SNAPSHOT_PERIOD=1s' >/etc/etcd-ops/snapshot.env
: >/tmp/systemctl.log
dpkg --install /tmp/later.deb >&2
echo "upgrade: $(grep -E 'stop|start' /tmp/systemctl.log | tr '\n' ';')"
echo "settings: $(cat /etc/etcd-ops/snapshot.env)"
start second
until etcd-ops get second 2>/dev/null | grep -q value; do sleep 0.5; done
echo "nats-server: $(readlink "$(nats_process)/exe")"
echo "/usr/bin/etcd-ops: $(realpath /usr/bin/etcd-ops)"

# As with sudo: the commands find the backups and the etcd of the service by themselves.
echo "listed without flags: $(etcd-ops list -o json | grep -q '"key":' && echo yes)"
stored=$(count_backups)
ETCDCTL_API=3 etcdctl del first >&2
until [ "$(count_backups)" -gt "$stored" ]; do sleep 0.5; done
etcd-ops undelete first --yes >&2
echo "undeleted without flags: $(ETCDCTL_API=3 etcdctl get first --print-value-only)"
echo "waited: $(etcd-ops get waiting --revision 3 | grep -o only-in-nats)"
stop
etcd-ops restore --no-bump --bucket /var/lib/etcd-ops/backups --data-dir /tmp/restored >&2
echo "restored: $(grep -a -o -E 'first|second' /tmp/restored/member/snap/db | sort -u | tr '\n' ' ')"

# As with kubeadm, the only etcd program is that of the running member.
rm -f /usr/bin/etcd /usr/local/bin/etcd
etcd-ops verify --boot >/tmp/boot.log
echo "booted the running etcd: $(grep -o 'until the first write' /tmp/boot.log)"

echo key >/etc/etcd-ops/identity.txt
before=$(cd /var/lib/etcd-ops && find . -type f -exec sha256sum {} + | sort | sha256sum)
dpkg --purge etcd-ops >&2 2>/tmp/purge.log
echo "purge names: $(grep -o '/[a-z/]*etcd-ops stays\?' /tmp/purge.log | tr '\n' ' ')"
[ "$before" = "$(cd /var/lib/etcd-ops && find . -type f -exec sha256sum {} + | sort | sha256sum)" ] && echo 'purged: backups are as before'
# shellcheck disable=SC2012 # names of our own
echo "left: $(ls -d /usr/bin/etcd-ops /usr/libexec/etcd-ops /var/cache/etcd-ops /etc/etcd-ops/* 2>/dev/null | tr '\n' ' ')"
