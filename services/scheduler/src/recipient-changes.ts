import { encryptionDigest, type ClusterSpec, type LastDone, type TaskResult } from '@etcd-ops/bus';

/**
 * A switch to the same set of recipients counts as a change only once in this time. Uploaders with different recipient files would
 * otherwise trigger a full snapshot after almost every delta.
 */
const SAME_CHANGE_PAUSE_MS = 3_600_000;

interface Observed {
  specDigest?: string;
  /** The recipients of the newest full snapshot, sorted and joined by spaces. */
  ofChain?: string | undefined;
  changedAtMs: number;
  /** The full snapshot that a change of recipients has made outdated. */
  outdated?: { changedAtMs: number; finishedAt: string };
  /** When each set of recipients last counted as a change. */
  countedAtMs: Map<string, number>;
}

/**
 * Detects a rotation of a cluster's recipients, the public age keys to which backups are encrypted. A new full snapshot is then due,
 * because restoring the old full snapshot with new deltas would need both private keys. The scheduler cannot read a recipient file, so it
 * detects a change of that file from the result of the next delta task.
 */
export class RecipientChanges {
  readonly #clusters = new Map<string, Observed>();

  noteSpec(spec: ClusterSpec, nowMs: number): void {
    const [observed, digest] = [this.#of(spec.name), encryptionDigest(spec)];
    if (observed.specDigest !== undefined && observed.specDigest !== digest) observed.changedAtMs = nowMs;
    observed.specDigest = digest;
  }

  /** Processes one entry of the task history. Entries must come in order. Returns whether the entry shows a change of recipients. */
  noteResult(result: Pick<TaskResult, 'kind' | 'ok' | 'cluster' | 'summary' | 'finishedAt'>): boolean {
    const { kind, ok, cluster, summary, finishedAt } = result;
    if (!ok || (kind !== 'full' && kind !== 'delta')) return false;
    const observed = this.#of(cluster);
    const listed = summary['recipients'];
    const recipients = Array.isArray(listed) ? listed.map(String).toSorted().join(' ') : undefined;
    if (kind === 'full' || observed.ofChain === undefined) observed.ofChain = recipients;
    if (recipients === undefined || recipients === observed.ofChain) return false;
    const atMs = Date.parse(finishedAt);
    const { countedAtMs } = observed;
    for (const [earlier, sinceMs] of countedAtMs) {
      if (atMs - sinceMs >= SAME_CHANGE_PAUSE_MS) countedAtMs.delete(earlier);
    }
    if (countedAtMs.has(recipients)) return false;
    countedAtMs.set(recipients, atMs);
    observed.changedAtMs = Math.max(observed.changedAtMs, atMs);
    return true;
  }

  /**
   * Returns whether a new full snapshot is due. Uploaders up to version 0.5 record no digest of the recipients, so their snapshots count as
   * outdated only after an observed change.
   */
  isOutdated(spec: ClusterSpec, { summary, finishedAt }: LastDone): boolean {
    const digest = summary['encryptionDigest'];
    if (digest !== undefined && digest !== encryptionDigest(spec)) return true;
    const observed = this.#of(spec.name);
    if (Date.parse(finishedAt) >= observed.changedAtMs) return false;
    // A change triggers only one full snapshot, even if the uploader's clock is behind and that snapshot seems older than the change.
    if (observed.outdated?.changedAtMs !== observed.changedAtMs) {
      observed.outdated = { changedAtMs: observed.changedAtMs, finishedAt };
    }
    return observed.outdated.finishedAt === finishedAt;
  }

  #of(cluster: string): Observed {
    const observed = this.#clusters.get(cluster) ?? { changedAtMs: 0, countedAtMs: new Map() };
    this.#clusters.set(cluster, observed);
    return observed;
  }
}
