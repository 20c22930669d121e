import { lastEvent, positionKey, positions, readEvents, streamFacts, type Bus } from '@etcd-ops/bus';
import {
  digestFits,
  readDeltaEnd,
  readInventory,
  restorableRanges,
  RevisionDigest,
  type ObjectStore,
} from '@etcd-ops/core';

/**
 * How the changes that wait in a private NATS relate to the backups, to which another host may have written since:
 *
 * - `stored`: the backups have these revisions.
 * - `contradicts`: the backups have other changes at one of them.
 * - `fills`: they belong into a gap, or to the end of an earlier timeline.
 * - `extends`: they follow the newest state.
 * - `unknown`: the state before them is not restorable, or they cannot be compared.
 */
export type BacklogVerdict = 'stored' | 'contradicts' | 'fills' | 'extends' | 'unknown';

interface Backlog {
  bus: Bus;
  store: ObjectStore;
  cluster: string;
  signal: AbortSignal;
}

/** It needs neither etcd nor a key. @throws EtcdOpsError BUS_..., STORE_..., CANCELLED. */
export async function judgeBacklog(backlog: Backlog): Promise<BacklogVerdict> {
  const { bus, store, cluster, signal } = backlog;
  const [position, end] = [(await positions(bus).get(positionKey(cluster)))?.value, await lastEvent(bus, cluster)];
  if (position === undefined || end?.timeline !== position.timeline) return 'unknown';
  const { timeline, revision } = position;
  const inventory = await readInventory(store, cluster, { signal });
  const ranges = restorableRanges(inventory);
  const base = ranges.find((range) => range.timeline === timeline && range.from <= revision && revision <= range.to);
  if (base === undefined) return 'unknown';
  if (base.to >= end.last) return 'stored';
  const { deltas } = inventory.timelines.find((one) => one.timeline === timeline)!;
  const overlapping = deltas.filter(({ first, last }) => last > revision && first <= end.last);
  if (overlapping.length > 0) {
    const delta = overlapping.findLast(({ last }) => last <= end.last);
    const digest = delta && (await digestInStream(backlog, delta.last));
    if (delta === undefined || digest === undefined) return 'unknown';
    if (!digestFits((await readDeltaEnd(store, delta, signal)).lastRevisionDigest, digest)) return 'contradicts';
  }
  const newest = ranges.at(-1)!;
  return newest.timeline > timeline || newest.to >= end.last ? 'fills' : 'extends';
}

async function digestInStream({ bus, cluster, signal }: Backlog, revision: number): Promise<string | undefined> {
  const facts = await streamFacts(bus, cluster);
  const range = { from: facts.firstSequence, to: facts.lastSequence, facts, signal };
  for await (const event of readEvents(bus, cluster, range)) {
    if (event.kind !== 'rows' || event.rows === undefined || event.last < revision) continue;
    const [rows, digest] = [event.rows, new RevisionDigest()];
    for (let row = rows.firstRowAbove(revision - 1); row < rows.firstRowAbove(revision); row++) {
      digest.update(rows.key(row), rows.value(row));
    }
    return digest.rowCount === 0 ? undefined : digest.hex();
  }
  return undefined;
}
