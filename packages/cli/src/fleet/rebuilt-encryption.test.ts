import type { ClusterSpec } from '@etcd-ops/bus';
import { LocalStore } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { withCheckedRecipients } from './rebuilt-encryption.ts';

test.each([
  [{ recipients: ['ours'] }, ['ours']],
  [{ recipients: ['ours', 'added'], recipientsFile: '/share/added.txt' }, ['ours']],
  [{ recipients: ['added'] }, ['ours', 'escrow']],
  [undefined, ['ours', 'escrow']],
])('a record with %j is rebuilt for the named keys %j', async (encryption, recipients) => {
  await using scratch = tempDir();
  using stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const stored = { cluster: 'prod', spec: { encryption } as ClusterSpec };
  const { spec } = await withCheckedRecipients(new LocalStore(scratch.path), stored, ['ours', 'escrow']);
  expect(spec?.encryption).toEqual({ recipients });
  expect(stderr.mock.calls.join().includes('also lists added')).toBe(encryption?.recipients.includes('added') === true);
});
