import { readSummary, type TaskResult, type TaskSummary } from '@etcd-ops/bus';
import { chainIsTooLong, type ChainGrowth } from './decisions.ts';

/**
 * The prefix of the task id of an interim full snapshot. An interim snapshot is made only so that restores need to apply fewer deltas. In
 * the task history, only this prefix identifies such a snapshot, because a task's result does not include its request.
 */
export const INTERIM_TASK_NAME = 'interim';
/**
 * How many recent deltas are remembered. Deltas keep arriving while existing backups are being merged into a new full snapshot. When that
 * snapshot is finished, the remembered deltas are used to count the deltas that follow it.
 */
const RECENT_MAX = 32;

interface StoredDeltas {
  revision: number;
  objects: number;
  storedBytes: number;
  plainBytes: number;
}

/** The size of a cluster's newest chain: a full snapshot, called its base, and the deltas after it. */
export interface Growth {
  /** The id of the task that made the newest full snapshot, interim or not. */
  base: string;
  /** The number of deltas since the newest full snapshot (the base). */
  deltas: number;
  storedBytes: number;
  baseRevision: number;
  /** The revision of the newest delta, or of the newest full snapshot if no delta follows it. */
  revision: number;
  /** The uncompressed sizes of the newest chain. They determine how long a restore takes. */
  plain: ChainGrowth;
  /** The sizes in the store, counted from the newest regular full snapshot. An interim snapshot does not restart this count. */
  stored: ChainGrowth;
  /** True if the restorer service was asked to merge these backups into an interim full snapshot, but did not create one. */
  isMergeRefused: boolean;
  recent: StoredDeltas[];
}

export type DueBase =
  | { kind: 'full'; cause: 'delta-bytes'; isInterim: boolean }
  | { kind: 'merge'; cause: 'request'; isInterim: true };

/**
 * Returns the task that creates a new full snapshot, if too many deltas have accumulated since the previous snapshot.
 * - Once the uncompressed deltas are larger than the full snapshot, a restore takes twice as long, and an *interim* full snapshot is due.
 *   The restorer service builds it by merging the existing backups. It is taken from etcd instead if merging is impossible, or if the
 *   deltas have doubled again without a merge.
 * - Once the deltas also take more space in the store than the full snapshot, a regular full snapshot is due. A regular snapshot lets
 *   retention remove older backups.
 */
export function dueBase(
  { plain, stored, isMergeRefused }: Growth,
  { mayMerge, ...limits }: { deltaBytesMin: number; deltaRatio: number; mayMerge: boolean },
): DueBase | undefined {
  if (chainIsTooLong(stored, limits)) return { kind: 'full', cause: 'delta-bytes', isInterim: false };
  if (!chainIsTooLong(plain, limits)) return undefined;
  // The deltas have doubled again if half of them would already be too much.
  const isOverdue = chainIsTooLong({ ...plain, deltaBytes: plain.deltaBytes / 2 }, limits);
  if (mayMerge && !isMergeRefused && !isOverdue) return { kind: 'merge', cause: 'request', isInterim: true };
  return { kind: 'full', cause: 'delta-bytes', isInterim: true };
}

/** Tracks the number and size of each cluster's deltas since its newest full snapshot, from the history of finished tasks. */
export class ChainGrowths {
  readonly #growths = new Map<string, Growth>();

  /**
   * Processes one entry of the task history. Entries MUST come in order. A repeated entry for a full snapshot only restarts the count of
   * deltas.
   */
  note(result: TaskResult): void {
    const { kind, ok, cluster, taskId, summary } = result;
    const growth = this.#growths.get(cluster);
    if (kind === 'full' && ok) {
      const full = readSummary(kind, summary);
      this.#beginChain(result, full, full.interim === true);
    }
    if (growth === undefined) return;
    if (kind === 'delta' && ok) {
      const delta = readSummary(kind, summary);
      const deltas = { ...sizesOf(delta), objects: delta.objects ?? 0 };
      growth.stored.deltaBytes += deltas.storedBytes;
      addDeltas(growth, deltas);
    } else if (kind === 'merge' && taskId.startsWith(`${INTERIM_TASK_NAME}-`)) {
      // `base` is the full snapshot that the merge has created, if it has created one.
      const { base } = readSummary(kind, summary);
      if (base?.key === undefined) growth.isMergeRefused = true;
      // Ignore the merged snapshot if a newer full snapshot was uploaded in the meantime.
      else if (sizesOf(base).revision >= growth.baseRevision) this.#beginChain(result, base, true);
    }
  }

  /** Returns the size of a cluster's newest chain, or undefined if the task history has no full snapshot of the cluster. */
  of(cluster: string): Readonly<Growth> | undefined {
    return this.#growths.get(cluster);
  }

  clusters(): string[] {
    return [...this.#growths.keys()];
  }

  clear(): void {
    this.#growths.clear();
  }

  #beginChain({ cluster, taskId, kind }: TaskResult, full: Uploaded, isInterim: boolean): void {
    const before = this.#growths.get(cluster);
    const { revision, storedBytes, plainBytes } = sizesOf(full);
    const growth: Growth = {
      base: taskId,
      deltas: 0,
      storedBytes: 0,
      baseRevision: revision,
      revision,
      plain: { deltaBytes: 0, fullBytes: plainBytes },
      // An interim snapshot does not restart the count of stored bytes.
      stored: isInterim && before !== undefined ? before.stored : { deltaBytes: 0, fullBytes: storedBytes },
      isMergeRefused: false,
      recent: [],
    };
    // Deltas with higher revisions than the new snapshot count as following it only if the snapshot was merged from backups. A snapshot
    // from etcd may begin a new timeline, as after a restore. Those deltas would then belong to the old timeline.
    const laterDeltas = kind === 'merge' ? before?.recent.filter((deltas) => deltas.revision > revision) : [];
    for (const deltas of laterDeltas ?? []) addDeltas(growth, deltas);
    this.#growths.set(cluster, growth);
  }
}

function addDeltas(growth: Growth, deltas: StoredDeltas): void {
  growth.deltas += deltas.objects;
  growth.storedBytes += deltas.storedBytes;
  growth.plain.deltaBytes += deltas.plainBytes;
  growth.revision = Math.max(growth.revision, deltas.revision);
  if (growth.recent.push(deltas) > RECENT_MAX) growth.recent.shift();
}

type Uploaded = Pick<TaskSummary<'full' | 'delta'>, 'revision' | 'bytes' | 'plainBytes'>;

/** If a summary has no uncompressed size, the stored size takes its place. */
function sizesOf({ revision = 0, bytes = 0, plainBytes = bytes }: Uploaded): Omit<StoredDeltas, 'objects'> {
  return { revision, storedBytes: bytes, plainBytes };
}
