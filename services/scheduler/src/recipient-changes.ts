import { encryptionDigest, type ClusterSpec, type LastDone, type TaskResult } from '@etcd-ops/bus';

/**
 * The same recipients count as a change only once in this time. Uploaders with different files of recipients would otherwise cause a full
 * after almost every delta.
 */
const SAME_CHANGE_PAUSE_MS = 3_600_000;

interface Observed {
  specDigest?: string;
  /** The recipients of the newest full snapshot, sorted and joined by spaces. */
  ofChain?: string | undefined;
  changedAtMs: number;
  /** The full that a change has outdated. */
  outdated?: { changedAtMs: number; finishedAt: string };
  /** When each set of recipients last counted as a change. */
  countedAtMs: Map<string, number>;
}

/**
 * Detects a rotation of a cluster's recipients, the public age keys to which backups are encrypted. A new full snapshot is then due,
 * because restoring the old full with new deltas would need both private keys. The scheduler cannot read a file of recipients, so it learns
 * of a change there from the result of the next delta task.
 */
export class RecipientChanges {
  readonly #clusters = new Map<string, Observed>();

  noteSpec(spec: ClusterSpec, nowMs: number): void {
    const [observed, digest] = [this.#of(spec.name), encryptionDigest(spec)];
    if (observed.specDigest !== undefined && observed.specDigest !== digest) observed.changedAtMs = nowMs;
    observed.specDigest = digest;
  }

  /** Takes the entries of the task history in order. Returns whether this one shows a change. */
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

  /** Whether a new full is due. Uploaders up to 0.5 record no digest, so only a change that was observed outdates their fulls. */
  isOutdated(spec: ClusterSpec, { summary, finishedAt }: LastDone): boolean {
    const digest = summary['encryptionDigest'];
    if (digest !== undefined && digest !== encryptionDigest(spec)) return true;
    const observed = this.#of(spec.name);
    if (Date.parse(finishedAt) >= observed.changedAtMs) return false;
    // A change causes only one full, even if the uploader's clock is behind and that full seems older than the change.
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
