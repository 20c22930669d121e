import type { Cluster, ClusterVerdict } from '@etcd-ops/http-api';
import { eventually, missingServers, QUIET_SCHEDULE, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { startCli } from '../fixture/index.ts';
import { startWithUi } from './start-ui.ts';

test(
  'a standby serves the console of --ui, and the same session continues after it takes over',
  skipFor(missingServers()),
  async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    const daemon = (host: string): string[] => [
      ...['snapshot', '--standby', '--endpoints', etcd.endpoint, '--schedule', QUIET_SCHEDULE],
      ...['--bucket', scratch.file('store'), '--cluster-name', 'shop', '--state-dir', scratch.file(host)],
    ];
    await using active = startCli(daemon('a'));
    await active.printed('A full snapshot was stored');
    await using standby = await startWithUi(...daemon('b'), '--ui');
    const source = async () => (await standby.ask<{ clusters: Cluster[] }>('clusters')).clusters[0]?.source;
    expect(await source()).toBe('repository');
    expect(await standby.ask('clusters/shop/timeline')).toHaveProperty('newest');
    expect(await standby.ask<ClusterVerdict>('clusters/shop/verdict')).toHaveProperty('writer');

    await active.stop();
    await eventually(async () => expect(await source()).toBe('fleet'), { timeoutMs: 120_000 });
    expect(await standby.command.stop()).toMatchObject({ exitCode: 0 });
  },
);
