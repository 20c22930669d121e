import { clusterPrefix } from '../../repository/keys/object-key.ts';
import type { ObjectInfo, ObjectStore } from '../../storage/common/object-store.ts';
import type { DeltaEntry, FullEntry, Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { assertPrefix } from '../../storage/common/key-rules.ts';
import { parseForeignKey, type ForeignKey, type ForeignLayout } from './snapshot-name.ts';

const UNKNOWN_SHA256 = '0'.repeat(64);

/** A full snapshot or delta that another backup tool wrote. */
export interface ForeignObject extends ForeignKey, ObjectInfo {
  /** The number of the backup's timeline, starting at 1. It is derived from the object names. */
  timeline: number;
}

/** The folder of one cluster as the Go etcd-ops or gardener writes it. */
export interface ForeignRepository {
  layout: ForeignLayout;
  /** The snapshots, oldest first. */
  objects: ForeignObject[];
  /**
   * A list of the backups for planning restores, built from the object names alone. A name gives the revision of a full snapshot, but not
   * its compact revision. The snapshot is assumed to be compacted at its own revision, so no restore plan relies on older revisions in it.
   * The hashes, IDs and versions in the manifests are empty.
   */
  inventory: Inventory;
}

/**
 * Lists the backups that the Go etcd-ops or gardener wrote for a cluster, by their names alone.
 * @returns undefined if there are no such backups, or none in the requested `layout`.
 * @throws EtcdOpsError STORE_KEY_INVALID for an invalid folder name, STORE_FAILED, CANCELLED.
 */
export async function readForeignRepository(
  store: ObjectStore,
  folder: string,
  options: { layout?: ForeignLayout | undefined; signal?: AbortSignal | undefined } = {},
): Promise<ForeignRepository | undefined> {
  const { signal } = options;
  const prefix = `${folder}/`;
  assertPrefix(prefix);
  const found: (ForeignKey & ObjectInfo)[] = [];
  const others: string[] = [];
  for await (const object of store.list(prefix, signal === undefined ? {} : { signal })) {
    const parsed = parseForeignKey(object.key.slice(prefix.length));
    if (parsed === undefined) others.push(object.key);
    else found.push({ ...parsed, ...object });
  }
  const layout = options.layout ?? newestLayout(found);
  if (layout === undefined) return undefined;
  const inLayout = found.filter((object) => object.layout === layout);
  if (inLayout.length === 0) return undefined;
  others.push(...found.filter((object) => object.layout !== layout).map(({ key }) => key));
  const objects = withTimelines(inLayout);
  return { layout, objects, inventory: buildInventory(folder, objects, others) };
}

/** Returns whether the cluster's folder may contain backups of another tool. It is false if its listing had only files of etcd-ops. */
export function mayHaveForeign({ cluster, foreign }: Inventory): boolean {
  const prefix = clusterPrefix(cluster);
  // If the cluster's name is encoded in our keys, the other tool's folder is a different one, which has not been listed.
  return prefix !== `${cluster}/` || foreign.some((key) => parseForeignKey(key.slice(prefix.length)) !== undefined);
}

/** Returns which tool's directory layout the newest snapshot uses. */
function newestLayout(found: readonly ForeignKey[]): ForeignLayout | undefined {
  const newest = found.reduce<ForeignKey | undefined>(
    (best, one) => (best !== undefined && best.createdSeconds > one.createdSeconds ? best : one),
    undefined,
  );
  return newest?.layout;
}

/**
 * Assigns each backup to a timeline, which the other tools do not record. A full snapshot starts a new timeline if its revision is lower
 * than that of the preceding backups, because the cluster was then reset to an older state. Without timelines, the deltas of one timeline
 * would be applied to a snapshot of another.
 */
function withTimelines(found: readonly (ForeignKey & ObjectInfo)[]): ForeignObject[] {
  const ordered = found.toSorted(
    (left, right) =>
      left.createdSeconds - right.createdSeconds || left.last - right.last || (left.key < right.key ? -1 : 1),
  );
  let timeline = 1;
  let highestRevision = 0;
  return ordered.map((object) => {
    if (object.kind === 'full' && object.last < highestRevision) {
      timeline++;
      highestRevision = 0;
    }
    highestRevision = Math.max(highestRevision, object.last);
    return { ...object, timeline };
  });
}

function buildInventory(cluster: string, objects: readonly ForeignObject[], foreign: string[]): Inventory {
  const timelines = new Map<number, TimelineInventory>();
  for (const object of objects) {
    const timeline = timelines.get(object.timeline) ?? { timeline: object.timeline, fulls: [], deltas: [] };
    timelines.set(object.timeline, timeline);
    if (object.kind === 'full') timeline.fulls.push(toFullEntry(cluster, object));
    else timeline.deltas.push(toDeltaEntry(object));
  }
  for (const { fulls, deltas } of timelines.values()) {
    fulls.sort((left, right) => left.revision - right.revision || left.createdAtMs - right.createdAtMs);
    deltas.sort((left, right) => left.first - right.first || left.last - right.last);
  }
  return { cluster, timelines: [...timelines.values()], foreign, incomplete: [], damaged: [] };
}

function toDeltaEntry({ key, bytes, modifiedAtMs, timeline, first, last, createdSeconds }: ForeignObject): DeltaEntry {
  return { key, timeline, first, last, lastObservedMs: createdSeconds * 1000, bytes, modifiedAtMs };
}

function toFullEntry(cluster: string, object: ForeignObject): FullEntry {
  const { key, bytes, modifiedAtMs, timeline, last, createdSeconds, codec } = object;
  const createdAtMs = createdSeconds * 1000;
  const at = new Date(createdAtMs).toISOString();
  // Treat revision 0 as 1, because an empty etcd has revision 1. The other tools put 0 in the name of a snapshot that they took before
  // etcd's first response.
  const revision = Math.max(last, 1);
  return {
    key,
    timeline,
    revision,
    createdAtMs,
    bytes,
    modifiedAtMs,
    manifest: {
      version: 1,
      kind: 'full',
      cluster,
      timeline,
      revision,
      compactRevision: revision,
      lastRevisionDigest: null,
      lastRevisionRows: 0,
      clusterId: '0',
      memberId: '0',
      etcdVersion: 'unknown',
      createdAt: at,
      finishedAt: at,
      // A manifest cannot name lzw.
      codec: codec === 'lzw' ? 'none' : codec,
      plainBytes: bytes,
      plainSha256: UNKNOWN_SHA256,
      storedBytes: bytes,
      storedSha256: UNKNOWN_SHA256,
      cause: 'foreign',
    },
  };
}
