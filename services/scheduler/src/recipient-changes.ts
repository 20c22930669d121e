import { encryptionDigest, readSummary, type ClusterSpec, type LastDone, type TaskResult } from '@etcd-ops/bus';

/**
 * The minimum time between two changes to the same set of encryption recipients that each trigger a full snapshot. If two uploaders have
 * different recipient files, the recipients alternate between two sets. Without this limit, almost every delta would then trigger a full
 * snapshot.
 */
const SAME_CHANGE_PAUSE_MS = 3_600_000;

interface ClusterRecipients {
  specDigest?: string;
  /** The encryption recipients of the newest full snapshot, sorted and joined by spaces. */
  ofChain?: string | undefined;
  /** When the recipients last changed, or 0 if no change was seen. */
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
  readonly #clusters = new Map<string, ClusterRecipients>();

  noteSpec(spec: ClusterSpec, nowMs: number): void {
    const [state, digest] = [this.#stateOf(spec.name), encryptionDigest(spec)];
    if (state.specDigest !== undefined && state.specDigest !== digest) state.changedAtMs = nowMs;
    state.specDigest = digest;
  }

  /** Processes one entry of the task history. Entries must come in order. Returns whether the entry shows a change of recipients. */
  noteResult(result: Pick<TaskResult, 'kind' | 'ok' | 'cluster' | 'summary' | 'finishedAt'>): boolean {
    const { kind, ok, cluster, summary, finishedAt } = result;
    if (!ok || (kind !== 'full' && kind !== 'delta')) return false;
    const state = this.#stateOf(cluster);
    const recipients = readSummary(kind, summary).recipients?.toSorted().join(' ');
    // A full snapshot sets the chain's recipients. A delta does so only if they are not known yet.
    if (kind === 'full' || state.ofChain === undefined) state.ofChain = recipients;
    if (recipients === undefined || recipients === state.ofChain) return false;
    const atMs = Date.parse(finishedAt);
    const { countedAtMs } = state;
    for (const [earlierRecipients, sinceMs] of countedAtMs) {
      if (atMs - sinceMs >= SAME_CHANGE_PAUSE_MS) countedAtMs.delete(earlierRecipients);
    }
    if (countedAtMs.has(recipients)) return false;
    countedAtMs.set(recipients, atMs);
    state.changedAtMs = Math.max(state.changedAtMs, atMs);
    return true;
  }

  /**
   * Returns whether the last full snapshot was encrypted to outdated recipients, so that a new one is due. A snapshot without
   * a digest of its recipients is treated as outdated only if this scheduler has seen the recipients change.
   */
  isOutdated(spec: ClusterSpec, { summary, finishedAt }: LastDone): boolean {
    const digest = readSummary('full', summary).encryptionDigest;
    if (digest !== undefined && digest !== encryptionDigest(spec)) return true;
    const state = this.#stateOf(spec.name);
    if (Date.parse(finishedAt) >= state.changedAtMs) return false;
    // Request only one full snapshot for each change of the recipients. If the uploader's clock is behind, the new snapshot may also seem
    // older than that change, and must not trigger another snapshot.
    if (state.outdated?.changedAtMs !== state.changedAtMs) {
      state.outdated = { changedAtMs: state.changedAtMs, finishedAt };
    }
    return state.outdated.finishedAt === finishedAt;
  }

  #stateOf(cluster: string): ClusterRecipients {
    const state = this.#clusters.get(cluster) ?? { changedAtMs: 0, countedAtMs: new Map() };
    this.#clusters.set(cluster, state);
    return state;
  }
}
