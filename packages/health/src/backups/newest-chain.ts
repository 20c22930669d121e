import {
  isEtcdOpsError,
  planRestore,
  readDeltaEnd,
  requireOneHistory,
  unusableObjects,
  type DamagedEntry,
  type DeltaEntry,
  type Identities,
  type Inventory,
  type ObjectStore,
} from '@etcd-ops/core';

/** How many of the newest deltas are checked. Each check costs one small read. `verify` checks all deltas. */
const DELTAS_MAX = 32;

type DeltaEnd = Awaited<ReturnType<typeof readDeltaEnd>>;

/** The full snapshot and the deltas that a restore of the newest state would read. */
export interface NewestChain {
  timeline: number;
  revision: number;
  /** The digest of the changes at `revision`, or null if it is unknown. */
  digest: string | null;
  /** Whether no object in the chain is damaged, has failed verification, or contradicts another object. */
  isSound: boolean;
  /** The deltas whose footers contradict their names or cannot be read. */
  damaged: DamagedEntry[];
  /** The fingerprints of the recipients of each encrypted object that was read, the oldest first. */
  recipients: (readonly string[])[];
}

/**
 * Checks cheaply that the newest state can be restored. It plans the restore, and reads only the metadata at the end of the newest delta
 * files. Returns undefined without a full snapshot.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function readNewestChain(
  store: ObjectStore,
  inventory: Inventory,
  reading: { identities?: Identities | undefined; signal?: AbortSignal | undefined } = {},
): Promise<NewestChain | undefined> {
  if (inventory.timelines.every(({ fulls }) => fulls.length === 0)) return undefined;
  const plan = planRestore(inventory, { kind: 'latest' }, { allowOlder: true });
  const { full, deltas, timeline, revision } = plan;
  const endReads = await Promise.all(deltas.slice(-DELTAS_MAX).map((delta) => readEnd(store, delta, reading.signal)));
  const ends = endReads.flatMap(({ end }) => end ?? []);
  const damaged = endReads.flatMap(({ damage }) => damage ?? []);
  const unusable = unusableObjects(inventory);
  let isSound = damaged.length === 0 && ![full, ...deltas].some(({ key }) => unusable.has(key));
  try {
    await requireOneHistory(store, inventory, plan, reading);
  } catch (error) {
    if (!isEtcdOpsError(error, 'PROOF_FAILED')) throw error;
    isSound = false;
  }
  // The digest of the newest revision is in the last delta, or in the manifest if there is no delta.
  const digest = (deltas.length === 0 ? full.manifest : endReads.at(-1)!.end)?.lastRevisionDigest ?? null;
  const recipients = [full.manifest.encryption, ...ends].flatMap((one) =>
    one?.recipients.length ? [one.recipients] : [],
  );
  return { timeline, revision, digest, isSound, damaged, recipients };
}

async function readEnd(
  store: ObjectStore,
  delta: DeltaEntry,
  signal: AbortSignal | undefined,
): Promise<{ end?: DeltaEnd; damage?: DamagedEntry }> {
  const { key, timeline, first, last } = delta;
  try {
    const end = await readDeltaEnd(store, delta, signal);
    if (end.timeline === timeline && end.firstRevision === first && end.lastRevision === last) return { end };
    const reason = `it contains revisions ${end.firstRevision} to ${end.lastRevision} of timeline ${end.timeline}, which does not match its name`;
    return { damage: { key, reason } };
  } catch (error) {
    // A missing delta is not damage: it was merged, or deleted by retention, after the store was listed.
    if (isEtcdOpsError(error, 'STORE_NOT_FOUND')) return {};
    if (!isEtcdOpsError(error, 'DELTA_DAMAGED') && !isEtcdOpsError(error, 'OBJECT_DAMAGED')) throw error;
    return { damage: { key, reason: error.message } };
  }
}
