import { EtcdOpsError, parseInitialCluster, type MemberSpec } from '@etcd-ops/core';
import type { MemberStatus } from '@etcd-ops/etcd-client';
import type { HostSite } from './host-site.ts';
import { onEach } from './run-steps.ts';
import type { RebuildRequest } from './hosts-request.ts';
import type { KnownBackups } from './known-backups.ts';
import { isSameMember, type MemberHost } from './member-host.ts';
import { parseNamedHost } from './reach/destinations.ts';
import { probePort } from './reach/dial-from-host.ts';
import { liveMembers } from './split-cluster.ts';

/** A stand-in is a new host, at a new address, that replaces a lost member in a recovery. `replaced` are those lost members. */
export interface StandIns {
  hosts: MemberHost[];
  replaced: MemberSpec[];
}

/**
 * Matches new hosts to the members that were `recorded` with the backups. A new host replaces the member that has the host's name, or the
 * member that `--ssh member=host` specifies. If all hosts are new and their settings mention no recorded member, the new hosts together
 * replace all members.
 */
export function findStandIns(
  site: Pick<HostSite, 'hosts' | 'record'>,
  { recorded, clusterIds }: Pick<KnownBackups, 'recorded' | 'clusterIds'>,
  { action, ssh }: Pick<RebuildRequest, 'action' | 'ssh'>,
): StandIns {
  const members = recorded?.members ?? [];
  // If a member has restarted without its data, the newest backups may list only that member. The backups then list the other members as
  // former members.
  const isRecorded = (one: MemberSpec): boolean =>
    [...members, ...(recorded?.former ?? [])].some((member) => isSameMember(member, one));
  // A new host has an unknown address, and no data of a backed-up cluster. Only `recover cluster` can introduce one. Other actions accept
  // it only if an earlier recovery has made it a member.
  const newHosts = site.hosts.filter(
    (host) =>
      !isRecorded(host) &&
      !clusterIds.some((id) => id === host.disk.identity?.clusterId) &&
      (action === 'cluster' || site.record?.members.some((member) => isSameMember(member, host)) === true),
  );
  const isAllNew = newHosts.length === site.hosts.length && !newHosts.flatMap(configuredMembers).some(isRecorded);
  // The names that the new hosts claim: their own, those of the new members in their settings, and those given in `--ssh member=host`.
  const claimedNames = new Set([
    ...[...newHosts, ...newHosts.flatMap(configuredMembers).filter((one) => !isRecorded(one))].map(({ name }) => name),
    ...ssh
      .map(parseNamedHost)
      .flatMap(({ member, destination }) => (newHosts.some(({ shell }) => shell.label === destination) ? member : [])),
  ]);
  const replaced = members.filter(
    (member) => (isAllNew || claimedNames.has(member.name)) && !site.hosts.some((host) => isSameMember(host, member)),
  );
  return { hosts: replaced.length === 0 ? [] : newHosts, replaced };
}

/** Returns the members that a host's etcd lists, or would list at its first start. */
export function configuredMembers(host: MemberHost): MemberSpec[] {
  const text = host.etcd.flags.get('initial-cluster');
  return liveMembers(host) ?? (text === undefined ? [] : parseInitialCluster(text));
}

/**
 * Returns whether a replacement host has no data to lose. That is so if nothing was ever written to its etcd, or if an interrupted recovery
 * has already accepted the host as a replacement.
 */
export function isUnused({ disk }: MemberHost, statuses: readonly MemberStatus[]): boolean {
  const status = statuses.find(({ memberId }) => memberId === disk.identity?.memberId);
  // A new etcd starts at revision 1.
  return status === undefined ? disk.record !== undefined && disk.record.step !== 'done' : status.revision <= 1;
}

/** Throws DATA_DIR_IN_USE if the peer port of a member to replace is still open, because two clusters would then serve the same data. */
export async function refuseRunningOriginals({ hosts, replaced }: StandIns): Promise<void> {
  const states = await onEach(replaced, ({ peerUrls }) => probePort({ shell: hosts[0]!.shell, url: peerUrls[0]! }));
  const running = replaced
    .filter((_, index) => states[index] === 'listens')
    .map(({ name, peerUrls }) => `${name} (${peerUrls[0]})`);
  if (running.length > 0) {
    throw new EtcdOpsError('DATA_DIR_IN_USE', {
      message: {
        en: `The recovery is refused. New hosts would replace members that are still running: ${running.join(', ')}`,
        zh: `已拒绝恢复。新主机将要替代的成员仍在运行：${running.join('、')}`,
      },
      remedy: {
        en: 'Nothing was changed. Check --ssh, or stop etcd on the old hosts. For a recovery drill, use a network from which the old hosts are unreachable.',
        zh: '未改动任何内容。请检查 --ssh，或停止旧主机上的 etcd。恢复演练请在无法访问旧主机的网络中进行。',
      },
    });
  }
}
