import type { Etcd3, IRequestOp } from 'etcd3';
import { prefixRange } from '@etcd-ops/core';
import type { BackdatedBackups } from './backdated-backups.ts';
import { APPS, deploymentOf, KINDS, namespaceOf, NAMESPACES, objectsOf } from './shop-objects.ts';

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
const FULL_PERIOD_MS = 8 * HOUR_MS;

type Pair = readonly [key: string, value: string];

const put = ([key, value]: Pair): IRequestOp => ({ request_put: { key: Buffer.from(key), value: Buffer.from(value) } });

function remove(prefix: string): IRequestOp {
  const { from, to } = prefixRange(Buffer.from(prefix));
  return { request_delete_range: { key: Buffer.from(from!), range_end: Buffer.from(to!) } };
}

/**
 * Simulates a day of a small shop within seconds, by writing counters and releases into etcd.
 * @returns The last revision.
 */
export async function simulateDay(
  client: Etcd3,
  backups: BackdatedBackups,
  { seed, signal }: { seed: number; signal: AbortSignal },
): Promise<number> {
  const endMs = Date.now();
  let timeMs = endMs - DAY_MS;
  let revision = 0;
  const write = async (success: IRequestOp[]): Promise<void> => {
    signal.throwIfAborted();
    revision = Number((await client.kv.txn({ success })).header.revision);
    backups.saw(revision, timeMs);
  };
  // This is the Park-Miller random number generator.
  let state = (seed % 2_147_483_646) + 1;
  const below = (limit: number): number => (state = (state * 48_271) % 2_147_483_647) % limit;

  for (const namespace of NAMESPACES) await client.kv.txn({ success: objectsOf(namespace).map(put) });
  await backups.store(timeMs);
  let fullMs = timeMs;
  for (let step = 1; timeMs < endMs - 20 * SECOND_MS; step++) {
    // Write more often in the last hour, which the console shows first, so that each bar of the console's chart has a change.
    timeMs += endMs - timeMs > HOUR_MS + 5 * MINUTE_MS ? 4 * MINUTE_MS : 10 * SECOND_MS;
    const busy = 2 + Math.round(4 * (1 + Math.sin((timeMs / DAY_MS) * 2 * Math.PI))) + below(5);
    await write(
      Array.from({ length: busy }, (_, index) =>
        put([`/stock/item-${(step * 7 + index) % 40}`, `{"left":${below(500)}}`]),
      ),
    );
    if (step % 25 === 0) {
      const namespace = below(2) === 0 ? 'pay' : 'shop';
      await write([
        put(deploymentOf(namespace, APPS[below(APPS.length)]!, { release: step / 25, replicas: 2 + below(5) })),
      ]);
    }
    if (timeMs - fullMs >= FULL_PERIOD_MS - 15 * MINUTE_MS) await backups.store((fullMs = timeMs));
  }
  await backups.store();
  return revision;
}

/**
 * Deletes the namespace shop as Kubernetes does: it marks the namespace as Terminating, deletes its objects, and then deletes the
 * namespace.
 * @returns The last revision.
 */
export async function deleteShop(client: Etcd3): Promise<number> {
  const steps = [
    put(namespaceOf('shop', Date.now())),
    ...KINDS.map((kind) => remove(`/registry/${kind}/shop/`)),
    remove('/registry/namespaces/shop'),
  ];
  let revision = 0;
  for (const step of steps) revision = Number((await client.kv.txn({ success: [step] })).header.revision);
  return revision;
}
