/**
 * Handles a dispute: a second daemon (`rival`) has taken over the repository while the original `host` is still running, and the two back
 * up different etcd clusters. The rival's backups go into a new timeline.
 *
 * Each of the two histories gets a pin. An operator chooses one history by removing the other history's pin. The pin IDs are derived from
 * the number of the new timeline, so a daemon can find the pins without listing the store.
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
  /** The last state that the original host uploaded to the repository. */
  before: { timeline: number; revision: number };
  /** True if an operator has chosen the original host, but the newest backups still come from the other daemon. */
  isSettled: boolean;
}

/** Returns the short ID of the pin that keeps one history of a dispute. */
export function disputePin(side: Side, timeline: number): string {
  return createHash('sha256').update(`${side} ${timeline}`).digest('hex').slice(0, 8);
}

function pinId(side: Side, timeline: number): string {
  return retentionRecordId(timeline, disputePin(side, timeline));
}

/** Returns the open dispute, or undefined if there is none. During a dispute, the newest backups may not come from the real cluster. */
export function findDispute({ retention, timelines }: Inventory): Dispute | undefined {
  const pins = (retention?.pins ?? []).map(({ record }) => record);
  const hostPin = pins.findLast(({ id, dispute }) => dispute !== undefined && id === pinId('host', dispute.timeline));
  if (hostPin?.dispute === undefined) return undefined;
  const { dispute, timeline, revision } = hostPin;
  // The operator has chosen the host if the rival's pin is gone. The dispute ends once a later timeline has a full snapshot.
  const isSettled = !pins.some(({ id }) => id === pinId('rival', dispute.timeline));
  const hasResumed = timelines.some((one) => one.timeline > dispute.timeline && one.fulls.length > 0);
  return isSettled && hasResumed ? undefined : { ...dispute, before: { timeline, revision }, isSettled };
}

/**
 * Checks whether the given timeline began when a daemon took over the repository from a running host with different data. If so, returns
 * that original host, and whether an operator has chosen it. If not, the check takes only one request to the store.
 */
export async function readDisplacedHost(
  store: ObjectStore,
  cluster: string,
  timeline: number,
): Promise<{ host: string; isChosen: boolean } | undefined> {
  const readPin = (side: Side) => {
    const key = retentionRecordKey({ kind: 'pin', cluster, id: pinId(side, timeline) });
    // Pass a made-up listing entry, so that the record is read without listing the store.
    return readListedRecords(store, [{ key, bytes: 0, modifiedAtMs: 0 }]);
  };
  const host = (await readPin('host')).pins[0]?.record.dispute?.host;
  if (host === undefined) return undefined;
  const { pins, damaged } = await readPin('rival');
  // A damaged pin of the rival still counts as existing.
  return { host, isChosen: pins.length + damaged.length === 0 };
}

/**
 * Pins both histories of a dispute. The original host's history is pinned at `lastCaptured`, the last state that it captured, because later
 * revisions may come from the other daemon. Returns false if no backup of the original host is left.
 */
export async function openDispute(
  store: ObjectStore,
  cluster: string,
  dispute: Parties,
  lastCaptured: Dispute['before'],
): Promise<boolean> {
  const inventory = await readInventory(store, cluster);
  // Backups may end before `lastCaptured`, so find the last range that begins at or before it.
  const range = restorableRanges(inventory).findLast(
    (one) => one.timeline === lastCaptured.timeline && one.from <= lastCaptured.revision,
  );
  if (range === undefined) return false;
  const { host, rival, timeline } = dispute;
  const common = { cluster, inventory, dispute, nowMs: Date.now() };
  // Create the pin of the original host's history last. An operator chooses a history by removing the other history's pin. If only this pin
  // existed, it would look as if the operator had chosen the original host.
  await createPin(store, {
    ...common,
    id: pinId('rival', timeline),
    target: { kind: 'latest', timeline },
    reason: `the history of ${rival}, which displaced ${host}`,
  });
  await createPin(store, {
    ...common,
    id: pinId('host', timeline),
    target: { kind: 'revision', timeline: lastCaptured.timeline, revision: Math.min(lastCaptured.revision, range.to) },
    reason: `the history of ${host}, which was displaced by ${rival}`,
  });
  return true;
}

/** Removes the pins of both histories of a dispute. */
export async function withdrawDispute(store: ObjectStore, cluster: string, timeline: number): Promise<void> {
  for (const side of ['host', 'rival'] as const) {
    await releasePin(store, cluster, pinId(side, timeline));
  }
}

/**
 * Ends the timeline of the daemon that took over the repository, by starting a new, empty timeline. Otherwise the next daemon could append
 * its backups to that timeline by mistake. It would not notice the divergence if its etcd has compacted the timeline's last revision,
 * because nothing is then left to compare.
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
