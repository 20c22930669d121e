import { missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { Keys, runCli, startCli, startKnownCluster } from '../fixture/index.ts';

describe('a mirror', skipFor(missingServers()), () => {
  test('follows a cluster, also what changed while it was stopped, and sees a difference', async () => {
    await using source = await startKnownCluster();
    await using targetEtcd = await startEtcd();
    const target = new Keys(targetEtcd);
    const ends = ['--endpoints', source.etcd.endpoint, '--to-endpoints', targetEtcd.endpoint];
    const flags = ['--from-cluster', ...ends, '--prefix', '/config/'];
    const isEqual = async (): Promise<void> =>
      expect(await target.values('/config/')).toEqual(await source.keys.values('/config/'));

    for (const deleted of ['/config/new', '/config/colour']) {
      await using mirror = startCli(['mirror', ...flags]);
      await mirror.until(isEqual);
      await source.keys.put(`${deleted}-live`, 'while the mirror runs');
      await source.keys.delete(deleted);
      await mirror.until(isEqual);
      expect((await mirror.stop()).exitCode).toBe(0);
      // A mirror that misses a change copies everything again, which would hide the fault.
      expect(mirror.errors()).not.toContain('source-compacted');
      await source.keys.delete(`${deleted}-live`);
      await source.keys.put('/config/stopped', deleted);
    }
    expect(await target.values('/registry/')).toEqual({});
    await target.put('/config/stopped', 'changed by hand');
    const compared = await runCli(['mirror', 'compare', ...flags]);
    expect(compared.exitCode).not.toBe(0);
    expect(compared.stdout).toContain('/config/stopped');
  });
});
