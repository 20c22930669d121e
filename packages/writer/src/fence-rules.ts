/**
 * The rules that decide when a writer is fenced. The rules are pure: a caller collects evidence, looks up the rule, and saves the new
 * state. `index.ts` explains the two kinds of fence and their states.
 */
import type { HistoryOutcome } from '@etcd-ops/etcd-client';
import { ORIGINAL_BOOT_MS } from './evidence/possible-original.ts';

/** Where a fence is saved: as a `file` in the daemon's state directory, or as a `record` in the repository. */
export type FenceKind = 'file' | 'record';
export type FenceState = 'free' | 'fenced' | 'disputing';
/**
 * Why a daemon or fleet is fenced. `cloned`: another process writes under its id. `diverged`: another daemon or fleet backs up a different
 * history.
 */
export const FENCE_REASONS = ['cloned', 'diverged'] as const;
type FenceReason = (typeof FENCE_REASONS)[number];

/** What a caller has observed. An absent field is unknown, and is never a reason to create or lift a fence. */
export interface FenceEvidence {
  /**
   * Whether the local etcd has the same changes as the backups at the last backed-up revision. This is the result of a single comparison
   * (`compareStoredEnd`).
   */
  rows?: HistoryOutcome | undefined;
  /**
   * Whether the competing daemon or fleet backs up the local etcd. This is confirmed over several renewals of its lease
   * (`DivergenceCheck`).
   */
  history?: HistoryOutcome | undefined;
  /**
   * True if the competing daemon or fleet is known to back up the local etcd. Either the local etcd has changes that it captured after the
   * conflict began, or both use the same etcd address on one machine.
   */
  isKnownSameCluster?: boolean;
  /**
   * True if the cluster id of the local etcd has changed since this host was fenced. It is never true for a fence file that `WriterFence`
   * has created, because such a file records no cluster id.
   */
  isEtcdReplaced?: boolean;

  /** Another process has renewed the lease under this daemon's id. */
  isIdInUse?: boolean;
  /** The competing daemon or fleet renews its lease on time. */
  isOtherActive?: boolean;
  /** The last lease in the repository has ended or expired. */
  isLeaseVacant?: boolean;
  /** The user has removed the cluster from the competing daemon or fleet, for example by deleting its `EtcdBackup`. */
  isOtherRemoved?: boolean;
  /**
   * This host was active until a daemon on another host took over, and that daemon backs up a single-member etcd on its own loopback
   * address.
   */
  isDisplacedByOtherEtcd?: boolean;

  /** The user has lifted this fence. */
  isLiftedByUser?: boolean;
  /** Two hosts had diverged histories, and the user has rejected the timeline that the newest backups belong to. */
  isTimelineRejected?: boolean;

  /**
   * The content of the fence file, and the time since any lease was last renewed. Only the periodic check in `fence-review.ts` sets this.
   */
  saved?: { reason: FenceReason; otherSilentMs: number; isOtherOnLoopback: boolean };
  /** True if there is no fence file, or if the file does not yet record the cluster id of a diverged etcd. */
  isDivergenceNew?: boolean;
  /** This host was active until another daemon took over, and the local etcd differs from the backups. */
  isDisplaced?: boolean;
  /** In an earlier dispute, the user has rejected the history that this host wrote. */
  hasLostEarlierDispute?: boolean;
  /**
   * The state of a dispute, which the user ends with `unpin`. It is `obsolete` if the histories turn out to be equal, or if a newer
   * timeline has replaced the disputed one.
   */
  dispute?: 'open' | 'obsolete' | 'lost' | 'won';
}

/** Work that `applyFenceRule` must finish before it changes a fence file. A fence record needs none of it. */
export type FenceStep = 'forget-own-writes' | 'open-dispute' | 'withdraw-dispute' | 'prepare-to-resume';

export interface FenceRule {
  kind: FenceKind | 'both';
  from: readonly FenceState[];
  when: (evidence: FenceEvidence) => boolean | undefined;
  first?: FenceStep;
  to: FenceState;
  /** The reason to save in the fence file. If it is absent, the file keeps its current reason. */
  reason?: FenceReason;
}

/**
 * How long a clone waits for a slow reboot of its original host, if the backed-up etcd is a single member on loopback. Such an etcd is
 * cloned together with its host.
 */
const SLOW_REBOOT_MS = 900_000;

/** The rules are tried in order, and the first one that matches is applied. If none matches, the state is unchanged. */
const RULES: readonly FenceRule[] = [
  // The user can always lift a fence. A fence record is lifted with `cluster edit --set takeOver=ID`. A fence file is lifted by simply
  // deleting the file.
  { kind: 'both', from: ['fenced', 'disputing'], when: (seen) => seen.isLiftedByUser, to: 'free' },
  // By removing the cluster from the other writer, the user confirms that the cluster moves to this fleet. The rule does not apply to fence
  // files, because a cluster is never moved to a standby in this way.
  { kind: 'record', from: ['free', 'fenced'], when: (seen) => seen.isOtherRemoved, to: 'free' },

  // A host is fenced because of one particular etcd cluster, so the fence is lifted when that cluster is replaced. This lets a standby take
  // over after a restore. The exception is a fence record while the other writer is active. Without this exception, a recovery drill would
  // be unfenced for a while each time it restores its cluster again.
  { kind: 'record', from: ['fenced'], when: (seen) => seen.isEtcdReplaced && seen.isOtherActive, to: 'fenced' },
  { kind: 'both', from: ['fenced', 'disputing'], when: (seen) => seen.isEtcdReplaced, to: 'free' },

  // If both writers back up the same etcd, no fence is needed. The other writer has simply continued this host's backups, so this host
  // forgets that it was active before.
  { kind: 'both', from: ['free', 'fenced'], when: isSameCluster, first: 'forget-own-writes', to: 'free' },
  // If the other writer has stopped, it sends no more reports that could confirm a match. One comparison of etcd with the backups is then
  // enough to lift a fence record. Fence files have a stricter rule, at the end of this list.
  { kind: 'record', from: ['fenced'], when: matchesStoppedWriter, to: 'free' },

  // These rules apply if the histories have diverged. A fence record is then always created, even if a revision bump has left no changes to
  // compare, as is usual in a recovery drill. A standby must be able to take over, so it gets a fence file only if its etcd's changes also
  // differ from the backups.
  { kind: 'record', from: ['free'], when: (seen) => seen.history === 'other', to: 'fenced' },
  { kind: 'file', from: ['free', 'fenced'], when: isNewlyContradicted, to: 'fenced', reason: 'diverged' },
  { kind: 'file', from: ['disputing'], when: isNewlyContradicted, to: 'disputing', reason: 'diverged' },

  // Fence a clone, which is detected by a second process that uses the same writer id. This works only for a single daemon, because the
  // processes of a fleet share their id by design. The original may be fenced instead of the clone, if it was renamed or if both hosts have
  // the same name and timeline.
  { kind: 'file', from: ['free'], when: (seen) => seen.isIdInUse, to: 'fenced', reason: 'cloned' },

  // In a dispute, the host that was active before is backed up separately until the user chooses one of the two histories. This needs a
  // state directory, so it is possible only with a fence file. A host whose history the user has rejected also looks as if it was replaced,
  // and must not open another dispute.
  { kind: 'file', from: ['fenced'], when: isDisplacedLoser, first: 'forget-own-writes', to: 'fenced' },
  { kind: 'file', from: ['fenced'], when: (seen) => seen.isDisplaced, first: 'open-dispute', to: 'disputing' },
  { kind: 'file', from: ['disputing'], when: isObsolete, first: 'withdraw-dispute', to: 'fenced' },
  { kind: 'file', from: ['disputing'], when: isLost, first: 'forget-own-writes', to: 'fenced', reason: 'diverged' },
  { kind: 'file', from: ['disputing'], when: isWonAndVacant, first: 'prepare-to-resume', to: 'free' },
  // The active daemon fences itself if the user has chosen the other host's history.
  { kind: 'file', from: ['free'], when: backsUpRejectedHistory, to: 'fenced', reason: 'diverged' },

  // A fence file also expires, because the other host may be gone for good, as after a VM was moved. The file never expires while the local
  // etcd differs from the backups, or if the user has rejected the history of the newest backups.
  { kind: 'file', from: ['fenced'], when: (seen) => seen.rows === 'other' || seen.isTimelineRejected, to: 'fenced' },
  { kind: 'file', from: ['fenced'], when: hasExpired, to: 'free' },
];

/** Returns the rule that the evidence triggers, or undefined if the fence stays as it is. */
export function findFenceRule(kind: FenceKind, state: FenceState, evidence: FenceEvidence): FenceRule | undefined {
  return RULES.find(
    (rule) => (rule.kind === kind || rule.kind === 'both') && rule.from.includes(state) && rule.when(evidence) === true,
  );
}

function isSameCluster({ history, isKnownSameCluster }: FenceEvidence): boolean {
  return history === 'same' || isKnownSameCluster === true;
}

function matchesStoppedWriter({ rows, isOtherActive }: FenceEvidence): boolean {
  return rows === 'same' && isOtherActive === false;
}

/**
 * Returns whether the local etcd has newly been found to differ from the backups. Normally `DivergenceCheck` must confirm that. No
 * confirmation is needed if this host was replaced by a daemon that backs up an etcd on another host's loopback address, because that
 * cannot be the local etcd. Waiting would be harmful: in the meantime, a restore would use the other cluster's backups without asking.
 */
function isNewlyContradicted({ isDivergenceNew, rows, history, isDisplacedByOtherEtcd }: FenceEvidence): boolean {
  return isDivergenceNew === true && rows === 'other' && (history === 'other' || isDisplacedByOtherEtcd === true);
}

function isDisplacedLoser({ isDisplaced, hasLostEarlierDispute }: FenceEvidence): boolean {
  return isDisplaced === true && hasLostEarlierDispute === true;
}

function isObsolete({ dispute }: FenceEvidence): boolean {
  return dispute === 'obsolete';
}

function isLost({ dispute }: FenceEvidence): boolean {
  return dispute === 'lost';
}

/** Returns whether the user has chosen this host's history, and the other host has stopped writing. */
function isWonAndVacant({ dispute, isLeaseVacant }: FenceEvidence): boolean {
  return dispute === 'won' && isLeaseVacant === true;
}

function backsUpRejectedHistory({ isTimelineRejected, rows }: FenceEvidence): boolean {
  return isTimelineRejected === true && (rows === 'same' || rows === 'unknown');
}

/** Returns whether a fence file has expired. */
function hasExpired({ saved, rows }: FenceEvidence): boolean {
  if (saved === undefined) return false;
  if (saved.reason === 'diverged') return rows === 'same';
  // A clone's fence expires once the other host has been silent for longer than a reboot takes.
  return saved.otherSilentMs >= (saved.isOtherOnLoopback ? SLOW_REBOOT_MS : ORIGINAL_BOOT_MS);
}
