import { expect, test, vi } from 'vitest';
import { openStore } from './open-store.ts';

vi.mock('./oss/oss-open.ts', () => ({
  openOssBucket: () => Promise.reject(new Error('uv_interface_addresses returned an unknown error')),
}));

test('an SDK that cannot start is a failure of the store, which the services report', async () => {
  await expect(openStore({ provider: 'OSS', bucket: 'backups', endpoint: 'http://127.0.0.1:1' })).rejects.toMatchObject(
    {
      code: 'STORE_FAILED',
      message: expect.stringContaining('uv_interface_addresses') as string,
    },
  );
});
