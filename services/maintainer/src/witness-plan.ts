import type { MemberView } from '@etcd-ops/actions/defrag';

/** The members that may be asked now for a hash of their data (HashKV). */
export type WitnessPlan =
  /** Members have cached a hash during a compaction. A cached hash costs nothing to request, so all of these members are asked. */
  | { kind: 'free'; members: MemberView[] }
  /** One follower computes a hash by reading all its data, and answers no other request meanwhile. */
  | { kind: 'scan'; member: MemberView }
  | { kind: 'none'; reason: string };

export interface WitnessPlanInput {
  members: readonly MemberView[];
  compactRevision: number;
  /** The compact revision of the newest witness, or -1 if there is none. */
  lastCompactRevision: number;
  /** When a member last computed a hash by reading all its data, or undefined if that never happened. */
  lastScanMs: number | undefined;
  nowMs: number;
  /**
   * Which hashes may be requested. `free` allows only the hashes that etcd caches during compactions. `follower` also lets a follower
   * compute a hash by reading all its data.
   */
  mode: 'free' | 'follower';
}

/** The first etcd version whose members cache the hash that they compute during a compaction. */
const CACHES_HASHES_SINCE = [3, 5, 5] as const;
const SCAN_EVERY_MS = 3_600_000;
/**
 * The smallest cluster in which a member may be asked to hash all its data. That member is blocked meanwhile, which in a smaller cluster
 * could block the quorum or the clients.
 */
const MEMBERS_MIN = 3;

/**
 * Decides which members to ask for a witness. Without a cached hash, a member must scan all its data, and is blocked meanwhile. This full
 * scan is therefore used only if no hash from a compaction is available. It runs at most once an hour, on a follower of a healthy cluster
 * with at least three members.
 */
export function planWitness(input: WitnessPlanInput): WitnessPlan {
  const { members, compactRevision, lastCompactRevision, lastScanMs, nowMs, mode } = input;
  const answering = members.filter(({ status, failure, isLearner }) => {
    return status !== undefined && failure === undefined && !isLearner;
  });
  const withCachedHash = answering.filter(({ status }) => keepsHashes(status!.version));
  if (compactRevision > 0 && withCachedHash.length > 0) {
    if (compactRevision > lastCompactRevision) return { kind: 'free', members: withCachedHash };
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

/** Returns whether an etcd version caches the hash of a compaction. `version` has a form such as `3.5.16` or `3.6.0-rc.1`. */
export function keepsHashes(version: string): boolean {
  const numbers = version.split(/[.-]/, 3).map(Number);
  for (const [index, wanted] of CACHES_HASHES_SINCE.entries()) {
    const found = numbers[index] ?? 0;
    if (found !== wanted) return found > wanted;
  }
  return true;
}
