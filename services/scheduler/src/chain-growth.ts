import type { TaskResult } from '@etcd-ops/bus';
import { chainIsTooLong, type ChainGrowth } from './decisions.ts';
import { numberOf, recordOf } from './result-facts.ts';

/** The prefix of the id of a task for an interim full. Results do not include their task, so only the id marks them as interim. */
export const INTERIM_TASK_NAME = 'interim';
/** How many recent deltas are kept. Deltas that are stored while a merge builds a new base belong to the chain of that base. */
const RECENT_MAX = 32;

interface StoredDeltas {
  revision: number;
  objects: number;
  storedBytes: number;
  plainBytes: number;
}

/** The size of a cluster's newest chain: a full snapshot, called its base, and the deltas after it. */
export interface Growth {
  /** Id of the task of the newest full, interim or not. */
  base: string;
  /** The number of deltas since that full. */
  deltas: number;
  storedBytes: number;
  baseRevision: number;
  /** Revision of the newest delta, or of the full when there is none. */
  revision: number;
  /** The sizes before compression since that full. They determine how long a restore takes. */
  plain: ChainGrowth;
  /** The stored sizes since the newest full that is not interim. */
  stored: ChainGrowth;
  /** A restorer was asked for an interim full of this chain, and made none. */
  isMergeRefused: boolean;
  recent: StoredDeltas[];
}

export type DueBase =
  | { kind: 'full'; cause: 'delta-bytes'; isInterim: boolean }
  | { kind: 'merge'; cause: 'request'; isInterim: true };

/**
 * Returns the task that gives a long chain a new base, if one is due.
 * - Once the uncompressed deltas outweigh the full, a restore takes twice as long, and an interim full is due. A restorer merges it from
 *   the backups. It is taken from etcd only if that is impossible, or has not happened before the deltas double again.
 * - Once the deltas outweigh the full in stored bytes too, an ordinary full is due, which lets retention remove older ones.
 */
export function dueBase(
  { plain, stored, isMergeRefused }: Growth,
  { mayMerge, ...limits }: { deltaBytesMin: number; deltaRatio: number; mayMerge: boolean },
): DueBase | undefined {
  if (chainIsTooLong(stored, limits)) return { kind: 'full', cause: 'delta-bytes', isInterim: false };
  if (!chainIsTooLong(plain, limits)) return undefined;
  const isOverdue = chainIsTooLong({ ...plain, deltaBytes: plain.deltaBytes / 2 }, limits);
  if (mayMerge && !isMergeRefused && !isOverdue) return { kind: 'merge', cause: 'request', isInterim: true };
  return { kind: 'full', cause: 'delta-bytes', isInterim: true };
}

/** Growth of each cluster's chain since its newest full, counted from the history of finished tasks. */
export class ChainGrowths {
  readonly #growths = new Map<string, Growth>();

  /** Takes one entry of the task history. Entries MUST come in order; a repeated full only restarts the count. */
  note(result: TaskResult): void {
    const { kind, ok, cluster, taskId, summary } = result;
    const growth = this.#growths.get(cluster);
    if (kind === 'full' && ok) this.#begin(result, summary, summary['interim'] === true);
    if (growth === undefined) return;
    if (kind === 'delta' && ok) {
      const deltas = { revision: revisionIn(summary), objects: numberOf(summary['objects']) ?? 0, ...sizesIn(summary) };
      growth.stored.deltaBytes += deltas.storedBytes;
      addDeltas(growth, deltas);
    } else if (kind === 'merge' && taskId.startsWith(`${INTERIM_TASK_NAME}-`)) {
      const base = recordOf(summary['base']);
      if (base['key'] === undefined) growth.isMergeRefused = true;
      // The merged base is ignored if a newer full was stored meanwhile.
      else if (revisionIn(base) >= growth.baseRevision) this.#begin(result, base, true);
    }
  }

  /** Returns undefined for a cluster without a full in the task history. */
  of(cluster: string): Readonly<Growth> | undefined {
    return this.#growths.get(cluster);
  }

  clusters(): string[] {
    return [...this.#growths.keys()];
  }

  clear(): void {
    this.#growths.clear();
  }

  #begin({ cluster, taskId, kind }: TaskResult, full: Record<string, unknown>, isInterim: boolean): void {
    const before = this.#growths.get(cluster);
    const revision = revisionIn(full);
    const { storedBytes, plainBytes } = sizesIn(full);
    const growth: Growth = {
      base: taskId,
      deltas: 0,
      storedBytes: 0,
      baseRevision: revision,
      revision,
      plain: { deltaBytes: 0, fullBytes: plainBytes },
      stored: isInterim && before !== undefined ? before.stored : { deltaBytes: 0, fullBytes: storedBytes },
      isMergeRefused: false,
      recent: [],
    };
    // A full from etcd inherits no deltas, because it may begin a timeline. Higher revisions then belong to the old one.
    const later = kind === 'merge' ? before?.recent.filter((deltas) => deltas.revision > revision) : [];
    for (const deltas of later ?? []) addDeltas(growth, deltas);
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

function revisionIn(summary: Record<string, unknown>): number {
  return numberOf(summary['revision']) ?? 0;
}

/** Uploaders of 0.2 do not report the plain bytes of deltas. */
function sizesIn(summary: Record<string, unknown>): { storedBytes: number; plainBytes: number } {
  const storedBytes = numberOf(summary['storedBytes'] ?? summary['bytes']) ?? 0;
  return { storedBytes, plainBytes: numberOf(summary['plainBytes']) ?? storedBytes };
}
