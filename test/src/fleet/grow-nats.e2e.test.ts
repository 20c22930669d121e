import { readFileSync, writeFileSync } from 'node:fs';
import { connectBus, inboxPrefix, observeStreams } from '@etcd-ops/bus';
import { LocalStore, readInventory, restorableRanges } from '@etcd-ops/core';
import { hardLoad } from '@etcd-ops/etcd-client/testing';
import {
  etcdVersions,
  eventually,
  missingBinary,
  natsOrSkip,
  QUIET_SCHEDULE,
  startEtcd,
  tempDir,
} from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCli } from '../fixture/index.ts';
import { startService } from './run-services.ts';
import { NODES, startNodes } from './three-nodes.ts';

const VERSION = '2.10';

async function run(...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runCli(words);
  expect(exitCode, stderr).toBe(0);
  return stdout + stderr;
}

// The steps are those of docs/operations/apply.md.
test('from one NATS server to three, no cluster and no revision is lost', async (context) => {
  if (etcdVersions().length === 0) return context.skip(missingBinary('etcd'));
  await using scratch = tempDir();
  const [dir, bucket, file] = [scratch.file('nats'), scratch.file('backups'), scratch.file('clusters.yaml')];
  await run('nats-config', '--dir', dir);
  const nkey = (role: string): string => `${dir}/users/${role}/user.nk`;
  const nkeySeed = readFileSync(nkey('operator'), 'utf8').trim();
  await using one = await natsOrSkip(context, VERSION, {
    config: readFileSync(`${dir}/accounts.conf`, 'utf8'),
    access: { nkeySeed },
  });
  await using etcd = await startEtcd();
  const defaults = {
    endpoints: [etcd.endpoint],
    store: { provider: 'Local', bucket },
    snapshots: { schedule: QUIET_SCHEDULE, deltaPeriodMs: 500 },
  };
  writeFileSync(file, JSON.stringify({ defaults, clusters: [{ name: 'prod' }] }));
  writeFileSync(scratch.file('billing.yaml'), JSON.stringify({ ...defaults, name: 'billing' }));
  const reach = (url: string): string[] => ['--nats', url, '--nats-nkey', nkey('operator')];
  const apply = (url: string, ...flags: string[]) =>
    run('apply', '--config', file, ...reach(url), '--nats-ops-nkey', nkey('operator-ops'), ...flags);
  /** Writes while the services are stopped, and runs them until both clusters have all revisions in one range. */
  const backUp = async (url: string, seed: number): Promise<void> => {
    const { revision } = await hardLoad({
      endpoints: etcd.endpoints,
      seed,
      operations: 8,
      writers: 1,
      valueBytesMax: 100,
      without: ['compact'],
    });
    await using services = new AsyncDisposableStack();
    for (const name of ['scheduler', 'uploader', 'watcher']) {
      const paths = { ETCD_OPS_STATE_DIR: scratch.file(name), ETCD_OPS_SPOOL_DIR: scratch.file(`${name}-spool`) };
      services.use(startService(name, { ETCD_OPS_NATS_URL: url, ETCD_OPS_NATS_NKEY_FILE: nkey(name), ...paths }));
    }
    const store = new LocalStore(bucket);
    for (const cluster of ['prod', 'billing']) {
      const ends = async () => restorableRanges(await readInventory(store, cluster)).map(({ to }) => to);
      await eventually(async () => (await ends()).some((to) => to >= revision), { timeoutMs: 90_000 });
      expect(await ends()).toHaveLength(1);
      await eventually(() => readFileSync(`${bucket}/${cluster}/cluster.json`, 'utf8').includes('"spec"'));
    }
  };
  await apply(one.url);
  await run('cluster', 'add', '--file', scratch.file('billing.yaml'), ...reach(one.url));
  await backUp(one.url, 1);

  expect(await run('nats-config', '--dir', dir, '--node', NODES.join(','))).toContain('fleet rebuild');
  await one.stop();
  await using three = await startNodes(dir, { version: VERSION, nkeySeed });
  const urls = three.urls.join(',');
  const applied = await apply(urls, '--replicas', '3', '--wait', '60s');
  expect(applied).toContain('backups of billing, which this fleet does NOT back up');
  await run(.../^ {2}etcd-ops (fleet rebuild .*)$/m.exec(applied)![1]!.split(' '), '--yes');
  await backUp(urls, 2);

  expect(await apply(urls)).not.toContain('billing');
  for (const role of ['operator', 'operator-ops']) {
    await using bus = await connectBus({
      url: three.urls,
      name: role,
      inboxPrefix: inboxPrefix(role),
      nkeyFile: nkey(role),
    });
    const streams = await observeStreams(bus, () => true);
    expect(new Set([...streams.values()].map(({ replicas }) => replicas))).toEqual(new Set([3]));
  }
});
