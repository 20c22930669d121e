import type { Revision } from '../formats/rows/revision.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import type { DeltaEntry } from './inventory.ts';
import { listCluster } from './read-inventory.ts';
import type { ListedWriter } from './writers/read-writers.ts';

/**
 * What the object names show about a cluster's newest timeline. The revisions are upper bounds, because the objects are not read and may be
 * unusable.
 */
export interface RepositoryNames {
  /** The highest timeline number in any object name, or 0 if there is none. */
  newestTimeline: number;
  /** The highest revision of a full snapshot that has a manifest, or 0 if there is none. */
  fullsTo: Revision;
  /** The highest revision in the names of the deltas, or 0 if there is none. */
  deltasTo: Revision;
  /** The deltas, sorted by their first revision. */
  deltas: readonly Pick<DeltaEntry, 'first' | 'last' | 'bytes'>[];
  /** The writer records, if there are any. */
  writers?: readonly ListedWriter[];
}

/**
 * Finds the highest revisions in the newest timeline from one listing, without reading any object. That is enough for a caller that knows
 * its last captured revision, and only checks that the repository has nothing newer.
 * @throws EtcdOpsError STORE_FAILED and CANCELLED.
 */
export async function readRepositoryNames(
  store: ObjectStore,
  cluster: string,
  options: { signal?: AbortSignal | undefined } = {},
): Promise<RepositoryNames> {
  const { fulls, manifests, deltas, timelineRecords, writers } = await listCluster(store, cluster, options.signal);
  const newestTimeline = Math.max(
    0,
    ...timelineRecords.keys(),
    highest([...fulls.values(), ...deltas], ({ timeline }) => timeline),
  );
  const isNewest = ({ timeline }: { timeline: number }): boolean => timeline === newestTimeline;
  const newestFulls = [...fulls.values()].filter((full) => isNewest(full) && manifests.has(full.key));
  const newestDeltas = deltas.filter(isNewest);
  return {
    newestTimeline,
    fullsTo: highest(newestFulls, ({ revision }) => revision),
    deltasTo: highest(newestDeltas, ({ last }) => last),
    deltas: newestDeltas.toSorted((left, right) => left.first - right.first || left.last - right.last),
    ...(writers.length === 0 ? {} : { writers }),
  };
}

function highest<T>(found: readonly T[], of: (one: T) => number): number {
  return found.reduce((most, one) => Math.max(most, of(one)), 0);
}
