import { restorableRanges } from '../../repository/coverage.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { createPin } from './pin.ts';

/** Two running etcds have claimed the repository. The pin keeps the last state that `host` stored, and removing it settles the dispute. */
export interface Dispute {
  host: string;
  rival: string;
  pin: string;
  timeline: number;
  revision: number;
}

export function openDisputes({ retention }: Inventory): Dispute[] {
  return (retention?.pins ?? []).flatMap(({ record: { dispute, id, timeline, revision } }) =>
    dispute === undefined ? [] : { ...dispute, pin: id, timeline, revision },
  );
}

/**
 * Pins the newest restorable state up to the revision that a displaced host saw last. Later ones of that timeline may be the rival's.
 * @throws EtcdOpsError as `createPin` does.
 */
export async function pinDispute(
  store: ObjectStore,
  cluster: string,
  { host, rival, timeline, revision }: Omit<Dispute, 'pin'>,
): Promise<void> {
  const inventory = await readInventory(store, cluster);
  if (openDisputes(inventory).some((one) => one.host === host && one.timeline === timeline)) return;
  const range = restorableRanges(inventory).findLast((one) => one.timeline === timeline && one.from <= revision);
  if (range === undefined) return;
  await createPin(store, {
    cluster,
    inventory,
    target: { kind: 'revision', timeline, revision: Math.min(revision, range.to) },
    reason: `the last state of ${host} before ${rival} stored another history`,
    dispute: { host, rival },
    nowMs: Date.now(),
  });
}
