import type { ErrorCode } from '../base/error-codes.ts';
import { isEtcdOpsError } from '../base/errors.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { chains, DeltaCoverage } from './planning/coverage.ts';
import { chooseDeltas } from './planning/choose-deltas.ts';
import { readDeltaEnd } from './delta-source.ts';
import type { DeltaEntry, FullEntry, Inventory, TimelineInventory } from './inventory.ts';
import { readInventory } from './read-inventory.ts';
import { without } from './planning/plan-restore.ts';

/** The position from which the watcher service resumes capturing when it has only the repository to go by. */
export interface RepositoryHead {
  timeline: number;
  /** The revision at the end of the newest contiguous chain. */
  revision: number;
  /**
   * The RevisionDigest of the rows of that revision. It is sealed if the backup is encrypted (see `digestFits`), and null if the full
   * snapshot has none of those rows.
   */
  digest: string | null;
  clusterId: bigint;
  /** The highest timeline that has begun, which is at least `timeline`. A diverged history starts the next one. */
  newestTimeline: number;
}

/** The errors that mean that the delta itself is damaged or missing. */
const UNUSABLE: readonly ErrorCode[] = ['DELTA_DAMAGED', 'OBJECT_DAMAGED', 'STORE_NOT_FOUND'];

interface HeadObject {
  timeline: TimelineInventory;
  revision: number;
  delta: DeltaEntry | undefined;
}

/**
 * Finds the end of the newest contiguous chain, and the digest that shows whether the cluster's history continues from there. The digest
 * comes from the last delta, with one range request and without a decryption key, or from the snapshot's manifest. The chain ends before a
 * delta with a damaged footer, so that the revisions of that delta are captured again. The chain also ends at a gap, because etcd may still
 * have the missing revisions.
 * @returns undefined when the repository has nothing to resume from.
 * @throws EtcdOpsError STORE_FAILED, CANCELLED.
 */
export async function repositoryHead(
  store: ObjectStore,
  cluster: string,
  options: { signal?: AbortSignal | undefined } = {},
): Promise<RepositoryHead | undefined> {
  const inventory = await readInventory(store, cluster, options);
  return await readInventoryHead(store, inventory, options);
}

/** Finds the head as `repositoryHead` does, in an inventory that was read already. */
export async function readInventoryHead(
  store: ObjectStore,
  inventory: Inventory,
  options: { signal?: AbortSignal | undefined } = {},
): Promise<RepositoryHead | undefined> {
  const newestTimeline = inventory.timelines.at(-1)?.timeline ?? 0;
  const unusable = new Set<string>();
  for (;;) {
    const head = newestHead(without(inventory, unusable));
    if (head === undefined) return undefined;
    const { timeline, revision, delta } = head;
    const place = { timeline: timeline.timeline, revision, newestTimeline };
    if (delta === undefined) {
      const { manifest } = fullWithDigest(timeline, revision);
      return { ...place, digest: manifest.lastRevisionDigest, clusterId: BigInt(`0x${manifest.clusterId}`) };
    }
    try {
      const end = await readDeltaEnd(store, delta, options.signal);
      if (end.lastRevision === delta.last && end.firstRevision === delta.first && end.timeline === delta.timeline) {
        return { ...place, digest: end.lastRevisionDigest, clusterId: end.clusterId };
      }
    } catch (error) {
      if (!isEtcdOpsError(error) || !UNUSABLE.includes(error.code)) throw error;
    }
    unusable.add(delta.key);
  }
}

/** Returns the head of the newest timeline that is not empty. Without a full snapshot, only the deltas show how far capturing got. */
function newestHead(inventory: Inventory): HeadObject | undefined {
  const timeline = inventory.timelines.findLast(({ fulls, deltas }) => fulls.length > 0 || deltas.length > 0);
  if (timeline === undefined) return undefined;
  if (timeline.fulls.length === 0) {
    const { from, to } = new DeltaCoverage(timeline.deltas).runs.at(-1)!;
    return { timeline, revision: to, delta: chooseDeltas(timeline.deltas, from - 1, to)!.at(-1) };
  }
  const chain = chains(timeline).reduce((best, found) => (found.to >= best.to ? found : best));
  const delta = chooseDeltas(timeline.deltas, chain.full.revision, chain.to)!.at(-1);
  if (delta !== undefined || fullWithDigest(timeline, chain.to).manifest.lastRevisionDigest !== null) {
    return { timeline, revision: chain.to, delta };
  }
  // A snapshot that was compacted at its last revision has no rows of that revision, but the delta that ends there has them.
  return { timeline, revision: chain.to, delta: timeline.deltas.findLast(({ last }) => last === chain.to) };
}

/** Returns a full snapshot at this revision, preferably one that contains the rows of the revision. */
function fullWithDigest(timeline: TimelineInventory, revision: number): FullEntry {
  const fulls = timeline.fulls.filter((full) => full.revision === revision);
  return fulls.findLast(({ manifest }) => manifest.lastRevisionDigest !== null) ?? fulls.at(-1)!;
}
