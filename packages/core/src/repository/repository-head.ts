import type { ErrorCode } from '../base/error-codes.ts';
import { isEtcdOpsError } from '../base/errors.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { chains, DeltaCoverage } from './planning/coverage.ts';
import { chooseDeltas } from './planning/choose-deltas.ts';
import { readDeltaEnd } from './delta-source.ts';
import type { DeltaEntry, FullEntry, Inventory, TimelineInventory } from './inventory.ts';
import { readInventory } from './read-inventory.ts';
import { without } from './planning/plan-restore.ts';

/** The position at which the watcher service resumes capturing changes, if the repository is its only source of information. */
export interface RepositoryHead {
  timeline: number;
  /** The last revision that the newest chain reaches without a gap. */
  revision: number;
  /**
   * The digest of the rows in `revision`. If the backup is encrypted, the digest is sealed (see `digestFits`). It is null if the backups
   * end with a full snapshot in which those rows were compacted away.
   */
  digest: string | null;
  clusterId: bigint;
  /**
   * The highest number of any timeline in the repository, which is at least `timeline`. If etcd's history diverges from the backups, the
   * new timeline gets the next number.
   */
  newestTimeline: number;
}

/** The errors that mean that the delta itself is damaged or missing. */
const UNUSABLE_CODES: readonly ErrorCode[] = ['DELTA_DAMAGED', 'OBJECT_DAMAGED', 'STORE_NOT_FOUND'];

/** `delta` is the delta that has the digest of `revision`. It is undefined if a full snapshot has it. */
interface HeadObject {
  timeline: TimelineInventory;
  revision: number;
  delta: DeltaEntry | undefined;
}

/**
 * Finds the revision at which the newest contiguous backups end, and the digest of that revision. The digest shows whether etcd's history
 * continues the backups. It comes from the snapshot's manifest or from the final delta, which takes one range request and no decryption
 * key.
 *
 * The search stops before a delta with a damaged footer, so that its revisions are captured again. It also stops at a gap, because etcd may
 * still have the missing revisions.
 * @returns undefined when the repository has nothing to resume from.
 */
export async function repositoryHead(
  store: ObjectStore,
  cluster: string,
  options: { signal?: AbortSignal | undefined } = {},
): Promise<RepositoryHead | undefined> {
  const inventory = await readInventory(store, cluster, options);
  return await readInventoryHead(store, inventory, options);
}

/** Works like `repositoryHead`, but uses an existing inventory instead of listing the store. */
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
    const position = { timeline: timeline.timeline, revision, newestTimeline };
    if (delta === undefined) {
      const { manifest } = fullWithDigest(timeline, revision);
      return { ...position, digest: manifest.lastRevisionDigest, clusterId: BigInt(`0x${manifest.clusterId}`) };
    }
    try {
      const end = await readDeltaEnd(store, delta, options.signal);
      if (end.lastRevision === delta.last && end.firstRevision === delta.first && end.timeline === delta.timeline) {
        return { ...position, digest: end.lastRevisionDigest, clusterId: end.clusterId };
      }
    } catch (error) {
      if (!isEtcdOpsError(error) || !UNUSABLE_CODES.includes(error.code)) throw error;
    }
    // The delta is unreadable, or does not match its name. Search again without it.
    unusable.add(delta.key);
  }
}

/** Returns where the backups end in the newest non-empty timeline. If that timeline has no full snapshot, its deltas determine the end. */
function newestHead(inventory: Inventory): HeadObject | undefined {
  const timeline = inventory.timelines.findLast(({ fulls, deltas }) => fulls.length > 0 || deltas.length > 0);
  if (timeline === undefined) return undefined;
  if (timeline.fulls.length === 0) {
    const { from, to } = new DeltaCoverage(timeline.deltas).runs.at(-1)!;
    return { timeline, revision: to, delta: chooseDeltas(timeline.deltas, from - 1, to)!.at(-1) };
  }
  // The chain that reaches furthest, and the newest of those that tie.
  const chain = chains(timeline).reduce((best, found) => (found.to >= best.to ? found : best));
  const delta = chooseDeltas(timeline.deltas, chain.full.revision, chain.to)!.at(-1);
  if (delta !== undefined || fullWithDigest(timeline, chain.to).manifest.lastRevisionDigest !== null) {
    return { timeline, revision: chain.to, delta };
  }
  // If etcd was compacted at the snapshot's own revision, the snapshot lacks the changes of that revision. The delta that ends at that
  // revision has them.
  return { timeline, revision: chain.to, delta: timeline.deltas.findLast(({ last }) => last === chain.to) };
}

/** Returns a full snapshot at this revision, preferably one in which the changes of that revision have not been compacted away. */
function fullWithDigest(timeline: TimelineInventory, revision: number): FullEntry {
  const fulls = timeline.fulls.filter((full) => full.revision === revision);
  return fulls.findLast(({ manifest }) => manifest.lastRevisionDigest !== null) ?? fulls.at(-1)!;
}
