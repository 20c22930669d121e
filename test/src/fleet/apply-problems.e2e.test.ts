import { writeFileSync } from 'node:fs';
import { askFleetPage, connectBus } from '@etcd-ops/bus';
import { listWriters, LocalStore, readWriters, renewalDueMs } from '@etcd-ops/core';
import {
  eventually,
  missingServers,
  PATIENT,
  QUIET_SCHEDULE,
  skipFor,
  startEtcd,
  startNats,
  tempDir,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { runCli, runCliOk, Tasks } from '../fixture/index.ts';
import { startService } from './run-services.ts';

const PAGE = { after: undefined, confirm: undefined };

describe('the status of a fleet', skipFor(missingServers()), () => {
  test('names a mistake in the file, a shorter retention, and a cluster that a new NATS lacks', async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    await using lost = await startNats();
    await using rebuilt = await startNats();
    await using owned = new AsyncDisposableStack();
    let { url } = lost;
    const [config, bucket] = [scratch.file('clusters.yaml'), scratch.file('backups')];
    const store = new LocalStore(bucket);
    const defaults = {
      endpoints: etcd.endpoints,
      store: { provider: 'Local', bucket },
      snapshots: { schedule: QUIET_SCHEDULE },
      eventBytesMax: '64MB',
    };
    const apply = async (clusters: string[], ...flags: string[]) => {
      const lines = clusters.map((fields) => `  - { name: ${fields} }\n`).join('');
      writeFileSync(config, `defaults: ${JSON.stringify(defaults)}\nclusters:\n${lines}`);
      return (await runCli(['apply', '--config', config, '--nats', url, '--prune', ...flags])).exitCode;
    };
    const start = (name: string) =>
      owned.use(
        startService(name, {
          ETCD_OPS_NATS_URL: url,
          ETCD_OPS_STATE_DIR: scratch.file(name),
          ETCD_OPS_SPOOL_DIR: scratch.file(name),
        }),
      );
    const status = async () => (await runCli(['status', '--nats', url, '-o', 'json'])).stdout;

    const names = ['prod', 'billing', 'retired'];
    expect(await apply(names)).toBe(0);
    const services = ['watcher', 'uploader', 'restorer'].map(start);
    await using bus = await connectBus({ url, name: 'test', ...PATIENT });
    for (const name of names) await new Tasks(bus, name).done('full');
    await eventually(async () => (await askFleetPage(bus, PAGE)).clusters.every(({ capture }) => capture?.watching));

    // A user who runs the command interactively sees the mistake in the terminal.
    expect(await apply(['prod, retension: {}'])).toBe(2);
    expect((await askFleetPage(bus, PAGE)).lastApply).not.toHaveProperty('failure');
    expect(await apply(['prod, retension: {}'], '--unattended')).toBe(2);
    expect(await status()).toContain("clusters.yaml, line 3: the cluster prod: there is no setting 'retension'");

    expect(await apply(['prod, retention: { maxBackups: 1 }', 'billing'])).toBe(0);
    await eventually(async () =>
      JSON.stringify(await askFleetPage(bus, { ...PAGE, confirm: 'prod' })).includes('settings-weakened'),
    );
    expect(await status()).toContain('so older backups will be deleted');
    expect((await askFleetPage(bus, PAGE)).lastApply).not.toHaveProperty('failure');
    await eventually(async () => {
      const [entry] = await readWriters(store, 'retired', await listWriters(store, 'retired'));
      return entry?.record.isRemoved === true;
    });

    await Promise.all(services.map((service) => service.stop()));
    // A stopping watcher has 3 s to end its record. One that it leaves open counts as alive until its renewal is due.
    const [last] = await readWriters(store, 'billing', await listWriters(store, 'billing'));
    await eventually(() => last!.record.state === 'ended' || Date.now() > renewalDueMs(last!), { timeoutMs: 120_000 });
    url = rebuilt.url;
    expect(await apply(['CHANGE-ME'], '--unattended')).toBe(2);
    start('restorer');
    await using next = await connectBus({ url, name: 'test', ...PATIENT });
    await eventually(() => askFleetPage(next, PAGE));
    expect(await status()).toContain('line 3: the placeholder CHANGE-ME');
    expect(await apply(['prod'])).toBe(0);
    const forgotten = async () => (await askFleetPage(next, PAGE)).lastApply?.forgotten ?? false;
    expect(await eventually(forgotten)).toEqual(['billing']);
    expect(await status()).toContain('billing is no longer backed up');
    await runCliOk(['cluster', 'remove', '--cluster-name', 'billing', '--nats', url, '--yes']);
    expect(await forgotten()).toEqual([]);
  });
});
