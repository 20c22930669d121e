import { expect, it } from 'vitest';
import { LocalStore } from './local/local-store.ts';
import { openStore } from './open-store.ts';
import type { StoreSpec } from './common/store-spec.ts';

it('opens a local store', async () => {
  expect(await openStore({ provider: 'Local', bucket: '/b' })).toBeInstanceOf(LocalStore);
});

it('names the supported providers when another one is requested', async () => {
  // The schema accepts no other provider today, but a spec of a later version may contain one.
  const spec = { provider: 'Swift', bucket: 'b' } as unknown as StoreSpec;
  await expect(openStore(spec)).rejects.toMatchObject({
    code: 'CONFIG_INVALID',
    message: expect.stringContaining('"Swift"'),
    remedy: 'Use one of: Local, S3, OSS, ABS, GCS.',
  });
});
