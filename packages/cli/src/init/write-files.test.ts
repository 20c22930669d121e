import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { ClaimLost } from './claim-cluster.ts';
import { writeFiles } from './write-files.ts';

test('a host plans again if another has written the recovery key into their shared folder since the plan', async () => {
  await using shared = tempDir();
  const write = (path: string) =>
    writeFiles({ name: 'prod', recoveryKey: { path, text: 'ours' } } as never, { environment: {} } as never);
  writeFileSync(shared.file('key'), 'theirs');
  await expect(write(shared.file('key'))).rejects.toBeInstanceOf(ClaimLost);
  expect(readFileSync(shared.file('key'), 'utf8')).toBe('theirs');

  symlinkSync(shared.file('nowhere'), shared.file('link'));
  await expect(write(shared.file('link'))).rejects.toMatchObject({ code: 'DISK_FAILED' });
});
