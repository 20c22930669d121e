import type { MemberStatus } from '@etcd-ops/etcd-client';
import { QUOTA_SHARE_HIGH } from './assess-cluster.ts';

/**
 * How long a member's quota is cached if the quota is unknown or almost used up. The entry must expire, because etcd-ops may not notice
 * that a follower has restarted with a new quota.
 */
const AGE_MS_MAX = { unknown: 300_000, almostFull: 30_000 };

interface Entry {
  memberId: bigint;
  raftTerm: bigint;
  atMs: number;
  quotaBytes: number | undefined;
}

/**
 * Caches each member's `--quota-backend-bytes`, because reading that setting requires downloading all of the member's metrics. A cached
 * quota is dropped when the raft term changes, because the member may have restarted with a different quota.
 */
export class QuotaCache {
  readonly #entries = new Map<string, Entry>();

  async read(
    endpoint: string,
    { memberId, raftTerm, dbBytes }: Pick<MemberStatus, 'memberId' | 'raftTerm' | 'dbBytes'>,
    ask: () => Promise<number | undefined>,
    nowMs = performance.now(),
  ): Promise<number | undefined> {
    const key = `${endpoint} ${memberId}`;
    const known = this.#entries.get(key);
    if (known?.raftTerm === raftTerm && nowMs - known.atMs < ageMsMaxOf(known, dbBytes)) return known.quotaBytes;
    const quotaBytes = await ask();
    this.#entries.set(key, { memberId, raftTerm, atMs: nowMs, quotaBytes });
    return quotaBytes;
  }

  /** Drops the cached quota of a member that does not respond, because it may restart with different flags. */
  forget(memberId: bigint): void {
    for (const [key, entry] of this.#entries) {
      if (entry.memberId === memberId) this.#entries.delete(key);
    }
  }
}

function ageMsMaxOf({ quotaBytes }: Entry, dbBytes: number): number {
  if (quotaBytes === undefined) return AGE_MS_MAX.unknown;
  return dbBytes / quotaBytes >= QUOTA_SHARE_HIGH ? AGE_MS_MAX.almostFull : Infinity;
}
