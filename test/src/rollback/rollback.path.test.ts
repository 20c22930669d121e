import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { expectFailure, startKnownCluster, valuesAt } from '../fixture/index.ts';

describe('rollback', skipFor(missingServers()), () => {
  test('restores, reverts and deletes the keys of one prefix, and can itself be undone', async () => {
    await using cluster = await startKnownCluster();
    const { keys, moments, run } = cluster;
    const to = (revision: number): string[] => ['rollback', '--prefix', '/config/', '--revision', String(revision)];
    expectFailure(await run(to(moments.created.revision)), { code: 'USAGE', exitCode: 2, remedy: /--yes/ });
    expect(await keys.revision()).toBe(moments.head.revision);

    for (const moment of [moments.created, moments.head]) {
      const result = await run([...to(moment.revision), '--yes']);
      expect(result.exitCode, result.stderr).toBe(0);
      const others = Object.entries(valuesAt(moments.head)).filter(([key]) => !key.startsWith('/config/'));
      expect(await keys.values()).toEqual({ ...Object.fromEntries(others), ...valuesAt(moment, '/config/') });
      // A rollback waits until the present is backed up, so that it can be undone.
      expect((await run(['snapshot', '--once'])).exitCode).toBe(0);
    }
  });

  test('deletes no claim that was created since, unless that is confirmed on its own', async () => {
    await using cluster = await startKnownCluster();
    const { keys, moments, run } = cluster;
    const key = '/registry/persistentvolumeclaims/default/data';
    const metadata = { name: 'data', namespace: 'default', uid: 'claim' };
    await keys.put(key, JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata }));
    expect((await run(['snapshot', '--once'])).exitCode).toBe(0);
    const result = await run(['rollback', '-n', 'default', '--revision', String(moments.head.revision), '--yes']);
    expectFailure(result, { code: 'USAGE', exitCode: 2, remedy: /--allow-delete/ });
    expect(await keys.get(key)).toBeDefined();
  });
});
