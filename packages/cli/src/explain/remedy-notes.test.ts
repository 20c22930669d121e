import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { verifyCommand } from '../verify/verify-command.ts';
import { withCopy } from '../failure/offsite-failure.ts';

test.for([
  ['OBJECT_DAMAGED', true],
  ['MANIFEST_DAMAGED', true],
  ['NO_BACKUP', false],
] as const)('%s names the off-site copy; with the way to a repair: %s', ([code, isRepairable]) => {
  const offsite = { name: 'offsite-copy', store: { provider: 'Local', bucket: '/second' } };
  const { remedy } = withCopy(new EtcdOpsError(code, { message: 'It failed' }), verifyCommand, {
    offsite,
  }) as EtcdOpsError;
  expect(remedy).toContain('--destination offsite-copy');
  expect(remedy.includes('etcd-ops help copies')).toBe(isRepairable);
});
