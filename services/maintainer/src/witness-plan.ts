import type { MemberView } from '@etcd-ops/actions/defrag';

/** Which members may be asked for a hash now. */
export type WitnessPlan =
  /** A compaction has left a cached hash. Requesting it costs nothing, so every member that has one is asked. */
  | { kind: 'free'; members: MemberView[] }
  /** One follower reads all its rows, and answers no other request meanwhile. */
  | { kind: 'scan'; member: MemberView }
  | { kind: 'none'; reason: string };

export interface WitnessPlanInput {
  members: readonly MemberView[];
  compactRevision: number;
  /** The compact revision of the newest recorded hash, or -1 if there is none. */
  lastCompactRevision: number;
  /** When a member last had to read all its rows; undefined: never. */
  lastScanMs: number | undefined;
  nowMs: number;
  /** `free` allows only the hashes that compactions leave. `follower` also allows a full scan on a follower. */
  mode: 'free' | 'follower';
}

/** From this version on, members keep the hash of a compaction. */
const FREE_SINCE = [3, 5, 5] as const;
const SCAN_EVERY_MS = 3_600_000;
/** The smallest cluster in which a member may run a full scan. In a smaller cluster, the scan could block the quorum or the clients. */
const MEMBERS_MIN = 3;

/**
 * Decides which members to ask for a *witness*: a HashKV result with which backups are later compared. HashKV over all rows blocks the
 * member that computes it. So it is used only on followers of a healthy cluster of three or more, once an hour, and only where no
 * compaction gives the hash for free.
 */
export function planWitness(input: WitnessPlanInput): WitnessPlan {
  const { members, compactRevision, lastCompactRevision, lastScanMs, nowMs, mode } = input;
  const answering = members.filter(({ status, failure, isLearner }) => {
    return status !== undefined && failure === undefined && !isLearner;
  });
  const free = answering.filter(({ status }) => keepsHashes(status!.version));
  if (compactRevision > 0 && free.length > 0) {
    if (compactRevision > lastCompactRevision) return { kind: 'free', members: free };
    return { kind: 'none', reason: 'etcd has not been compacted since the last hash was recorded' };
  }
  if (mode === 'free') {
    return {
      kind: 'none',
      reason: 'no hash from a compaction is available, and the settings do not allow a full scan',
    };
  }
  if (lastScanMs !== undefined && nowMs - lastScanMs < SCAN_EVERY_MS) {
    return { kind: 'none', reason: 'a follower already ran a full scan less than an hour ago' };
  }
  const follower = answering.find(({ status }) => !status!.isLeader && status!.errors.length === 0);
  if (members.length < MEMBERS_MIN || answering.length < members.length || follower === undefined) {
    return { kind: 'none', reason: 'a full scan needs a healthy cluster of at least three members' };
  }
  return { kind: 'scan', member: follower };
}

/** Versions are `3.5.16`, or `3.6.0-rc.1`. */
export function keepsHashes(version: string): boolean {
  const numbers = version.split(/[.-]/, 3).map(Number);
  for (const [index, wanted] of FREE_SINCE.entries()) {
    const found = numbers[index] ?? 0;
    if (found !== wanted) return found > wanted;
  }
  return true;
}
