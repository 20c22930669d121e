import { RECEIPT_NAME } from '@etcd-ops/core';
import { DISABLE_FILE, JOIN_FILE } from './inspect/read-units.ts';
import { FIND_FUNCTIONS, PARKED } from './inspect/survey-host.ts';

/** The first line of the temporary manifest that a member uses while it joins the cluster. */
export const JOIN_MARK = '# etcd-ops: only until this member has joined';

/**
 * The shell functions with which a recovery stops etcd on a host and swaps its data. They are used both over `--ssh` and in generated
 * scripts. Each function can be repeated after an interruption at any point. To stop a static pod, they move ("park") its manifest in a
 * directory next to the kubelet's manifest directory. The functions read the shell variables `data` (the data directory), `log` (a separate
 * WAL directory, or empty), `peer` (the peer URL) and `owner`.
 *
 * `swap FOLDER TOKEN` is the entry point: it moves the old data to `member.lost-TOKEN` (`set_aside`), and `FOLDER/member` into its place.
 * `has_data TOKEN` is true if the data of that recovery is already in place.
 */
export const SWAP_FUNCTIONS = String.raw`${FIND_FUNCTIONS}
fail() { printf '%s\n' "$*" >&2; exit 1; }
# An etcd whose data was deleted is recognised by its peer URL.
etcd_processes() {
  processes etcd | while read -r process; do
    if tr '\0' '\n' <"$process/cmdline" | grep -qxF -e "--initial-advertise-peer-urls=$peer"; then basename "$process"; fi
    for file in "$process"/fd/*; do if [ "$file" -ef "$data/member/snap/db" ]; then basename "$process"; fi; done
  done 2>/dev/null
}
# etcd locks its database file, even when it runs in a container.
etcd_runs() { { [ -f "$data/member/snap/db" ] && ! flock -n "$data/member/snap/db" true; } || [ -n "$(etcd_processes)" ]; }
# Pods of a hosted control plane run the same programs, so only processes in the host's network namespace count.
host_processes() {
  processes "$1" | while read -r process; do if [ "$process/ns/net" -ef /proc/self/ns/net ]; then basename "$process"; fi; done
}
# end_pods NAME COMMAND...: ends the processes of stopped pods, which the command lists. A kubelet that has not reached an API server since
# its start does not stop or clean up a removed pod (deletePod in pkg/kubelet), so the kubelet is restarted. Other containers keep running.
end_pods() {
  what=$1 quiet=0 tries=0; shift
  kubelet=$(systemctl show -p ActiveState kubelet 2>/dev/null || :)
  if [ "$kubelet" = ActiveState=active ]; then systemctl reset-failed kubelet; systemctl restart kubelet; else kubelet=; fi
  # A container may be just starting, so no process may appear for two seconds.
  while [ $quiet -lt 4 ]; do
    pids=$("$@") quiet=$((quiet + 1))
    if [ -n "$pids" ]; then
      quiet=0 tries=$((tries + 1))
      [ $tries -lt 360 ] || fail "$what still runs three minutes after it was stopped"
      [ -z "$kubelet" ] || case $tries in 1) kill $pids ;; ??*) kill -KILL $pids ;; esac 2>/dev/null || :
    fi
    sleep 0.5
  done
}
stop_pod() {
  parked=$(dirname "$1")${PARKED}; mkdir -p "$parked"
  if grep -qsxF '${JOIN_MARK}' "$1"; then rm "$1"; elif [ -e "$1" ]; then mv -f "$1" "$parked/"; fi
  sync "$parked" "$(dirname "$1")"
}
start_pod() {
  parked=$(dirname "$1")${PARKED}
  if [ -e "$parked/$(basename "$1")" ]; then mv -f "$parked/$(basename "$1")" "$1"; sync "$(dirname "$1")"; fi
  rmdir "$parked" 2>/dev/null || :
}
# The data directory and the WAL directory themselves are not moved, because they may be mount points.
move_log() { for file in "$1"/*.wal "$1"/*.tmp "$1"/*.broken; do [ ! -e "$file" ] || mv "$file" "$2/"; done; sync "$1" "$2"; }
set_log_aside() {
  [ -n "$log" ] && [ ! -e "$log.$1" ] || return 0
  mkdir -p "$log"; chown "$owner" "$log/"; mkdir -p -m 700 "$log.$1.part"
  move_log "$log" "$log.$1.part"
  mv -T "$log.$1.part" "$log.$1"; sync "$(dirname "$log")"
}
set_aside() {
  ! etcd_runs || fail "etcd still runs on $data, so its data stays in place"
  set_log_aside "$1"
  if [ -e "$data/member" ]; then mv -T "$data/member" "$data/member.$1"; fi
}
has_data() { grep -qsF "\"$1\"" "$data/member/${RECEIPT_NAME}"; }
# label_like FOLDER PATH: gives PATH the SELinux label of FOLDER, as etcd's own files have it. A moved file would keep its old label.
# Some file systems, such as NFS, have one label for all files and reject the change.
label_like() { [ ! -e "$root/sys/fs/selinux/enforce" ] || chcon -R --reference="$1/" "$2" || :; }
# swap FOLDER TOKEN
swap() {
  if ! has_data "$2"; then
    [ -d "$1/member" ] || fail "the new data is missing: $1"
    chown -R "$owner" "$1"; chown "$owner" "$data/"
    label_like "$data" "$1/member"
    set_aside "lost-$2"
    if [ -n "$log" ] && [ -d "$1/member/wal" ]; then
      label_like "$log" "$1/member/wal"
      move_log "$1/member/wal" "$log"; sync "$log"/*.wal; rmdir "$1/member/wal"
    fi
    mv -T "$1/member" "$data/member"
  fi
  sync "$data"; rmdir "$1" 2>/dev/null || :
}
`;

/**
 * The shell functions for `--ssh`, which can also stop and start systemd units. A unit is disabled with a drop-in file. The unit's start
 * condition fails while that file exists, so the unit stays stopped after a reboot. `put FILE` writes its standard input to the file
 * atomically. `drop_ins UNIT` sets `disable` and `join` to the paths of the unit's two drop-in files.
 */
export const HOST_FUNCTIONS = String.raw`${SWAP_FUNCTIONS}
drop_ins() { disable=$root/etc/systemd/system/$1.d/${DISABLE_FILE} join=$root/run/systemd/system/$1.d/${JOIN_FILE}; }
put() { mkdir -p "$(dirname "$1")"; next=$(dirname "$1")/.etcd-ops-next; (umask 077; cat >"$next"); sync "$next"; mv -f "$next" "$1"; sync "$(dirname "$1")"; }
stop_unit() {
  drop_ins "$1"; rm -f "$join"
  printf '[Unit]\nConditionPathExists=!%s\n' "$disable" | put "$disable"; chmod 644 "$disable"
  systemctl daemon-reload
  # An etcd without a quorum can hang in its shutdown for minutes. Killing it is safe, because every acknowledged write is already on disk.
  timeout 3 systemctl stop -- "$1" || { systemctl kill -s KILL -- "$1" || :; systemctl stop -- "$1"; }
}
# etcd notifies systemd of its start only once there is a quorum, so this function must not wait for the start.
launch_unit() { systemctl daemon-reload; systemctl reset-failed -- "$1" 2>/dev/null || :; systemctl start --no-block -- "$1"; }
start_unit() {
  drop_ins "$1"; rm -f "$join" "$disable"; rmdir "$(dirname "$join")" "$(dirname "$disable")" 2>/dev/null || :
  sync "$root/etc/systemd/system"
  launch_unit "$1"
}
# put_back KEPT TOKEN: undoes a swap, even an incomplete one.
put_back() {
  ! etcd_runs || fail "etcd still runs on $data, so its data stays in place"
  if [ -n "$log" ]; then
    if [ -e "$log.lost-$1" ]; then set_log_aside "undone-$2"; fi
    for kept in "$log.lost-$1" "$log.lost-$1.part"; do
      if [ -e "$kept" ]; then move_log "$kept" "$log"; rmdir "$kept"; fi
    done
  fi
  if [ -e "$data/member.lost-$1" ] || has_data "$1" || has_data "$2"; then
    if [ -e "$data/member" ]; then mv -T "$data/member" "$data/member.undone-$2"; fi
    if [ -e "$data/member.lost-$1" ]; then mv -T "$data/member.lost-$1" "$data/member"; fi
    sync "$data"
  fi
}
`;
