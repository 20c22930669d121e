import { expect, test, vi } from 'vitest';
import { openStore } from './open-store.ts';
import { ossAdapter } from './oss/oss-adapter.ts';

test('an SDK that cannot start is a failure of the store, which the services report', async () => {
  using _open = vi.spyOn(ossAdapter, 'open').mockRejectedValue(new Error('uv_interface_addresses failed'));
  await expect(openStore({ provider: 'OSS', bucket: 'backups', endpoint: 'http://127.0.0.1:1' })).rejects.toMatchObject(
    {
      code: 'STORE_FAILED',
      message: expect.stringContaining('uv_interface_addresses') as string,
    },
  );
});
