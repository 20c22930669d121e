import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { flushEvents, privateStorePath } from '@etcd-ops/bus';
import { missingServers, skipFor, useRealTimeouts } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { runCliOk, startBackedUpEtcd } from '../fixture/index.ts';

describe('changes that a daemon has captured and not stored', skipFor(missingServers()), () => {
  test('are stored for an undelete and a restore on its host, which also works once it is killed', async () => {
    await using backedUp = await startBackedUpEtcd();
    const { scratch, etcd, keys, repository, daemon } = backedUp;
    const restore = (name: string, ...flags: string[]) =>
      runCliOk(['restore', ...repository.flags, '--data-dir', scratch.file(name), '-o', 'json', ...flags]);

    const written = await keys.put('/deleted', 'value');
    await keys.delete('/deleted');
    await daemon.tasks.captured(written + 1);
    const moment = ['--revision', String(written)];
    await runCliOk(['undelete', '/deleted', ...moment, ...repository.flags, '--endpoints', etcd.endpoint, '--yes']);
    expect(await etcd.etcdctl('get', '/deleted')).toContain('value');

    const revision = await keys.put('/last', 'write');
    await daemon.tasks.captured(revision);
    await etcd.kill();
    const newest = await restore('newest');
    expect(JSON.parse(newest.stdout)).toMatchObject({ revision, warnings: [] });
    expect(newest.stdout).not.toContain('may still be waiting for upload');

    await etcd.restart();
    const waiting = await keys.put('/waiting', 'write');
    await daemon.tasks.captured(waiting);
    daemon.child.kill('SIGKILL');
    await daemon.result;
    expect(JSON.parse((await restore('alone')).stdout)).toMatchObject({
      revision: waiting,
      warnings: [],
      notes: expect.arrayContaining([expect.stringContaining(`state directory ${repository.stateDir}`)]),
    });
    mkdirSync(`${privateStorePath(repository.stateDir)}.set-aside-${Date.now()}-backlog`);
    const ensure = ['ensure', ...repository.flags, '--data-dir', scratch.file('ensured'), '-o', 'json'];
    expect(JSON.parse((await runCliOk(ensure)).stdout)).toMatchObject({
      restored: { revision: waiting },
      warnings: [expect.stringContaining('has set aside captured changes')],
    });
  });

  test('are reported while the store refuses them, unless the wanted moment is stored', async () => {
    useRealTimeouts();
    await using backedUp = await startBackedUpEtcd();
    const { keys, repository, daemon, store } = backedUp;
    await keys.put('/stored', 'write');
    const stored = await store();
    const folder = join(repository.bucket, repository.cluster);
    renameSync(folder, `${folder}.away`);
    writeFileSync(folder, '');
    await daemon.tasks.captured(await keys.put('/waiting', 'write'));
    const flush = (revision: number) =>
      flushEvents(daemon.tasks.bus, repository.cluster, { upTo: { kind: 'revision', revision }, timeoutMs: 300 });
    expect(await flush(stored)).toBeUndefined();
    expect(await flush(stored + 1)).toHaveProperty('reason');
    rmSync(folder);
    renameSync(`${folder}.away`, folder);
  });
});
