import { rename, rm } from 'node:fs/promises';
import { eventually, missingServers } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { startBackedUpEtcd } from '../fixture/index.ts';
import { expectHealthy } from '../observe/expect-healthy.ts';

const reason = missingServers();

test('a daemon whose state directory was removed continues from its backups, and ends on request', async (context) => {
  if (reason !== undefined) context.skip(reason);
  await using cluster = await startBackedUpEtcd();
  const { scratch: dir, etcd, keys, repository, daemon, store } = cluster;
  const { stateDir } = repository;
  /** In one step: NATS may create a file in a folder that is being emptied. */
  const removeState = async (): Promise<void> => {
    await rename(stateDir, dir.file('removed'));
    await rm(dir.file('removed'), { recursive: true, maxRetries: 3 });
  };
  const writeAndAwait = async (): Promise<void> => {
    await keys.put('a', 'b');
    await store();
    expect((await repository.inventory()).timelines).toMatchObject([{ timeline: 1 }]);
  };

  await writeAndAwait();
  await removeState();
  await daemon.printed('daemon-restarted');
  await eventually(() => daemon.tasks.bus.nc.flush());
  await writeAndAwait();
  await expectHealthy({ targets: [daemon], run: (words) => repository.run(words) });
  await etcd.kill();
  await removeState();
  expect(await daemon.stop()).toMatchObject({ exitCode: 0 });
});
