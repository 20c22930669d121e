import { expect, test } from 'vitest';
import { EtcdOpsError } from '../../base/errors.ts';
import { restoreError } from './restore-error.ts';

const restore = { dataDirs: ['/a', '/b'], forecast: async () => ({ bytes: 2_400_000_000 }) };
const failure = (code: string): Error => Object.assign(new Error(`${code}: write`), { code, syscall: 'write' });

test('names the required space for a full disk, and not for other disk errors', async () => {
  for (const code of ['ENOSPC', 'EDQUOT']) {
    expect(await restoreError(failure(code), restore)).toMatchObject({
      code: 'DISK_FAILED',
      remedy: expect.stringMatching(/about 2400 MB .* another 128 MB/),
    });
  }
  expect(await restoreError(failure('EROFS'), restore)).toMatchObject({
    code: 'DISK_FAILED',
    message: expect.stringMatching(/^\/a, \/b: /),
    facts: { path: '/a, /b' },
    remedy: expect.stringContaining('permissions'),
  });
});

test('counts the unpacked full when the pages of a new file find no space', async () => {
  const error = new EtcdOpsError('DISK_FAILED', { message: 'Cannot write db at 8192', cause: failure('ENOSPC') });
  expect(
    await restoreError(error, { ...restore, forecast: async () => ({ bytes: 3e8, unpackedBytes: 4e8 }) }),
  ).toMatchObject({
    remedy: expect.stringMatching(/about 300 MB .* another 400 MB/),
  });
});

test('does not change an error that is not from the system, unless the restore was cancelled', async () => {
  const error = new Error('a defect');
  expect(await restoreError(error, restore)).toBe(error);
  expect(await restoreError(error, { ...restore, signal: AbortSignal.abort() })).toMatchObject({ code: 'CANCELLED' });
});
