import { encryptionDigest, readSummary, type ClusterSpec, type LastDone, type TaskResult } from '@etcd-ops/bus';

/**
 * The minimum time between two changes to the same set of encryption recipients that each trigger a full snapshot. If two uploaders have
 * different recipient files, the recipients alternate between two sets. Without this limit, almost every delta would then trigger a full
 * snapshot.
 */
const SAME_CHANGE_PAUSE_MS = 3_600_000;

interface Observed {
  specDigest?: string;
  /** The encryption recipients of the newest full snapshot, sorted and joined by spaces. */
  ofChain?: string | undefined;
  changedAtMs: number;
  /** The full snapshot that is outdated because the encryption recipients have changed. */
  outdated?: { changedAtMs: number; finishedAt: string };
  /** For each set of recipients, when a change to that set was last recorded. */
  countedAtMs: Map<string, number>;
}

/**
 * Detects a rotation of a cluster's encryption recipients. After a rotation, a new full snapshot is due. Otherwise a restore would need the
 * old private key for the full snapshot, and the new private key for the deltas. The scheduler cannot read recipient files, so it detects a
 * changed file from the recipients in the result of the next delta task.
 */
export class RecipientChanges {
  readonly #clusters = new Map<string, Observed>();

  noteSpec(spec: ClusterSpec, nowMs: number): void {
    const [observed, digest] = [this.#observed(spec.name), encryptionDigest(spec)];
    if (observed.specDigest !== undefined && observed.specDigest !== digest) observed.changedAtMs = nowMs;
    observed.specDigest = digest;
  }

  /** Processes one entry of the task history. Entries must come in order. Returns whether the entry shows a change of recipients. */
  noteResult(result: Pick<TaskResult, 'kind' | 'ok' | 'cluster' | 'summary' | 'finishedAt'>): boolean {
    const { kind, ok, cluster, summary, finishedAt } = result;
    if (!ok || (kind !== 'full' && kind !== 'delta')) return false;
    const observed = this.#observed(cluster);
    const recipients = readSummary(kind, summary).recipients?.toSorted().join(' ');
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
   * Returns whether the last full snapshot was encrypted to outdated recipients, so that a new one is due. Uploaders up to version 0.5
   * record no digest of the recipients. Their snapshots are treated as outdated only if this scheduler has seen the recipients change.
   */
  isOutdated(spec: ClusterSpec, { summary, finishedAt }: LastDone): boolean {
    const digest = readSummary('full', summary).encryptionDigest;
    if (digest !== undefined && digest !== encryptionDigest(spec)) return true;
    const observed = this.#observed(spec.name);
    if (Date.parse(finishedAt) >= observed.changedAtMs) return false;
    // Request only one full snapshot for each change of the recipients. If the uploader's clock is behind, the new snapshot may also seem
    // older than that change, and must not trigger another snapshot.
    if (observed.outdated?.changedAtMs !== observed.changedAtMs) {
      observed.outdated = { changedAtMs: observed.changedAtMs, finishedAt };
    }
    return observed.outdated.finishedAt === finishedAt;
  }

  #observed(cluster: string): Observed {
    const observed = this.#clusters.get(cluster) ?? { changedAtMs: 0, countedAtMs: new Map() };
    this.#clusters.set(cluster, observed);
    return observed;
  }
}
