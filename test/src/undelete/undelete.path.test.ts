import { missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { expectFailure, Keys, knownHistory, startCli, startKnownCluster, valuesAt } from '../fixture/index.ts';
import { pausingProxy } from './pausing-proxy.ts';

describe('undelete', skipFor(missingServers()), () => {
  test('writes nothing without consent, and then only what is still missing', async () => {
    await using cluster = await startKnownCluster();
    const { keys, moments, run } = cluster;
    const revision = await keys.put('/jobs/2', 'created again by its owner');
    const undelete = ['undelete', '--prefix', '/jobs/'];
    expect((await run([...undelete, '--plan'])).stdout).toContain('/jobs/3');
    expectFailure(await run(undelete), { code: 'USAGE', exitCode: 2, remedy: /--yes/ });
    expect(await keys.revision()).toBe(revision);

    const others = await keys.list('/config/');
    expect((await run([...undelete, '--yes'])).exitCode).toBe(0);
    const before = valuesAt(moments.beforeDeletions, '/jobs/');
    expect(await keys.values('/jobs/')).toEqual({ ...before, '/jobs/2': 'created again by its owner' });
    expect(await keys.list('/config/')).toEqual(others);

    expect((await run([...undelete, '--overwrite', '--yes'])).exitCode).toBe(0);
    expect(await keys.values('/jobs/')).toEqual(before);
  });

  test('overwrites no key that is written between its plan and its transaction', async () => {
    await using cluster = await startKnownCluster();
    const { etcd, keys, repository } = cluster;
    using proxy = await pausingProxy(etcd.endpoint, /job \d/);
    await using undelete = startCli([
      'undelete',
      '--prefix=/jobs/',
      '--yes',
      '--endpoints',
      proxy.url,
      ...repository.flags,
    ]);
    await undelete.until(() => proxy.isPaused());
    await keys.put('/jobs/2', 'written meanwhile');
    proxy.release();
    expect((await undelete.result).exitCode).toBe(8);
    expect(await keys.values('/jobs/')).toEqual({
      '/jobs/1': 'job 1',
      '/jobs/2': 'written meanwhile',
      '/jobs/3': 'job 3',
    });
  });

  test('brings back a namespace that `deleted` lists, without the mark of its deletion', async () => {
    await using cluster = await startKnownCluster();
    const { keys, moments, repository, run } = cluster;
    const { stdout } = await repository.run(['deleted']);
    const [id] = /\b\d+-[\da-f]{4}\b/.exec(stdout.split('\n').find((line) => line.includes('shop')) ?? '') ?? [stdout];
    const result = await run(['undelete', '--deletion', id, '--yes']);
    expect(result.exitCode, result.stderr).toBe(0);
    expect(await keys.values('/registry/')).toEqual(valuesAt(moments.beforeDeletions, '/registry/'));
  });

  test('prints the deleted objects as manifests, from the backups alone', async () => {
    const { repository } = await knownHistory();
    const undelete = ['undelete', '-n', 'shop', '-o', 'yaml'];
    const { exitCode, stdout, stderr } = await repository.run(undelete);
    expect(exitCode, stderr).toBe(0);
    expect(stdout.match(/(?<=^kind: ).*/gm)?.toSorted()).toEqual(['ConfigMap', 'Namespace', 'Secret']);
    expect(stdout).toContain('greeting: Welcome');
    expect(stdout).not.toMatch(/deletionTimestamp|uid:/);
    expectFailure(await repository.run([...undelete, '--to-namespace', 'copy']), {
      code: 'USAGE',
      exitCode: 2,
      remedy: /--to-namespace/,
    });
  });

  test('refuses another cluster, and a name that never existed', async () => {
    await using cluster = await startKnownCluster();
    await using other = await startEtcd();
    const elsewhere = ['undelete', '--prefix', '/jobs/', '--yes', '--endpoints', other.endpoint];
    expectFailure(await cluster.repository.run(elsewhere), {
      code: 'ETCD_WRONG_CLUSTER',
      exitCode: 8,
      remedy: /--allow-other-cluster/,
    });
    expect(await new Keys(other).revision()).toBe(1);
    expect((await cluster.run(['undelete', '/never', '--yes'])).exitCode).not.toBe(0);
  });
});
