import type { Bus } from './connection.ts';
import { Documents } from './documents.ts';
import { deliverySchema, type Delivery } from './messages/notice.ts';
import { STATE_BUCKET } from './names.ts';

/**
 * The key in the NATS state bucket that records which notification channels are failing. The key begins with `notify`, because the NATS
 * permissions let schedulers write keys with that prefix.
 */
const KEY = 'notify.delivery';

/** Reads which notification channels are failing. Returns undefined until a scheduler has recorded their status. */
export async function readDelivery(bus: Bus): Promise<Delivery | undefined> {
  return (await new Documents<Delivery>(bus, STATE_BUCKET, deliverySchema).get(KEY))?.value;
}

/** Records which notification channels are failing, so that status reports can show them. */
export async function recordDelivery(bus: Bus, delivery: Omit<Delivery, 'version'>): Promise<void> {
  await new Documents<Delivery>(bus, STATE_BUCKET, deliverySchema).put(KEY, { version: 1, ...delivery });
}
