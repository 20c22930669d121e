import type { Bus } from './connection.ts';
import { Documents } from './documents.ts';
import { deliverySchema, type Delivery } from './messages/notice.ts';
import { STATE_BUCKET } from './names.ts';

/** The schedulers of 0.5 already had the right to write below `notify`. */
const KEY = 'notify.delivery';

/** Returns undefined until a scheduler has recorded the state of its channels. */
export async function readDelivery(bus: Bus): Promise<Delivery | undefined> {
  return (await new Documents<Delivery>(bus, STATE_BUCKET, deliverySchema).get(KEY))?.value;
}

export async function recordDelivery(bus: Bus, failures: Delivery['failures']): Promise<void> {
  await new Documents<Delivery>(bus, STATE_BUCKET, deliverySchema).put(KEY, { version: 1, failures });
}
