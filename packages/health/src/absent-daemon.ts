/**
 * Decides whether a daemon backs up a cluster if no daemon or fleet has answered the caller. `status`, `check` and the console share it.
 * The evidence is the lease in each repository, and what the caller's host shows about its own daemon. A lease that could not be read is
 * no evidence that a daemon has failed.
 */
import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { readChangeAgeMs, type Failure } from '@etcd-ops/bus';
import {
  etcdSilentMs,
  isLiveWriter,
  lastWriter,
  pidNamespaceId,
  type StandbyRecord,
  type WriterEntry,
  type WriterRecord,
} from '@etcd-ops/core';
import { CHANGING_MS, HANDOVER_MS, MEMBERS_SILENT_MS } from './health-limits.ts';
import { daemonsOf } from './lease-facts.ts';
import type { HealthProblem } from './problems/problem.ts';

export type Lease =
  /** `unknown`: the store cannot be read. `unused`: no daemon has written here, as in an off-site copy or with one-off backups. */
  | { state: 'unknown' | 'unused' }
  | { state: 'held'; host: string; holders: readonly WriterRecord[] }
  /** The daemon has just released the lease. `successors` are the hosts that are expected to take it. */
  | { state: 'released'; host: string; since: string; successors: readonly string[] }
  /** `cut-off`: the daemon renews the lease, but cannot reach etcd. `ended`: it stopped cleanly. */
  | { state: 'cut-off' | 'ended' | 'expired' | 'suspended'; host: string; since: string };

/** Why the caller has no report from a daemon or fleet. */
export type AbsentServices =
  /** No daemon belongs on this host, or it has exited, or it runs as a standby, which answers no requests. */
  | { state: 'none' | 'exited' | 'standby' | 'fleet-silent' }
  /** This host's daemon runs, but does not respond. `changing`: it has only just begun to start or to stop. */
  | { state: 'changing' | 'silent'; pid: number }
  /** The state directory belongs to another user (`forbidden`), or NATS `refused` the login or is `unreachable`. */
  | { state: 'forbidden' | 'refused' | 'unreachable'; failure: Failure };

export interface Absence {
  /** The problems of the daemon or fleet as a whole. */
  problems: HealthProblem[];
  /** The problems of each cluster, in the order of the leases. A problem that all clusters have is in `problems` instead. */
  ofClusters: HealthProblem[][];
}

export interface LeaseRecords {
  writers: readonly WriterEntry[];
  standbys: readonly (StandbyRecord & { modifiedAtMs: number })[];
}

const UNATTENDED: HealthProblem = { id: 'no-daemon', facts: { state: 'unattended' } };

/** Returns the state of a repository's lease. `nowMs` must be by the same clock as the modification times of the records. */
export function judgeLease({ writers: all, standbys }: LeaseRecords, nowMs: number): Lease {
  const writers = daemonsOf(all);
  const newest = lastWriter(writers);
  if (newest?.record.isSuspended === true) {
    return { state: 'suspended', host: newest.record.host, since: new Date(newest.modifiedAtMs).toISOString() };
  }
  // First look for an active daemon, which holds the lease only if it is also in contact with etcd.
  const live = writers
    .filter((entry) => isLiveWriter(entry, nowMs))
    .toSorted((a, b) => b.modifiedAtMs - a.modifiedAtMs);
  const running = live.filter(({ record }) => record.state === 'writes');
  const holders = running.filter((entry) => etcdSilentMs(entry) <= MEMBERS_SILENT_MS).map(({ record }) => record);
  if (holders[0] !== undefined) return { state: 'held', host: holders[0].host, holders };
  if (running[0] !== undefined) {
    return { state: 'cut-off', host: running[0].record.host, since: running[0].record.seenAt };
  }
  // No daemon is active, so judge by the last writer. A restarted daemon replaces its own record with a claim, and the other records
  // may be missing or be from an earlier failover. A live claim is used instead then.
  const endedLongAgo = newest?.record.state === 'ended' && nowMs - newest.modifiedAtMs >= HANDOVER_MS;
  const last = newest === undefined || endedLongAgo ? (live[0] ?? newest) : newest;
  if (last === undefined) return { state: 'unused' };
  const { host, state, graceMs, isRemoved } = last.record;
  const since = new Date(last.modifiedAtMs).toISOString();
  // No live record is in the state `writes` here, so these hosts are about to write.
  const claiming = live.map(({ record }) => record.host);
  // A record that still says `writes` was not renewed in time.
  if (state === 'writes') return { state: 'expired', host, since };
  const stoppedJustNow = graceMs !== undefined && isRemoved !== true && nowMs - last.modifiedAtMs < HANDOVER_MS;
  const isReleased = stoppedJustNow || claiming.length > 0;
  const readyStandbys = standbys
    .filter((one) => one.host !== host && one.canCapture !== false && nowMs - one.modifiedAtMs <= one.ttlMs)
    .map((one) => one.host);
  const successors = isReleased ? [...claiming, ...readyStandbys] : [];
  return isReleased ? { state: 'released', host, since, successors } : { state: 'ended', host, since };
}

/** Returns whether the daemon of a state directory has only just begun to start or to stop, so that some of its services may be missing. */
export async function isChanging(stateDir: string): Promise<boolean> {
  return (await readChangeAgeMs(stateDir)) < CHANGING_MS;
}

/** Returns whether the repository shows that no daemon is in contact with etcd. Only then is a silent etcd evidence of an outage. */
export function isUnattended(lease: Lease): boolean {
  return lease.state === 'released' ? lease.successors.length === 0 : !['held', 'unknown'].includes(lease.state);
}

/**
 * Returns the problems that follow if no daemon or fleet has answered. That is normal on a standby or a workstation while another host has
 * the lease.
 */
export function judgeAbsence(services: AbsentServices, leases: readonly Lease[]): Absence {
  const knownLeases = leases.length > 0 ? leases : [{ state: 'unused' } as const];
  const askedProblem = judgeAskedDaemon(services, knownLeases);
  // If the asked daemon is already reported as missing, the leases add nothing.
  const perCluster = knownLeases.map((lease) => (askedProblem?.id === 'no-daemon' ? [] : judgeHolder(lease, services)));
  // A problem that every cluster has is reported once, for the whole daemon or fleet.
  const [firstProblem] = perCluster[0]!;
  const isSharedByAll = firstProblem !== undefined && perCluster.every(([problem]) => problem?.id === firstProblem.id);
  if (!isSharedByAll) {
    return { problems: askedProblem === undefined ? [] : [askedProblem], ofClusters: perCluster };
  }
  // The host of one cluster's last daemon says nothing about the other clusters.
  const haveSameFacts = perCluster.every(([problem]) => isDeepStrictEqual(problem!.facts, firstProblem.facts));
  const sharedProblem: HealthProblem = haveSameFacts || firstProblem.id !== 'no-daemon' ? firstProblem : UNATTENDED;
  const problems =
    askedProblem === undefined || askedProblem.id === 'daemon-changing'
      ? [sharedProblem]
      : [sharedProblem, askedProblem];
  return { problems, ofClusters: leases.map(() => []) };
}

/** Returns the problem of the daemon or fleet that the caller has asked. */
function judgeAskedDaemon(services: AbsentServices, leases: readonly Lease[]): HealthProblem | undefined {
  switch (services.state) {
    case 'fleet-silent':
      return { id: 'no-daemon', facts: { state: 'fleet-silent' } };
    case 'unreachable':
      return { id: 'no-daemon', facts: { unreached: services.failure } };
    case 'forbidden':
    case 'refused': {
      // If the state directory is merely unreadable, the leases may still show whether a daemon runs.
      const isShownByLeases = leases.some(({ state }) => state !== 'unknown' && state !== 'unused');
      if (services.state === 'forbidden' && isShownByLeases) return undefined;
      return { id: 'services-unknown', facts: { services: [], unreached: services.failure } };
    }
    case 'changing':
      return isHeldByOthers(leases, services.pid) ? undefined : { id: 'daemon-changing', facts: {} };
    case 'silent':
      // The lease of a hung daemon stays valid for a few minutes, so only another daemon's lease shows that the backups continue.
      return isHeldByOthers(leases, services.pid)
        ? { id: 'standby-down', facts: { host: hostname(), isHung: true } }
        : { id: 'no-daemon', facts: {} };
    case 'exited':
      // If any lease could be read, `judgeHolder` reports the state instead.
      return leases.every(({ state }) => state === 'unknown') ? { id: 'no-daemon', facts: {} } : undefined;
    default:
      return undefined;
  }
}

/** Returns whether every lease is held by a process other than the local daemon. The same pid on another host is another process. */
function isHeldByOthers(leases: readonly Lease[], ownPid: number): boolean {
  const isOther = ({ process, host }: WriterRecord): boolean =>
    process !== undefined && (process.pid !== ownPid || (process.place !== pidNamespaceId() && host !== hostname()));
  return leases.every((lease) => lease.state === 'held' && lease.holders.some(isOther));
}

/** Returns the problem that one lease shows. */
function judgeHolder(lease: Lease, { state: local }: AbsentServices): HealthProblem[] {
  if (lease.state === 'held' || lease.state === 'unknown') return [];
  // Copies and backups from cron need no daemon, unless one is set up on this host.
  if (lease.state === 'unused' && local !== 'exited' && local !== 'standby') return [];
  const since = 'since' in lease ? { since: lease.since } : {};
  if (lease.state === 'suspended') return [{ id: 'no-daemon', ...since, facts: { state: 'suspended' } }];
  if (lease.state === 'released') {
    // This host cannot be the successor if its daemon has exited.
    const successors = lease.successors.filter((host) => local !== 'exited' || host !== hostname());
    if (successors.length > 0 || local === 'standby' || local === 'changing') {
      return [{ id: 'daemon-changing', ...since, facts: { releasedBy: lease.host } }];
    }
  }
  if (lease.state === 'cut-off') {
    return [{ id: 'no-daemon', ...since, facts: { last: { host: lease.host, state: 'cut-off' } } }];
  }
  if (local === 'standby') return [{ id: 'no-daemon', ...since, facts: { state: 'standing-by' } }];
  if (local === 'changing') return [{ id: 'no-daemon', ...since, facts: { state: 'starting' } }];
  if (local === 'exited' || !('host' in lease)) return [{ id: 'no-daemon', ...since, facts: {} }];
  const state = lease.state === 'expired' ? 'expired' : 'ended';
  return [{ id: 'no-daemon', ...since, facts: { last: { host: lease.host, state } } }];
}
