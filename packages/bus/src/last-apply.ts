import type { Bus } from './connection.ts';
import { Documents } from './documents.ts';
import { lastApplySchema, type LastApply } from './messages/last-apply.ts';
import { STATE_BUCKET } from './names.ts';

const KEY = 'apply.last';

/**
 * Returns the outcome of the last `etcd-ops apply`. The private NATS server of a single daemon has no such record, because the daemon
 * registers its clusters without `apply`.
 */
export async function readLastApply(bus: Bus): Promise<LastApply | undefined> {
  return (await new Documents(bus, STATE_BUCKET, lastApplySchema).get(KEY))?.value;
}

export async function recordApply(bus: Bus, failure?: LastApply['failure']): Promise<void> {
  const outcome: LastApply = { version: 1, at: new Date().toISOString(), ...(failure && { failure }) };
  await new Documents(bus, STATE_BUCKET, lastApplySchema).put(KEY, outcome);
}
