import { isEtcdOpsError, orError } from '@etcd-ops/core';
import { EtcdMember, type MemberStatus } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import type { PlannedRestore } from '../restore/plan-restore.ts';
import type { AbsentMember } from './find-hosts.ts';
import type { HostRecord } from './host-record.ts';
import type { HostSite } from './host-site.ts';
import { onEach, type StepName } from './host-steps.ts';
import type { RebuildRequest } from './hosts-request.ts';
import type { KnownBackups } from './known-backups.ts';
import { probeLeader, type MemberHost } from './member-host.ts';
import type { StandIns } from './stand-ins.ts';

/** The hosts and the backups, as one call has found them. */
export interface ObservedState {
  request: RebuildRequest;
  site: HostSite;
  known: KnownBackups;
  absent: AbsentMember[];
  standIns: StandIns;
  /** The statuses of the members that answer. */
  statuses: MemberStatus[];
  /** The newest revision of a running member. */
  liveRevision: number | undefined;
}

export interface StepPlan {
  record: HostRecord;
  steps: StepName[];
  isContinued: boolean;
  /** The restore of the backups. Absent where no data is made, or only the disks have a state. */
  restore?: PlannedRestore | undefined;
  notes?: LocalizedText[];
}

export async function fetchStatuses(site: HostSite, signal: AbortSignal): Promise<MemberStatus[]> {
  const access = site.accessTo(site.hosts.filter(({ running }) => running !== undefined));
  const answers = await Promise.all(
    access.endpoints.map(async (endpoint) => {
      using member = new EtcdMember(endpoint, access);
      return await orError(() => member.status({ signal }));
    }),
  );
  return answers.flatMap((answer) => (isEtcdOpsError(answer) ? [] : [answer]));
}

/**
 * Checks that a majority of all known members share one member list and have a leader. A leader alone proves nothing, because a member that
 * restarted empty leads its own cluster. A member without a status is probed, because it may only be slow or require a login.
 */
export async function probeQuorum({ site: { hosts }, absent, statuses }: ObservedState): Promise<boolean> {
  const isMajority = ({ length }: readonly unknown[]): boolean => 2 * length > hosts.length + absent.length;
  const lists = Map.groupBy(
    hosts.filter(({ running }) => running !== undefined),
    ({ running }) => [running!.clusterId, ...running!.members.map(({ id }) => id)].join(),
  );
  const isLed = async (host: MemberHost): Promise<boolean> => {
    const status = statuses.find(({ memberId }) => memberId === host.disk.identity?.memberId);
    return status === undefined ? await probeLeader(host) : status.leaderId !== 0n;
  };
  return isMajority((await onEach([...lists.values()].find(isMajority) ?? [], isLed)).filter(Boolean));
}
