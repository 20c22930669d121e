import { clusterIdOf, readRecord, writeRecord, type QuorumRecord } from '@etcd-ops/actions/recover';
import { EtcdStandIn, tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { recoverCommand } from '../commands/recover.ts';
import type { RecoverOptions } from './run-recover.ts';
import { runRecoverQuorum } from './run-quorum.ts';

test('once the new cluster runs, the same command compares its members and ends the recovery', async () => {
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

  const where = ['--bucket', scratch.path, '--cluster-name', 'prod', '--state-dir', stateDir];
  const line = ['quorum', ...where, '--endpoints', etcd.endpoint(0), '-o', 'json'];
  const read = await readCommandLine(recoverCommand, line, {});
  if (read.kind === 'help') throw new Error('help was asked for');
  const written = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    await runRecoverQuorum(read.options as unknown as RecoverOptions);
    const text = written.mock.calls.map(([part]) => String(part)).join('');
    expect(JSON.parse(text)).toMatchObject({ token: 'recovered-1', hashes: 'equal', members: [{ name: 'stand-in' }] });
  } finally {
    written.mockRestore();
  }
  expect(await readRecord(stateDir)).toBeUndefined();
});
