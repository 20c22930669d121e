import { expect, test } from 'vitest';
import { mountLimit } from './mount-limit.ts';

test('the folders of a mount that hangs hold four calls together, and other mounts go on', async () => {
  let open = 0;
  const noteRequest = () => {
    open++;
    return () => void open--;
  };
  const limitOf = (folder: string) => mountLimit(folder, noteRequest, ['/', '/mnt/nfs', '/mnt/nfs/disk']);
  const hang = Promise.withResolvers<void>();
  let begun = 0;
  const call = async (): Promise<void> => {
    begun++;
    await hang.promise;
  };
  const calls = Array.from({ length: 9 }, (_, index) => limitOf(`/mnt/nfs/${index}`)(call));
  for (const folder of ['/mnt/nfs2', '/mnt/nfs/disk/a', '/var/backups']) await limitOf(folder)(async () => undefined);
  await expect(limitOf('/mnt/nfs')(call, AbortSignal.abort())).rejects.toMatchObject({ code: 'CANCELLED' });
  expect({ begun, open }).toEqual({ begun: 4, open: 9 });
  hang.resolve();
  await Promise.all(calls);
  expect({ begun, open }).toEqual({ begun: 9, open: 0 });
});
