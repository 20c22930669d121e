import { RECEIPT_NAME, type MemberSpec } from '@etcd-ops/core';
import { shellWord, type LocalizedText } from '@etcd-ops/texts';
import { fileName } from '../start-files/member-file-name.ts';
import type { MemberStart } from '../start-files/member-start.ts';
import { renderEnvironment } from '../start-files/render.ts';

/**
 * Returns the commands for the host of a member that rejoins. They move the old data aside and never delete it, because it may be the last
 * copy. The data directory stays: it may be a mounted disk, and belongs to the user who runs etcd.
 */
export function hostCommands(start: MemberStart, files: string | undefined): LocalizedText {
  const { name, dataDir } = start;
  // A member that never started has only its id for a name.
  const address = new URL(start.advertisePeerUrls[0]!).host;
  const settings = files ?? '/etc/etcd/etcd.env';
  const lines = (hint: string): string => `  systemctl stop etcd  # ${hint}\n  ${moveAside(dataDir)}`;
  const environment = files === undefined ? `\n\n${renderEnvironment(start).trimEnd()}\n` : '';
  return {
    en: `On the host of ${name} (${address}):\n${lines('as a static pod: move its manifest away')}\n  # then start etcd with the settings in ${settings}${files === undefined ? ':' : ''}${environment}`,
    zh: `在 ${name} 的主机（${address}）上执行：\n${lines('若为静态 Pod：移走其清单')}\n  # 然后用 ${settings} 中的设置启动 etcd${files === undefined ? '：' : ''}${environment}`,
  };
}

export interface RestoredMember {
  member: MemberSpec;
  /** Where the new data is: on this host, or on that of the member. */
  made: string;
  /** Where etcd expects it. */
  place: string;
}

/**
 * Returns the commands that put the restored data of each member into place. They can be repeated, after an interruption and after etcd has
 * started: the old data is moved aside once, and the new data is never replaced by a copy of an earlier state.
 */
export function placeCommands(
  members: readonly RestoredMember[],
  { isOnHosts, token }: { isOnHosts: boolean; token: string },
): string {
  return members
    .map(({ member: { name, peerUrls }, made, place }) => {
      const { hostname } = new URL(peerUrls[0]!);
      // ssh takes an IPv6 address without brackets, rsync only with them.
      const remote = (command: string): string => `ssh root@${hostname.replaceAll(/[[\]]/g, '')} ${shellWord(command)}`;
      if (isOnHosts) return `  # ${name}\n  ${remote(swapCommand(made, place, token))}`;
      const [to, copy] = [shellWord(place), `${place}/${token}`];
      const steps = [
        `${remote(`mkdir -p ${to}; grep -qs ${token} ${to}/member/${RECEIPT_NAME}`)} ||`,
        `rsync -aS ${shellWord(`${made}/`)} ${shellWord(`root@${hostname}:${copy}/`)} &&`,
        remote(swapCommand(copy, place, token)),
      ];
      return `  # ${name}\n  ${steps.join('\n    ')}`;
    })
    .join('\n');
}

/**
 * Exchanges `member`, the only entry of a data directory, which itself may be a mounted volume. The new data gets the old owner: files belong
 * to the user who restored them, and etcd may run as another one. A host that returned may have started its old etcd, which would keep
 * running on the moved data. systemctl must not wait for the start: a unit of `Type=notify` has started only once there is a quorum.
 */
function swapCommand(made: string, place: string, token: string): string {
  const inside = `${place}/`;
  const from = shellWord(made.startsWith(inside) ? made.slice(inside.length) : made);
  const to = shellWord(place);
  // Where etcd is no unit of systemd, there is nothing to stop.
  const swap = `systemctl stop etcd || :; ${ownerCommand(from)}; if [ -e member ]; then mv -T member member.lost-${token}; fi; mv -T ${from}/member member; rmdir ${from}`;
  return `set -e; mkdir -p ${to}; cd ${to}; if [ -e ${from}/member ]; then ${swap}; fi; systemctl start --no-block etcd`;
}

/** On a new disk, the directory belongs to root, and the data to the owner given by --owner: etcd must be able to write into both. */
function ownerCommand(from: string): string {
  return `if [ -e member ] || [ ! -O . ]; then chown -R --reference=. ${from}; else chown --reference=${from} .; fi`;
}

export function nextSteps(commands: string): LocalizedText {
  return {
    en: `\nThe old data is moved aside, never deleted. For each host:\n${commands}`,
    zh: `\n旧数据只移开，不删除。在每台主机上：\n${commands}`,
  };
}

/** For members whose new data was deleted here. It may have been copied to their hosts before. */
export function stepsWithoutData(members: readonly string[]): LocalizedText {
  const names = members.join(', ');
  return {
    en: `the data made here for ${names} was deleted: the command above fails on a host without a copy of it.\n  If most members run, replace each one without data: etcd-ops recover member <name>\n  Otherwise, stop all new members and run the same command again: it makes new data.`,
    zh: `本机上为 ${names} 生成的数据已被删除：主机上没有副本时，上面的命令会失败。\n  如果多数成员已运行，请逐个更换没有数据的成员：etcd-ops recover member <成员名>\n  否则请停止所有新成员，再重复执行同一命令，重新生成数据。`,
  };
}

export function placeOf(path: string, member: string): string {
  return path.replaceAll('{name}', fileName(member));
}

function moveAside(dataDir: string): string {
  const data = shellWord(`${dataDir}/member`);
  return `mv ${data} ${data}.lost-$(date +%Y%m%dT%H%M%S)`;
}
