/**
 * Recognises a cluster that was *split*: a restore without member flags ran on its hosts, so each etcd is now a cluster of its own with
 * etcd's default member. The settings of the hosts are still right. The member lists of these etcds are wrong, and so is the list that a
 * daemon has recorded since.
 */
import { DEFAULT_CLUSTER_ID, EtcdOpsError, isDefaultMember, membersBeforeSplit } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import type { RebuildRequest } from './hosts-request.ts';
import type { KnownBackups } from './known-backups.ts';
import { isSameMember, type MemberHost } from './member-host.ts';

/** Returns whether a host's data has etcd's single default member, although the host is configured as another member. */
function isSplitOff(host: MemberHost): boolean {
  if (isDefaultMember(host)) return false;
  const members = host.running?.members;
  if (members === undefined) return host.disk.identity?.clusterId === DEFAULT_CLUSTER_ID;
  return members.length === 1 && isDefaultMember(members[0]!);
}

/** Returns the members that a host's running etcd lists, unless that list is the result of a split. */
export function liveMembers(host: MemberHost): NonNullable<MemberHost['running']>['members'] | undefined {
  return isSplitOff(host) ? undefined : host.running?.members;
}

/**
 * Replaces the recorded members by those from before a split. The hosts must confirm the split, because a cluster may also have been moved
 * to a single default member on purpose.
 */
export function beforeSplit(known: KnownBackups, hosts: readonly MemberHost[]): KnownBackups {
  const { recorded } = known;
  const members = recorded && membersBeforeSplit(recorded);
  if (recorded === undefined || members === undefined) return known;
  const isConfirmed = hosts.some((host) => isSplitOff(host) || members.some((member) => isSameMember(host, member)));
  if (!isConfirmed) return known;
  const original = members.length === 0 ? undefined : { ...recorded, members, former: [] };
  return { ...known, recorded: original, splitId: recorded.clusterId };
}

/**
 * Returns the cluster ids that show that a host's data belongs to these backups. Every split host has the same id, whichever cluster it
 * came from. So that id counts on the host of a recorded member, even before it is backed up, and on no other host.
 */
export function ownClusterIds(host: MemberHost, { recorded, clusterIds, splitId }: KnownBackups): bigint[] {
  if (recorded === undefined || clusterIds.length === 0) return clusterIds;
  if (recorded.members.some((member) => isSameMember(host, member))) {
    const id = host.disk.identity?.clusterId;
    return id !== undefined && isSplitOff(host) ? [id, ...clusterIds] : clusterIds;
  }
  // A cluster that has grown from the default member keeps the default id.
  if (splitId === undefined && recorded.clusterId === DEFAULT_CLUSTER_ID) return clusterIds;
  const distinct = clusterIds.filter((id) => id !== DEFAULT_CLUSTER_ID && id !== splitId);
  // No cluster has the id 0, so the host is refused if no other id is left.
  return distinct.length > 0 ? distinct : [0n];
}

/** Says which hosts run a cluster of their own. It is undefined if no running etcd shows that. */
export function describeSplit(hosts: readonly MemberHost[]): LocalizedText | undefined {
  const names = hosts.filter((host) => host.running !== undefined && isSplitOff(host)).map(({ name }) => name);
  if (hosts.length < 2 || names.length === 0) return undefined;
  return {
    en: `On ${names.toSorted().join(', ')}, etcd runs as a separate cluster of one member, because its data was restored without the other members`,
    zh: `${names.toSorted().join('、')} 上的 etcd 各自是只有一个成员的独立集群，因为恢复其数据时没有包含其他成员`,
  };
}

/** Refuses `recover quorum` on split hosts. Their histories have diverged, so none of their data directories is the newest. */
export function refuseSplitQuorum(hosts: readonly MemberHost[], { action, ssh }: RebuildRequest): void {
  const message = action === 'quorum' ? describeSplit(hosts) : undefined;
  if (message === undefined) return;
  throw new EtcdOpsError('USAGE', {
    message,
    remedy: (say) => {
      const command = say.command('recover', 'cluster', '--ssh', ssh.join(','));
      return {
        en: `Nothing was changed. Restore one cluster with all members from the backups: ${command}.`,
        zh: `未改动任何内容。请从备份恢复出包含全部成员的一个集群：${command}。`,
      };
    },
  });
}
