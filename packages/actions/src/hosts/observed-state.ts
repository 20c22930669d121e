import { isEtcdOpsError, orError } from '@etcd-ops/core';
import { EtcdMember, type MemberStatus } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import type { HostRecord, StepName } from '@etcd-ops/health/recovery';
import type { PlannedRestore } from '../restore/plan-restore.ts';
import type { AbsentMember } from './find-hosts.ts';
import type { HostSite } from './host-site.ts';
import { onEach } from './run-steps.ts';
import type { RebuildRequest } from './hosts-request.ts';
import type { KnownBackups } from './known-backups.ts';
import { probeLeader, type MemberHost } from './member-host.ts';
import type { StandIns } from './stand-ins.ts';

/** The state that `etcd-ops recover --ssh` has found on the hosts (`site`) and in the backups (`known`). */
export interface ObservedState {
  request: RebuildRequest;
  site: HostSite;
  known: KnownBackups;
  /** The members without a usable host, which the recovery leaves out. */
  absent: AbsentMember[];
  /** The hosts at new addresses that replace lost members. */
  standIns: StandIns;
  /** The statuses of the members that answer. */
  statuses: MemberStatus[];
  /** The highest revision among the running members. */
  liveRevision: number | undefined;
}

/** The steps that a recovery has to run, and the progress `record` to save on the hosts. `isContinued` is true for a resumed recovery. */
export interface StepPlan {
  record: HostRecord;
  steps: StepName[];
  isContinued: boolean;
  /**
   * The planned restore from the backups. It is absent if no new database is built, or if the database is built only from data directories.
   */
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
 * Checks that a majority of all known members report the same member list and have a leader. Having a leader is not enough, because a
 * member that restarted without its data is the leader of its own cluster. A member that returned no status may just be slow or require a
 * login, so its metrics are checked for a leader instead.
 */
export async function probeQuorum({ site: { hosts }, absent, statuses }: ObservedState): Promise<boolean> {
  const isMajority = ({ length }: readonly unknown[]): boolean => 2 * length > hosts.length + absent.length;
  const hostsByMemberList = Map.groupBy(
    hosts.filter(({ running }) => running !== undefined),
    ({ running }) => [running!.clusterId, ...running!.members.map(({ id }) => id)].join(),
  );
  const hasLeader = async (host: MemberHost): Promise<boolean> => {
    const status = statuses.find(({ memberId }) => memberId === host.disk.identity?.memberId);
    return status === undefined ? await probeLeader(host) : status.leaderId !== 0n;
  };
  return isMajority((await onEach([...hostsByMemberList.values()].find(isMajority) ?? [], hasLeader)).filter(Boolean));
}
