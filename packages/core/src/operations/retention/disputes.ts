/**
 * A dispute arises when a `rival` with another etcd has taken the repository from a `host` that still runs. Each side gets a pin, and a
 * person settles it by removing the pin of the copy. The ids follow from the rival's timeline, so a writer finds them without a listing.
 */
import { createHash } from 'node:crypto';
import { restorableRanges } from '../../repository/planning/coverage.ts';
import { releasePin } from '../../repository/pin-releases.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { timelineRecordKey } from '../../repository/keys/object-key.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { readListedRecords } from '../../repository/read-retention-records.ts';
import { encodeTimelineRecord } from '../../repository/repository-records.ts';
import { retentionRecordId, retentionRecordKey } from '../../repository/keys/retention-key.ts';
import type { PinRecord } from '../../repository/retention-records.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { createPin } from './pin.ts';

type Parties = NonNullable<PinRecord['dispute']>;
type Side = 'host' | 'rival';

export interface Dispute extends Parties {
  /** The last state that the host stored in the repository. */
  before: { timeline: number; revision: number };
  /** The host was chosen, but the newest backups are still the rival's. */
  isSettled: boolean;
}

/** Returns the short id of a side's pin. */
export function disputePin(side: Side, timeline: number): string {
  return createHash('sha256').update(`${side} ${timeline}`).digest('hex').slice(0, 8);
}

function pinId(side: Side, timeline: number): string {
  return retentionRecordId(timeline, disputePin(side, timeline));
}

/** Returns the dispute for which the newest backups may not be those of the real cluster. */
export function findDispute({ retention, timelines }: Inventory): Dispute | undefined {
  const pins = (retention?.pins ?? []).map(({ record }) => record);
  const own = pins.findLast(({ id, dispute }) => dispute !== undefined && id === pinId('host', dispute.timeline));
  if (own?.dispute === undefined) return undefined;
  const { dispute, timeline, revision } = own;
  const isSettled = !pins.some(({ id }) => id === pinId('rival', dispute.timeline));
  const hasResumed = timelines.some((one) => one.timeline > dispute.timeline && one.fulls.length > 0);
  return isSettled && hasResumed ? undefined : { ...dispute, before: { timeline, revision }, isSettled };
}

/**
 * Returns the host that disputes a timeline, and whether it was chosen. Without a dispute, that takes one request.
 * @throws EtcdOpsError STORE_...
 */
export async function readClaimant(
  store: ObjectStore,
  cluster: string,
  timeline: number,
): Promise<{ host: string; isChosen: boolean } | undefined> {
  const read = (side: Side) => {
    const key = retentionRecordKey({ kind: 'pin', cluster, id: pinId(side, timeline) });
    return readListedRecords(store, [{ key, bytes: 0, modifiedAtMs: 0 }]);
  };
  const host = (await read('host')).pins[0]?.record.dispute?.host;
  if (host === undefined) return undefined;
  const { pins, damaged } = await read('rival');
  return { host, isChosen: pins.length + damaged.length === 0 };
}

/**
 * Pins both sides. `seen` is what the host saw last, because later revisions of its timeline may be the rival's. Returns false if nothing
 * of the host is left.
 * @throws EtcdOpsError as `createPin` does.
 */
export async function openDispute(
  store: ObjectStore,
  cluster: string,
  dispute: Parties,
  seen: Dispute['before'],
): Promise<boolean> {
  const inventory = await readInventory(store, cluster);
  const range = restorableRanges(inventory).findLast(
    (one) => one.timeline === seen.timeline && one.from <= seen.revision,
  );
  if (range === undefined) return false;
  const { host, rival, timeline } = dispute;
  const common = { cluster, inventory, dispute, nowMs: Date.now() };
  // The host's pin comes last, because alone it means that the host was chosen.
  await createPin(store, {
    ...common,
    id: pinId('rival', timeline),
    target: { kind: 'latest', timeline },
    reason: `the history of ${rival}, which displaced ${host}`,
  });
  await createPin(store, {
    ...common,
    id: pinId('host', timeline),
    target: { kind: 'revision', timeline: seen.timeline, revision: Math.min(seen.revision, range.to) },
    reason: `the history of ${host}, which was displaced by ${rival}`,
  });
  return true;
}

/** @throws EtcdOpsError STORE_... */
export async function withdrawDispute(store: ObjectStore, cluster: string, timeline: number): Promise<void> {
  for (const side of ['host', 'rival'] as const) {
    await releasePin(store, cluster, pinId(side, timeline));
  }
}

/**
 * Ends the rival's timeline by beginning an empty one. An etcd that has compacted the rival's last revision would otherwise continue it.
 * @throws EtcdOpsError STORE_...
 */
export async function closeTimeline(
  store: ObjectStore,
  cluster: string,
  end: { timeline: number; revision: number; clusterId: string },
): Promise<void> {
  const timeline = end.timeline + 1;
  const start = { clusterId: end.clusterId, startedAtRevision: end.revision, startedAt: new Date().toISOString() };
  const record = encodeTimelineRecord({ version: 1, kind: 'timeline', cause: 'fork', timeline, ...start });
  await store.put(timelineRecordKey(cluster, timeline), record, { ifAbsent: true });
}
