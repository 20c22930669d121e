import type { EtcdOpsError, LostState, NewestOpens } from '@etcd-ops/core';
import { formatSpan, isInFuture, formatCount, formatDuration, formatNumberOf } from '@etcd-ops/messages';
import { describeLoss, remedyOfLoss } from './describe-loss.ts';
import { fail, ok, skip, warn, type CheckFinding } from './check-finding.ts';

/** Facts read from the repository. */
export interface BackupFacts {
  cluster: string;
  nowMs: number;
  /** Undefined: there is none. `timeMs`: when the cluster was in that state; 0 when unknown. */
  newestFull?: { key: string; revision: number; timeMs: number; clusterId: string } | undefined;
  /** The newest restorable revision, and when it was captured; 0 when unknown. */
  end?: { revision: number; timeMs: number } | undefined;
  gaps: number;
  /** What was captured after `end` and cannot be restored. */
  later?: string | undefined;
  damaged: { key: string; reason: string }[];
  /** Undefined: no encrypted backup, or no full snapshot at all. */
  opens?: (NewestOpens & { hasIdentity: boolean }) | undefined;
  /** `to`: the last revision up to which the chain that begins with this full was proven against the cluster. */
  proven?: { full: string; to: number; timeMs: number } | undefined;
  /** The newest failed proof of a full, unless a newer proof of it succeeded. */
  failedProof?: { full: string; problem: string } | undefined;
  /** State of the live cluster, if it was asked and answered. */
  live?: { headRevision: number; clusterId: string } | undefined;
  /** States that the cluster lost at once; see `lostStates`. */
  lost?: LostState[];
  /** Objects of the newest timeline that are dated in the future. */
  future?: { key: string; timeMs: number }[];
  /** Expired objects that the store refused to delete. */
  refusedDeletions?: number;
}

export interface AgeLimits {
  maxAgeMs?: number | undefined;
  maxDeltaAgeMs?: number | undefined;
  maxProofAgeMs?: number | undefined;
}

export function judgeBackups(facts: BackupFacts, limits: AgeLimits): CheckFinding[] {
  const { newestFull, cluster } = facts;
  if (newestFull === undefined) {
    return [
      fail({
        id: 'backup.full',
        what: 'newest full',
        why: `there is none of ${cluster}`,
        remedy: 'Check --bucket and --cluster-name; start `etcd-ops snapshot` if it never ran.',
        code: 'NO_BACKUP',
      }),
    ];
  }
  return [
    judgeFull(facts, newestFull, limits.maxAgeMs),
    judgeEnd(facts, limits.maxDeltaAgeMs),
    ...judgeDates(facts),
    judgeWhole(facts),
    ...judgeRetention(facts),
    ...judgeOrigin(facts, newestFull),
    ...judgeLoss(facts),
    ...judgeKey(facts),
    judgeProof(facts, limits.maxProofAgeMs),
  ];
}

/** Undefined when the time is unknown, or cannot be true. */
function ageOf(timeMs: number, nowMs: number): number | undefined {
  return timeMs === 0 || isInFuture(timeMs, nowMs) ? undefined : Math.max(0, nowMs - timeMs);
}

function judgeDates({ future = [], nowMs }: BackupFacts): CheckFinding[] {
  const [first] = future;
  if (first === undefined) return [];
  const others = future.length === 1 ? '' : ` (and ${formatCount(future.length - 1)} more)`;
  return [
    warn({
      id: 'backup.clock',
      what: 'dates of backups',
      why: `${first.key} is dated ${formatSpan(first.timeMs - nowMs, 'en')} in the future${others}; such dates do not count for any age`,
      remedy:
        'Correct the clock of this host or of the one that backs up (NTP). Restore these backups by --revision, not by --time.',
      code: 'STORE_CLOCK_SKEW',
    }),
  ];
}

function judgeRetention({ refusedDeletions = 0 }: BackupFacts): CheckFinding[] {
  if (refusedDeletions === 0) return [];
  return [
    warn({
      id: 'backup.retention',
      what: 'retention',
      why: `the store refused to delete ${formatNumberOf(refusedDeletions, 'expired object')}`,
      remedy:
        'Give the credentials of the daemon the right to delete, or wait until a lock ends; `etcd-ops gc plan` names them.',
      code: 'STORE_DENIED',
    }),
  ];
}

function judgeFull(
  { nowMs }: BackupFacts,
  { key, revision, timeMs }: NonNullable<BackupFacts['newestFull']>,
  maxAgeMs: number | undefined,
): CheckFinding {
  const about = { id: 'backup.full', what: 'newest full' };
  const ageMs = ageOf(timeMs, nowMs);
  const age = ageMs === undefined ? 'of an unknown age' : `${formatDuration(ageMs)} old`;
  const why = `${age}, revision ${formatCount(revision)}: ${key}`;
  if (maxAgeMs === undefined || (ageMs !== undefined && ageMs <= maxAgeMs)) return ok({ ...about, why });
  return fail({
    ...about,
    why: ageMs === undefined ? why : `${why}; older than ${formatDuration(maxAgeMs)}`,
    remedy: 'Look at `etcd-ops status`: it shows whether the daemon runs, and its last error.',
    code: 'BACKUP_STALE',
  });
}

/** An idle cluster makes no deltas, so their age has no limit while etcd reports nothing that is missing. */
function judgeEnd({ end, nowMs, live }: BackupFacts, maxAgeMs: number | undefined): CheckFinding {
  const about = { id: 'backup.end', what: 'newest change' };
  if (end === undefined) return skip({ ...about, why: 'nothing can be restored' });
  const at = `up to revision ${formatCount(end.revision)}`;
  const missing = live === undefined ? undefined : live.headRevision - end.revision;
  if (missing !== undefined && missing <= 0) return ok({ ...about, why: `${at}: all that etcd holds` });
  const age = ageOf(end.timeMs, nowMs);
  const old = age === undefined ? 'at an unknown time' : `${formatDuration(age)} ago`;
  const behind = missing === undefined ? '' : `; etcd is ${formatCount(missing)} revisions further`;
  const why = `${at}, captured ${old}${behind}`;
  if (maxAgeMs === undefined || (age !== undefined && age <= maxAgeMs)) return ok({ ...about, why });
  return fail({
    ...about,
    why: `${why}; older than ${formatDuration(maxAgeMs)}`,
    remedy: 'Look at `etcd-ops status`: it shows whether the cluster is watched, and whether deltas are written.',
    code: 'BACKUP_STALE',
  });
}

function judgeWhole({ gaps, damaged, later, end }: BackupFacts): CheckFinding {
  const about = { id: 'backup.whole', what: 'chains' };
  if (damaged.length > 0) {
    const [first] = damaged;
    return fail({
      ...about,
      why: `${damaged.length} damaged, among them ${first!.key}: ${first!.reason}`,
      remedy: '`etcd-ops verify` lists all of them, and what can be restored without them.',
      code: 'OBJECT_DAMAGED',
    });
  }
  if (later !== undefined) {
    return fail({
      ...about,
      why: `they end at revision ${formatCount(end?.revision ?? 0)}, but more was captured: ${later}`,
      remedy:
        'Bring the missing objects back, or take a full snapshot (`etcd-ops snapshot --once`) while the cluster still runs.',
      code: 'NEWEST_NOT_RESTORABLE',
    });
  }
  if (gaps === 0) return ok({ ...about, why: 'without a gap' });
  return warn({
    ...about,
    why: `${gaps} ${gaps === 1 ? 'gap' : 'gaps'}: revisions in there cannot be restored`,
    remedy: '`etcd-ops list` shows them; after a new full snapshot, new revisions are restorable again.',
    code: 'REVISION_NOT_RESTORABLE',
  });
}

function judgeOrigin({ live }: BackupFacts, { clusterId }: NonNullable<BackupFacts['newestFull']>): CheckFinding[] {
  if (live === undefined) return [];
  const about = { id: 'backup.origin', what: 'cluster of the backups' };
  if (live.clusterId === clusterId) return [ok({ ...about, why: `is the one at the endpoints, ${clusterId}` })];
  return [
    fail({
      ...about,
      why: `the newest full is of the cluster ${clusterId}, at the endpoints is ${live.clusterId}`,
      remedy: 'Check --endpoints and --cluster-name; give each cluster a repository of its own.',
      code: 'ETCD_WRONG_CLUSTER',
    }),
  ];
}

function judgeLoss({ lost = [] }: BackupFacts): CheckFinding[] {
  return lost.map((one) =>
    fail({
      id: 'backup.loss',
      what: 'sudden loss',
      why: describeLoss(one),
      remedy: remedyOfLoss(one),
      code: 'KEYS_LOST',
    }),
  );
}

function judgeKey({ opens }: BackupFacts): CheckFinding[] {
  if (opens === undefined || !opens.encrypted) return [];
  const about = { id: 'backup.key', what: 'key' };
  if (opens.opens) return [ok({ ...about, why: 'opens the newest backup' })];
  if (!opens.hasIdentity) {
    const why = `the newest backup is encrypted to ${opens.recipients.join(', ')}; no --identity-file to try`;
    return [skip({ ...about, why })];
  }
  return [
    fail({
      ...about,
      why: opens.reason ?? 'it cannot decrypt the newest backup',
      remedy: 'Find the identity of a recipient named before you need it; without one these backups are lost.',
      code: 'IDENTITY_MISSING',
    }),
  ];
}

function judgeProof({ proven, failedProof, nowMs }: BackupFacts, maxAgeMs: number | undefined): CheckFinding {
  const about = { id: 'backup.proof', what: 'proof' };
  if (failedProof !== undefined) {
    return fail({
      ...about,
      why: `the proof of ${failedProof.full} failed: ${failedProof.problem}`,
      remedy: 'See "A proof failed" in docs/operations/retention.md.',
      code: 'PROOF_FAILED',
    });
  }
  if (proven === undefined) {
    const found = {
      ...about,
      why: 'no chain was ever proven',
      remedy: 'Run a restorer with proofs on, or `etcd-ops verify --prove --newest --record`.',
      code: 'BACKUP_STALE' as const,
    };
    return maxAgeMs === undefined ? warn(found) : fail(found);
  }
  const age = ageOf(proven.timeMs, nowMs);
  const why = `the chain of ${proven.full} was proven to revision ${formatCount(proven.to)}, ${age === undefined ? 'at a date in the future' : `${formatDuration(age)} ago`}`;
  if (age === undefined) {
    const remedy = 'Correct the clocks (NTP), and prove it again: `etcd-ops verify --prove --newest --record`.';
    return (maxAgeMs === undefined ? warn : fail)({ ...about, why, remedy, code: 'BACKUP_STALE' });
  }
  if (maxAgeMs === undefined || age <= maxAgeMs) return ok({ ...about, why });
  return fail({
    ...about,
    why: `${why}; longer ago than ${formatDuration(maxAgeMs)}`,
    remedy: 'See `etcd-ops status` for the last proof; `etcd-ops verify --prove --newest --record` makes one.',
    code: 'BACKUP_STALE',
  });
}

/** Findings for a store that cannot be read: the state of the backups is unknown. */
export function unknownBackups(error: EtcdOpsError): CheckFinding[] {
  return [skip({ id: 'backup.full', what: 'backups', why: `they cannot be read: ${error.message}` })];
}
