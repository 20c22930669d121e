import type { MemberSpec } from '@etcd-ops/core';
import { shellSequence, shellWord, type LocalizedText } from '@etcd-ops/texts';
import { SWAP_FUNCTIONS } from '../hosts/host-functions.ts';
import { assignments } from '../hosts/host-shell.ts';
import { PARKED } from '../hosts/inspect/survey-host.ts';
import { DATA_DIR } from '../members/plan-join.ts';
import { fileName } from '../start-files/member-file-name.ts';

export interface RestoredMember {
  member: MemberSpec;
  /** The path of the restored data, either on this machine or on the member's host. */
  made: string;
  /** The path at which etcd expects its data. If it is undefined, the path is read from etcd's settings on the host. */
  startDataDir: string | undefined;
}

/**
 * This shell code finds the member's static pod, and fills in `data` and `log` from the pod or from the systemd unit. The script runs
 * without etcd-ops, so it understands only plain paths, and fails for a path that it cannot resolve.
 */
const FIND_SETTINGS = String.raw`pod= manifest= folder=$(manifest_folder)
if [ -n "$folder" ]; then
  manifest=$(grep -slF -e "initial-advertise-peer-urls=$peer" "$folder"/* "$folder${PARKED}"/* | head -n 1)
  [ -z "$manifest" ] || pod=$folder/$(basename "$manifest")
fi
unit() { systemctl show -p "$1" etcd 2>/dev/null | sed "s/^$1=//"; }
settings=$(if [ -n "$pod" ]; then cat "$manifest"; else
  unit Environment | xargs -n 1
  unit EnvironmentFiles | sed 's/ (ignore_errors=.*//' | while read -r file; do cat "$file" 2>/dev/null || :; echo; done
  unit ExecStart
fi)
# setting FLAG VARIABLE
setting() {
  printf '%s\n' "$settings" | tr -d "\"'\r" |
    sed -nE "/^ *#/d; s/ +(#.*)?\$//; s/^ *$2=//p; s/^$1: *//p; /--$1[= ]/{ s/.*--$1[= ]//; s/ (-|;).*//; /^.[{]$2[}]\$/!p; }" | tail -n 1
}
config=$(setting config-file ETCD_CONFIG_FILE)
[ -z "$config" ] || settings=$(cat "$config")
# folder_of FLAG VARIABLE ADVICE
folder_of() {
  found=$(setting "$1" "$2")
  case $found in '') return ;; [!/]* | *'$'*) fail "etcd has --$1 $found: $3" ;; esac
  [ -z "$pod" ] || tr -d "\"'" <"$manifest" | sed -n 's/^.* path: *//p' | grep -qxF -e "$found" -e "$(dirname "$found")" ||
    fail "$pod mounts $found from a different path on the host: $3"
  realpath -ms "$found"
}
[ -n "$data" ] || data=$(folder_of data-dir ETCD_DATA_DIR 'specify it with --start-data-dir, or use recover quorum --ssh')
[ -n "$data" ] || data=$root$usual
[ -n "$log" ] || log=$(folder_of wal-dir ETCD_WAL_DIR 'set log= in this script')
[ "$log" != "$data/member/wal" ] || log=
`;

/** This shell code stops etcd, swaps in the new data unless it is already in place, and starts etcd. */
const EXCHANGE = String.raw`[ -n "$new" ] || new=$data/$token
if ! has_data "$token"; then
  [ -d "$new/member" ] || fail "the new data is missing: $new"
  if [ -z "$log" ] && [ -d "$data/member/snap" ] && [ ! -e "$data/member/wal" ]; then
    echo "warning: $data has no WAL; if etcd uses --wal-dir, set log= in this script" >&2
  fi
  # A host that has rebooted may have started its old etcd. The swap fails if that etcd is still running.
  if [ -n "$pod" ]; then stop_pod "$pod"; end_pods etcd etcd_processes
  elif systemctl stop etcd && etcd_runs; then sleep 2; fi
  # The new data gets the same owner as the old data. On a new disk, it gets the user of the unit, or else keeps its owner.
  if [ -e "$data/member" ] || [ ! -O "$data" ]; then owner=$(stat -L -c %u:%g "$data"); else owner=$(unit User); fi
  [ -n "$owner" ] || owner=$(stat -c %u:%g "$new")
  swap "$new" "$token"
fi
# etcd notifies systemd of its start only once there is a quorum, so this script must not wait for the start.
if [ -n "$pod" ]; then start_pod "$pod"; else systemctl start --no-block etcd; fi
`;

/**
 * Returns the script that installs a member's restored data on its host. For `recover quorum` without `--ssh`, the user runs this script
 * for each member.
 *
 * The script is safe to repeat, both after an interruption and after etcd has started. It moves the old data aside only once, and never
 * overwrites the new data once etcd has started on it. `isOnHosts` means that the data was restored on the member's host, and need not be
 * copied. `token` identifies the recovery.
 */
export function hostScript(
  { member, made, startDataDir }: RestoredMember,
  { isOnHosts, token, root }: { isOnHosts: boolean; token: string; root?: string },
): string {
  const { hostname } = new URL(member.peerUrls[0]!);
  const peer = member.peerUrls.join(',');
  const values = { data: startDataDir, usual: startDataDir ?? DATA_DIR, new: isOnHosts ? made : '', token, peer, root };
  // ssh takes an IPv6 address without brackets, and rsync only with them.
  const ssh = `ssh ${shellWord(`root@${hostname.replaceAll(/[[\]]/g, '')}`)}`;
  // `on_host find` prints the folder to copy the data to, or nothing. `on_host exchange` installs the data.
  const copy = `# Copy the new data, unless it is in place already.
to=$(on_host find)
[ -z "$to" ] || rsync -aSs ${shellWord(`${made}/`)} ${shellWord(`root@${hostname}:`)}"$to/"
`;
  return `#!/bin/sh
# Starts ${fileName(member.name)} with the data of ${token}. It is safe to run this again.
set -e

on_host() {
${ssh} sh -es "$1" <<'ON_THE_HOST'
# Set this to etcd's --wal-dir, if that setting is neither in the static pod nor in the systemd unit.
log=
${assignments(values)}
${SWAP_FUNCTIONS}
${FIND_SETTINGS}
mkdir -p "$data"
if [ "$1" = find ]; then has_data "$token" || printf %s "$data/$token"; exit; fi

${EXCHANGE}ON_THE_HOST
}

${isOnHosts ? '' : copy}on_host exchange
`;
}

export function nextSteps(scripts: readonly string[]): LocalizedText {
  const commands = shellSequence(scripts.map((path) => `  sh ${shellWord(path)}`));
  return {
    en: `\nThese scripts install the restored data over ssh, and start etcd. The old data is moved aside, never deleted.\nThe scripts read --wal-dir from the static pod or the systemd unit; if --wal-dir is set elsewhere, enter its value after log= in each script. Run the script for each host:\n${commands}`,
    zh: `\n以下脚本通过 ssh 将数据放到位并启动 etcd。旧数据只移开，不删除。\n脚本从静态 Pod 或 unit 中读取 --wal-dir；若它设置在别处，请填入各脚本的 log=。请为每台主机执行：\n${commands}`,
  };
}

/** Returns instructions for members whose restored data was deleted on this machine. Their hosts may still have a copy. */
export function stepsWithoutData(members: readonly string[]): LocalizedText {
  const names = members.join(', ');
  return {
    en: `the data that was restored on this machine for ${names} has been deleted, so the script fails unless the host already has a copy.\n  If most members are running, replace each member that has no data: etcd-ops recover member <name>\n  Otherwise, stop all new members and repeat the same command, which restores the data again.`,
    zh: `本机上为 ${names} 生成的数据已被删除：主机上没有副本时，其脚本会失败。\n  如果多数成员已运行，请逐个更换没有数据的成员：etcd-ops recover member <成员名>\n  否则请停止所有新成员，再重复执行同一命令，重新生成数据。`,
  };
}

export function pathForMember(path: string, member: string): string {
  return path.replaceAll('{name}', fileName(member));
}
