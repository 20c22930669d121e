/**
 * Every transition of both fences. The rules are pure: a caller collects evidence, looks up the rule, and saves the new state.
 * `index.ts` explains the two fences and their states.
 */
import type { HistoryOutcome } from '@etcd-ops/etcd-client';
import { ORIGINAL_BOOT_MS } from './evidence/possible-original.ts';

/** Where a fence is saved: as a `file` in the daemon's state directory, or as a `record` in the repository. */
export type FenceKind = 'file' | 'record';
export type FenceState = 'free' | 'fenced' | 'disputing';
/** `cloned`: another process writes under this writer id. `diverged`: another writer backs up a different history. */
export type FenceReason = 'cloned' | 'diverged';

/** What a caller has observed. An absent field is unknown, and is never a reason to begin or end a fence. */
export interface FenceEvidence {
  /** Whether the local etcd has the same changes as the backups at their last revision, by one comparison (`compareStoredEnd`). */
  rows?: HistoryOutcome | undefined;
  /** Whether the other writer backs up the local etcd, as confirmed over several of its renewals (`DivergenceCheck`). */
  history?: HistoryOutcome | undefined;
  /** The local etcd has changes that the other writer captured later, or both writers use the same address on one machine. */
  isKnownSameCluster?: boolean;
  /** The local etcd has a different cluster id than the fence names. A fence file that `WriterFence` has set names none. */
  isEtcdReplaced?: boolean;

  /** Another process has renewed the lease under this writer id. */
  isIdInUse?: boolean;
  /** The other writer renews its lease on time. */
  isOtherActive?: boolean;
  /** The last lease in the repository has ended or expired. */
  isLeaseVacant?: boolean;
  /** The user has removed the cluster from the other writer, for example by deleting its `EtcdBackup`. */
  isOtherRemoved?: boolean;
  /** The other writer backs up a single-member etcd on the loopback address of a different host, and this host was the writer before it. */
  isDisplacedByOtherEtcd?: boolean;

  /** The user has lifted this fence. */
  isLiftedByUser?: boolean;
  /** The user has settled a dispute against the timeline at the end of the backups. */
  isTimelineRejected?: boolean;

  /** The fence file, and the time since the last renewal of any lease. Only the periodic review reads these. */
  saved?: { reason: FenceReason; isProven: boolean; otherSilentMs: number; isOtherOnLoopback: boolean };
  /** The fence file does not name the cluster id of a diverged etcd yet, or there is no file. */
  isDivergenceNew?: boolean;
  /** This host was the writer before the other one, and the local etcd contradicts the backups. */
  isDisplaced?: boolean;
  /** The user has settled an earlier dispute against the timeline that this host wrote. */
  hasLostEarlierDispute?: boolean;
  /** A dispute is `obsolete` if the histories agree or the disputed timeline has ended. The user settles it with `unpin`. */
  dispute?: 'open' | 'obsolete' | 'lost' | 'won';
}

/** Work that the caller must finish before it changes a fence file. A fence record needs none of it. */
export type FenceStep = 'forget-own-writes' | 'open-dispute' | 'withdraw-dispute' | 'prepare-to-resume';

export interface FenceRule {
  kind: FenceKind | 'both';
  from: readonly FenceState[];
  when: (evidence: FenceEvidence) => boolean | undefined;
  first?: FenceStep;
  to: FenceState;
  /** The reason to save in a fence file. Without it, the saved reason stays. */
  reason?: FenceReason;
}

/** A single-member etcd on loopback is cloned together with its host, so a clone allows for a slow reboot of the original host. */
const SLOW_REBOOT_MS = 900_000;

/** The first rule that applies wins. If none applies, the state stays. */
const RULES: readonly FenceRule[] = [
  // The user can always end a fence. For a record, that is `cluster edit --set takeOver=ID`. For a file, it is the deletion of the file,
  // which takes effect by itself.
  { kind: 'both', from: ['fenced', 'disputing'], when: (seen) => seen.isLiftedByUser, to: 'free' },
  // Removing the cluster from the other writer confirms a move between fleets. A standby is not the target of such a move.
  { kind: 'record', from: ['free', 'fenced'], when: (seen) => seen.isOtherRemoved, to: 'free' },

  // A fence is evidence against one etcd cluster, so it ends when that cluster is replaced: a standby must be able to take over after a
  // restore. A fence record stays while the other writer is active, or each repeated recovery drill would be unfenced for a while.
  { kind: 'record', from: ['fenced'], when: (seen) => seen.isEtcdReplaced && seen.isOtherActive, to: 'fenced' },
  { kind: 'both', from: ['fenced', 'disputing'], when: (seen) => seen.isEtcdReplaced, to: 'free' },

  // Both writers back up the same etcd. The other writer has then continued this host's backups, and has not displaced it.
  { kind: 'both', from: ['free', 'fenced'], when: isSameCluster, first: 'forget-own-writes', to: 'free' },
  // A writer that has stopped confirms nothing, so one comparison must suffice. A fence file has a stricter rule at the end.
  { kind: 'record', from: ['fenced'], when: matchesStoppedWriter, to: 'free' },

  // The histories have diverged. That suffices for a fence record, even if a revision bump has left no changes to compare, which is
  // usual in a recovery drill. A standby exists to take over, so it is fenced only if its etcd also contradicts the backups.
  { kind: 'record', from: ['free'], when: (seen) => seen.history === 'other', to: 'fenced' },
  { kind: 'file', from: ['free', 'fenced'], when: isNewlyContradicted, to: 'fenced', reason: 'diverged' },
  { kind: 'file', from: ['disputing'], when: isNewlyContradicted, to: 'disputing', reason: 'diverged' },

  // Only a fence file detects a clone with the same writer id, because the processes of a fleet share their id by design.
  { kind: 'file', from: ['free'], when: (seen) => seen.isIdInUse, to: 'fenced', reason: 'cloned' },

  // Only a fence file leads to a dispute, because the separate backups of the displaced host need a state directory of their own.
  // The loser of a dispute also looks displaced, and must not open the next one.
  { kind: 'file', from: ['fenced'], when: isDisplacedLoser, first: 'forget-own-writes', to: 'fenced' },
  { kind: 'file', from: ['fenced'], when: (seen) => seen.isDisplaced, first: 'open-dispute', to: 'disputing' },
  { kind: 'file', from: ['disputing'], when: isObsolete, first: 'withdraw-dispute', to: 'fenced' },
  { kind: 'file', from: ['disputing'], when: isLost, first: 'forget-own-writes', to: 'fenced', reason: 'diverged' },
  { kind: 'file', from: ['disputing'], when: isWonAndVacant, first: 'prepare-to-resume', to: 'free' },
  // The active daemon fences itself when the user settles a dispute against its history.
  { kind: 'file', from: ['free'], when: backsUpRejectedHistory, to: 'fenced', reason: 'diverged' },

  // A fence file also expires, because the other host may be gone for good, as after a VM was moved. It never expires while the
  // local etcd contradicts the backups, or after the user has rejected their timeline.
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
 * An etcd on the loopback address of another host cannot be the local one. So a displaced host does not wait for `DivergenceCheck`,
 * because meanwhile a restore would use the other cluster's backups without asking.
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

/** The winner waits until the loser has stopped writing. */
function isWonAndVacant({ dispute, isLeaseVacant }: FenceEvidence): boolean {
  return dispute === 'won' && isLeaseVacant === true;
}

function backsUpRejectedHistory({ isTimelineRejected, rows }: FenceEvidence): boolean {
  return isTimelineRejected === true && (rows === 'same' || rows === 'unknown');
}

/** Version 0.6 also fenced on a mere suspicion, and such an unproven fence expires at once. */
function hasExpired({ saved, rows }: FenceEvidence): boolean {
  if (saved === undefined) return false;
  if (!saved.isProven) return true;
  if (saved.reason === 'diverged') return rows === 'same';
  return saved.otherSilentMs >= (saved.isOtherOnLoopback ? SLOW_REBOOT_MS : ORIGINAL_BOOT_MS);
}
