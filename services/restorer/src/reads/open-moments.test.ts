import type { StoredMoment } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { OpenMoments } from './open-moments.ts';

test('reads of a hanging store do not hold up a read of another', async () => {
  const moment = { [Symbol.asyncDispose]: async () => {} } as unknown as StoredMoment;
  const hanging = Promise.withResolvers<StoredMoment>();
  await using moments = new OpenMoments({ concurrencyMax: undefined, idleMs: 0 });
  const use = (name: string, store: string, opened: Promise<StoredMoment>) =>
    moments.use(
      { name, cluster: name, store, bytes: 1e9 },
      () => opened,
      () => {},
    );
  for (let cluster = 0; cluster < 30; cluster++) void use(`far${cluster}`, 'far', hanging.promise);
  expect((await use('good', 'near', Promise.resolve(moment))).moment).toBe(moment);
  hanging.resolve(moment);
});
