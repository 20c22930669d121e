import { EtcdStandIn } from '@etcd-ops/etcd-client/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { planQuorumRecovery, type QuorumContext } from './plan-quorum.ts';
import { clusterIdOf, readRecord, writeRecord, type QuorumRecord } from './quorum-record.ts';
import { applyQuorumRecovery } from './recover-quorum.ts';

test('once the new cluster runs, the same request compares its members and ends the recovery', async () => {
  await using scratch = tempDir();
  await using etcd = await EtcdStandIn.start({ clusters: 1 });
  const record: QuorumRecord = {
    version: 1,
    token: 'recovered-1',
    initialCluster: 'm1=http://127.0.0.1:2380',
    dataDir: scratch.file('{name}'),
    timeline: 1,
    revision: 7,
    startRevision: 7,
    isOnHosts: false,
  };
  Object.assign(etcd.clusters[0]!, { id: clusterIdOf(record) });
  const stateDir = scratch.file('state');
  await writeRecord(stateDir, record);

  const context: QuorumContext = {
    access: { endpoints: [etcd.endpoint(0)] },
    clusterName: 'prod',
    stateDir,
    signal: new AbortController().signal,
    onProgress: () => undefined,
    takeFull: () => Promise.reject(new Error('no full is needed')),
    openBackups: () => Promise.reject(new Error('no backups are needed')),
  };
  await using plan = await planQuorumRecovery({ isDataOnly: true }, context);
  const { compared } = await applyQuorumRecovery(plan, context);
  expect(compared).toMatchObject({ token: 'recovered-1', hashes: 'equal', members: [{ name: 'stand-in' }] });
  expect(await readRecord(stateDir)).toBeUndefined();
});
