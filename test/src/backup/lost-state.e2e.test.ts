import { rename, rm } from 'node:fs/promises';
import { eventually, missingServers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCli, startCli } from '../fixture/index.ts';

/** `bin/etcd-ops` may bundle the sources first. */
const START_MS_MAX = 180_000;
const reason = missingServers();

test('a daemon whose state directory was removed continues from its backups, and ends on request', async (context) => {
  if (reason !== undefined) context.skip(reason);
  await using dir = tempDir();
  await using etcd = await startEtcd();
  const common = ['--bucket', dir.file('bak'), '--cluster-name', 'prod'];
  const stateDir = dir.file('state');
  await using daemon = startCli([
    ...['snapshot', ...common, '--endpoints', etcd.endpoint, '--http', '127.0.0.1:0'],
    ...['--state-dir', stateDir, '--delta-snapshot-period', '1s'],
  ]);
  const restorableTo = async (): Promise<number> => {
    const { stdout } = await runCli(['list', ...common, '--output', 'json']);
    const { restorable } = JSON.parse(stdout) as { restorable: { timeline: number; to: number }[] };
    expect(restorable, daemon.errors()).toMatchObject([{ timeline: 1 }]);
    return restorable[0]!.to;
  };
  /** In one step: NATS may create a file in a folder that is being emptied. */
  const removeState = async (): Promise<void> => {
    await rename(stateDir, dir.file('removed'));
    await rm(dir.file('removed'), { recursive: true, maxRetries: 3 });
  };
  const writeAndAwait = async (): Promise<void> => {
    const answer = JSON.parse(await etcd.etcdctl('put', 'a', 'b', '-w', 'json')) as { header: { revision: number } };
    await eventually(async () => (await restorableTo()) >= answer.header.revision, { intervalMs: 500 });
  };
  await eventually(() => daemon.errors().includes('full-stored'), { timeoutMs: START_MS_MAX });
  await writeAndAwait();
  await removeState();
  await eventually(() => daemon.errors().includes('daemon-restarted'));
  await writeAndAwait();
  await etcd.kill();
  await removeState();
  daemon.child.kill('SIGTERM');
  expect(await daemon.result).toMatchObject({ exitCode: 0 });
});
