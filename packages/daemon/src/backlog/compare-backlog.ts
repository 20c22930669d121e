import { isAlarming, positionKey, positions, readEvents, streamFacts, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import {
  lazily,
  openStore,
  openStoredDelta,
  readInventory,
  type DeltaEntry,
  type Identities,
  type ObjectStore,
  type OpenDeltaOptions,
  type RowBlock,
} from '@etcd-ops/core';

export interface BacklogComparison {
  /**
   * The cluster whose captured changes are compared with its backups. The backup store is opened only if some of these changes are not
   * recorded as uploaded.
   */
  cluster: ClusterSpec;
  /** Loads the keys for encrypted deltas. */
  identities?: (() => Promise<Identities | undefined>) | undefined;
  signal?: AbortSignal | undefined;
}

type Row = [key: Buffer, value: Buffer];

/**
 * Returns whether the stored deltas already contain every change in the backlog, byte for byte. Comparing revision numbers is not enough,
 * because a restored etcd reuses revision numbers for different changes.
 * @throws EtcdOpsError BUS_..., STORE_..., IDENTITY_MISSING, DELTA_DAMAGED, OBJECT_DAMAGED, CANCELLED.
 */
export async function isBacklogStored(bus: Bus, options: BacklogComparison): Promise<boolean> {
  const { signal } = options;
  const cluster = options.cluster.name;
  const uploaded = (await positions(bus).get(positionKey(cluster)))?.value ?? { timeline: 0, revision: 0 };
  const facts = await streamFacts(bus, cluster);
  await using closing = new AsyncDisposableStack();
  const readBackups = lazily(async () => {
    const store = closing.use(await openStore(options.cluster.store));
    const identities = await options.identities?.();
    return { store, identities, inventory: await readInventory(store, cluster, { signal }) };
  });
  let stored: { timeline: number; rows: AsyncGenerator<Row> } | undefined;
  let hasUnreadMessages = false;
  const events = readEvents(bus, cluster, {
    from: facts.firstSequence,
    to: facts.lastSequence,
    facts,
    onSkipped: (skipped) => void (hasUnreadMessages ||= isAlarming(skipped)),
    ...(signal && { signal }),
  });
  for await (const { timeline, rows } of events) {
    if (rows === undefined || timeline < uploaded.timeline) continue;
    const first = rows.firstRowAbove(timeline === uploaded.timeline ? uploaded.revision : 0);
    if (first === rows.rowCount) continue;
    if (stored?.timeline !== timeline) {
      const { store, identities, inventory } = await readBackups();
      const deltas = inventory.timelines.find((one) => one.timeline === timeline)?.deltas ?? [];
      stored = { timeline, rows: readStoredRows(store, deltas, rows.main(first), { identities, signal }) };
    }
    for (const [key, value] of rowsFrom(rows, first)) {
      const next = await stored.rows.next();
      if (next.done === true || !next.value[0].equals(key) || !next.value[1].equals(value)) return false;
    }
  }
  return !hasUnreadMessages;
}

/**
 * Yields the key changes in the uploaded deltas, from the given revision up to the first missing revision. The deltas are sorted by their
 * first revision, and may overlap.
 */
async function* readStoredRows(
  store: ObjectStore,
  deltas: readonly DeltaEntry[],
  revision: number,
  options: OpenDeltaOptions,
): AsyncGenerator<Row> {
  let fromRevision = revision;
  for (const delta of deltas) {
    if (delta.last < fromRevision) continue;
    if (delta.first > fromRevision) return;
    const reader = await openStoredDelta(store, delta, options);
    for await (const block of reader.rowBlocks({ fromRevision, signal: options.signal })) {
      yield* rowsFrom(block, block.firstRowAbove(fromRevision - 1));
    }
    fromRevision = delta.last + 1;
  }
}

function* rowsFrom(block: RowBlock, first: number): Generator<Row> {
  for (let row = first; row < block.rowCount; row++) yield [block.key(row), block.value(row)];
}
