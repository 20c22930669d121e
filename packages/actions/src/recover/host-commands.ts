import { RECEIPT_NAME, type MemberSpec } from '@etcd-ops/core';
import { shellWord, type LocalizedText } from '@etcd-ops/texts';
import { fileName } from '../start-files/member-file-name.ts';

export interface RestoredMember {
  member: MemberSpec;
  /** Where the new data is: on this host, or on that of the member. */
  made: string;
  /** Where etcd expects it. */
  place: string;
}

/**
 * Returns the script that puts the restored data of a member into place on its host. It can be repeated, after an interruption and after
 * etcd has started: the old data is moved aside once, and the new data is never replaced by a copy of an earlier state.
 */
export function hostScript(
  { member, made, place }: RestoredMember,
  { isOnHosts, token }: { isOnHosts: boolean; token: string },
): string {
  const { hostname } = new URL(member.peerUrls[0]!);
  // ssh takes an IPv6 address without brackets, and rsync only with them.
  const ssh = `ssh root@${hostname.replaceAll(/[[\]]/g, '')}`;
  const onHost = isOnHosts ? made : `${place}/${token}`;
  const [to, from] = [place, onHost.startsWith(`${place}/`) ? onHost.slice(place.length + 1) : onHost].map(shellWord);
  const copy = `# Copy the new data, unless it is in place already.
if ! ${ssh} ${shellWord(`mkdir -p ${to}; grep -qs ${token} ${to}/member/${RECEIPT_NAME}`)} </dev/null; then
  rsync -aS ${shellWord(`${made}/`)} ${shellWord(`root@${hostname}:${onHost}/`)}
fi

`;
  return `#!/bin/sh
# Starts ${fileName(member.name)} with the data of ${token}. It is safe to run this again.
set -e

${isOnHosts ? '' : copy}${ssh} sh -e <<'ON_THE_HOST'
mkdir -p ${to}
cd ${to}
if [ -e ${from}/member ]; then
  # A host that has returned may have started its old etcd.
  systemctl stop etcd || :
  # The new data gets the owner of the old. A new disk gets the owner of the data.
  if [ -e member ] || [ ! -O . ]; then
    chown -R --reference=. ${from}
  else
    chown --reference=${from} .
  fi
  # The directory itself stays, because it may be a mounted volume.
  if [ -e member ]; then mv -T member member.lost-${token}; fi
  mv -T ${from}/member member
  rmdir ${from}
fi
# etcd reports its start only once there is a quorum, so this must not wait for it.
systemctl start --no-block etcd
ON_THE_HOST
`;
}

export function nextSteps(scripts: readonly string[]): LocalizedText {
  const commands = scripts.map((path) => `  sh ${shellWord(path)}`).join('\n');
  return {
    en: `\nThese scripts put the data into place over ssh, and start etcd. The old data is moved aside, never deleted. For each host:\n${commands}`,
    zh: `\n以下脚本通过 ssh 将数据放到位并启动 etcd。旧数据只移开，不删除。请为每台主机执行：\n${commands}`,
  };
}

/** For members whose new data was deleted here. It may have been copied to their hosts before. */
export function stepsWithoutData(members: readonly string[]): LocalizedText {
  const names = members.join(', ');
  return {
    en: `the data made here for ${names} was deleted: its script fails on a host without a copy of it.\n  If most members run, replace each one without data: etcd-ops recover member <name>\n  Otherwise, stop all new members and run the same command again: it makes new data.`,
    zh: `本机上为 ${names} 生成的数据已被删除：主机上没有副本时，其脚本会失败。\n  如果多数成员已运行，请逐个更换没有数据的成员：etcd-ops recover member <成员名>\n  否则请停止所有新成员，再重复执行同一命令，重新生成数据。`,
  };
}

export function placeOf(path: string, member: string): string {
  return path.replaceAll('{name}', fileName(member));
}
