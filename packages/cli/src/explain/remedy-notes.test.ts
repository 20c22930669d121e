import type { DestinationSpec } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { readCall } from '../command-line/testing/read-call.ts';
import { addRemedyNotes } from './remedy-notes.ts';

test.for([
  ['OBJECT_DAMAGED', true],
  ['MANIFEST_DAMAGED', true],
  ['NO_BACKUP', false],
] as const)('%s names the off-site copy; with the way to a repair: %s', async ([code, isRepairable]) => {
  const offsite = { name: 'offsite-copy', store: { provider: 'Local', bucket: '/second' } } as DestinationSpec;
  const call = { ...(await readCall('verify')), target: { offsite } };
  const { remedy } = addRemedyNotes(new EtcdOpsError(code, { message: 'It failed' }), call);
  expect(remedy).toContain('--destination offsite-copy');
  expect(remedy.includes('etcd-ops help copies')).toBe(isRepairable);
});
