import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { askFleetPage, connectBus, streamFacts } from '@etcd-ops/bus';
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
import { runCliOk, Tasks } from '../fixture/index.ts';
import { startService } from './run-services.ts';

describe('a new cluster with the name of a removed one', skipFor(missingServers()), () => {
  test('starts without its history, and still reports a repository that disappears', async () => {
    await using scratch = tempDir();
    await using old = await startEtcd();
    await using rebuilt = await startEtcd();
    await using nats = await startNats();
    await using services = new AsyncDisposableStack();
    const [config, bucket] = [scratch.file('clusters.yaml'), scratch.file('backups')];
    const apply = async ({ endpoints }: typeof old): Promise<void> => {
      const snapshots = { schedule: QUIET_SCHEDULE, deltaPeriodMs: 1_000 };
      const cluster = { name: 'staging', endpoints, store: { provider: 'Local', bucket }, snapshots };
      writeFileSync(config, JSON.stringify({ defaults: { eventBytesMax: '64MB' }, clusters: [cluster] }));
      await runCliOk(['apply', '--config', config, '--nats', nats.url]);
    };
    for (let key = 0; key < 30; key++) await old.etcdctl('put', `key${key}`, 'value');
    await apply(old);
    for (const name of ['scheduler', 'watcher', 'uploader', 'restorer']) {
      const folders = { ETCD_OPS_STATE_DIR: scratch.file(name), ETCD_OPS_SPOOL_DIR: scratch.file(name) };
      services.use(startService(name, { ETCD_OPS_NATS_URL: nats.url, ...folders }));
    }
    await using bus = await connectBus({ url: nats.url, name: 'test', ...PATIENT });
    const report = async () => (await askFleetPage(bus, { after: undefined, confirm: 'staging' })).clusters[0]!;
    const isRestorable = (revision: number) => async () =>
      (await report()).repository?.restorable?.revision === revision;
    await new Tasks(bus, 'staging').done('full');
    await eventually(isRestorable(31));

    const { stderr } = await runCliOk(['cluster', 'remove', '--cluster-name', 'staging', '--nats', nats.url, '--yes']);
    const folder = /then delete (\S+) with/.exec(stderr)![1]!;
    await eventually(() =>
      streamFacts(bus, 'staging').then(
        () => false,
        () => true,
      ),
    );
    rmSync(folder, { recursive: true, maxRetries: 3 });

    await apply(rebuilt);
    await eventually(isRestorable(1));
    // The result of the task is published only after its snapshot is in the store.
    await eventually(async () => (await report()).last['full'] !== undefined);
    const { last, repository, failures } = await report();
    expect(last['full']).not.toHaveProperty('lostKeys');
    expect([...repository!.problems, ...failures]).toEqual([]);

    renameSync(bucket, scratch.file('unmounted'));
    await rebuilt.etcdctl('put', 'key', 'value');
    await eventually(async () => (await report()).failures.some(({ code }) => code === 'REPOSITORY_GONE'));
  });
});
