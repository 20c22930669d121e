import { expect, test } from 'vitest';
import { EtcdOpsError } from '../base/errors.ts';
import type { ObjectStore } from './common/object-store.ts';
import type { StoreOutcome } from './common/store-meter.ts';
import { meteredStore } from './metered-store.ts';

test.for([
  ['STORE_FAILED', 'failed'],
  ['STORE_NOT_FOUND', 'not-found'],
  ['CANCELLED', 'cancelled'],
] as const)('a read that ends with %s is recorded as %s', async ([code, expected]) => {
  const outcomes: StoreOutcome[] = [];
  const inner = { get: () => Promise.reject(new EtcdOpsError(code, { message: code })) } as unknown as ObjectStore;
  const store = meteredStore(inner, {
    operated: (_, outcome) => void outcomes.push(outcome),
    retried: () => undefined,
  });
  await expect(store.get('key', { bytesMax: 1 })).rejects.toMatchObject({ code });
  expect(outcomes).toEqual([expected]);
});
