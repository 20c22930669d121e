import {
  findDiverged,
  isEtcdOpsError,
  planRestore,
  readDeltaEnd,
  unusableObjects,
  without,
  type DamagedEntry,
  type DeltaEntry,
  type Identities,
  type Inventory,
  type ObjectStore,
  type RestorePlan,
} from '@etcd-ops/core';

/** How many of the newest deltas are checked. Each check costs one small read. `verify` checks all deltas. */
const DELTAS_MAX = 32;

/** The largest database that is downloaded to settle a suspicion of diverged histories. A restore has no such limit. */
const COMPARED_FULL_BYTES_MAX = 64 * 1024 * 1024;

type DeltaEnd = Awaited<ReturnType<typeof readDeltaEnd>>;
type Reading = { identities?: Identities | undefined; signal?: AbortSignal | undefined };

/** Two writers uploaded different changes from `revision` on. */
export interface Diverged {
  revision: number;
  /** When the history that was not written last ends. */
  otherEndMs: number;
  /** Whether a later full snapshot shows which history etcd continued, so that the newest state can be restored without a choice. */
  isSettled: boolean;
}

/** The full snapshot and the deltas that a restore of the newest state would read. */
export interface NewestChain {
  timeline: number;
  revision: number;
  /** The digest of the changes at `revision`, or null if it is unknown. */
  digest: string | null;
  /** Whether no object in the chain is damaged, has failed verification, or contradicts another object. */
  isSound: boolean;
  /** Set if the backups near the newest state contain several histories. */
  diverged?: Diverged;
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
  reading: Reading = {},
): Promise<NewestChain | undefined> {
  if (inventory.timelines.every(({ fulls }) => fulls.length === 0)) return undefined;
  const { plan, diverged } = await planNewest(store, inventory, reading);
  const { full, deltas, timeline, revision } = plan;
  const endReads = await Promise.all(deltas.slice(-DELTAS_MAX).map((delta) => readEnd(store, delta, reading.signal)));
  const ends = endReads.flatMap(({ end }) => end ?? []);
  const damaged = endReads.flatMap(({ damage }) => damage ?? []);
  const unusable = unusableObjects(inventory);
  const isIntact = damaged.length === 0 && ![full, ...deltas].some(({ key }) => unusable.has(key));
  const isSound = isIntact && diverged?.isSettled !== false;
  // The digest of the newest revision is in the last delta, or in the manifest if there is no delta.
  const digest = (deltas.length === 0 ? full.manifest : endReads.at(-1)!.end)?.lastRevisionDigest ?? null;
  const recipients = [full.manifest.encryption, ...ends].flatMap((one) =>
    one?.recipients.length ? [one.recipients] : [],
  );
  return { timeline, revision, digest, isSound, damaged, recipients, ...(diverged && { diverged }) };
}

/** Plans the restore of the newest state. Of diverged histories, it takes the one that etcd continued, if that is known. */
async function planNewest(
  store: ObjectStore,
  inventory: Inventory,
  reading: Reading,
): Promise<{ plan: RestorePlan; diverged?: Diverged }> {
  const planIn = (backups: Inventory): RestorePlan => planRestore(backups, { kind: 'latest' }, { allowOlder: true });
  const plan = planIn(inventory);
  const found = await findDiverged(store, inventory, plan, { ...reading, fullBytesMax: COMPARED_FULL_BYTES_MAX });
  if (found === undefined) return { plan };
  const open = found.stillOpen();
  const isSettled = open.length === 1;
  const newest = open[0]!;
  const other = open[1] ?? found.histories.find((one) => one !== newest)!;
  const diverged = { revision: newest.differsAt.get(other)!, otherEndMs: other.lastTimeMs, isSettled };
  return { plan: isSettled ? planIn(without(inventory, found.keysOutside(newest))) : plan, diverged };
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
