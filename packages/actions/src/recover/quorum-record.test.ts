import { mkdirSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { stepsWithoutData } from './host-commands.ts';
import { membersWithoutData, type QuorumRecord } from './quorum-record.ts';

test('members whose data was deleted here are named, with what to do', async () => {
  await using scratch = tempDir();
  const record: QuorumRecord = {
    version: 1,
    token: 'recovered-1',
    initialCluster: 'm1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380',
    timeline: 1,
    revision: 7,
    startRevision: 7,
    isOnHosts: false,
    dataDir: scratch.file('{name}'),
  };
  mkdirSync(scratch.file('m1'));
  expect(membersWithoutData(record)).toEqual(['m2']);
  const { en, zh } = stepsWithoutData(membersWithoutData(record));
  expect(en).toContain('the data that was restored on this machine for m2 has been deleted');
  for (const text of [en, zh]) expect(text).toContain('etcd-ops recover member');

  mkdirSync(scratch.file('m2'));
  expect(membersWithoutData(record)).toEqual([]);
  // Directories on other hosts are not visible from here.
  expect(membersWithoutData({ ...record, isOnHosts: true, dataDir: scratch.file('none') })).toEqual([]);
});
