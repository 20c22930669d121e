import { rm, writeFile } from 'node:fs/promises';
import { callApi, pinAnswerSchema } from '@etcd-ops/bus';
import { readRetentionRecords } from '@etcd-ops/core';
import { eventually, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  AGE_KEY,
  bootRestored,
  connectTasks,
  Keys,
  Repository,
  runCliOk,
  startBackedUpEtcd,
  startCli,
  type BackedUpEtcd,
} from '../fixture/index.ts';
import { expectHealthy, scrape } from '../observe/expect-healthy.ts';
import type { Sample } from '../observe/firing-alerts.ts';

const HTTP = ['--http', '127.0.0.1:0'];

async function putOrders(keys: Keys, value: string, count = 20): Promise<void> {
  for (let order = 0; order < count; order++) await keys.put(`/orders/${order}`, value);
}

/** Stops etcd, replaces its data, and waits until a write of the new etcd is stored after a full snapshot. */
async function replaceData(cluster: BackedUpEtcd, fill: () => Promise<unknown>): Promise<void> {
  const { etcd, keys, repository, daemon } = cluster;
  const fulls = (await repository.fulls()).length;
  await etcd.kill();
  await fill();
  await etcd.restart();
  await eventually(async () => (await repository.fulls()).length > fulls);
  await daemon.tasks.done('full');
  await keys.put('/mark', String(fulls));
  await cluster.store();
}

/** The token decides the cluster id. */
async function restoreInto({ etcd }: BackedUpEtcd, token: string, flags: readonly string[]): Promise<void> {
  await rm(etcd.dataDir, { recursive: true });
  const member = [`--data-dir=${etcd.dataDir}`, '--name=m1', `--initial-cluster=${etcd.initialCluster}`];
  const peers = [`--initial-advertise-peer-urls=${etcd.peerUrls[0]}`, `--initial-cluster-token=${token}`];
  await runCliOk(['restore', ...member, ...peers, ...flags]);
}

/** Expects the problems of `status`, and the labels of the metrics of gaps and lost keys. Without problems, no alert may fire. */
async function expectAlarms({ repository, daemon }: BackedUpEtcd, problems: string[], metrics: string[] = []) {
  const justified = ['nothing-proven'];
  if (problems.length === 0) {
    return await expectHealthy({ targets: [daemon], run: (words) => repository.run(words), justified });
  }
  const labelsOf = (samples: Sample[], name: RegExp, label: RegExp): string[] =>
    samples
      .flatMap((one) => (name.test(one.name) && one.value > 0 ? (label.exec(one.labels)?.[1] ?? []) : []))
      .toSorted();
  const unjustified = (ids: string[]): string[] => ids.filter((id) => !justified.includes(id));
  await eventually(
    async () => {
      const samples = await scrape(daemon);
      expect({
        problems: unjustified(labelsOf(samples, /_problem$/, /id="(.*?)"/)),
        metrics: labelsOf(samples, /_last_(?:start|loss)_/, /"(gap|keys|cluster)"/),
      }).toEqual({ problems, metrics });
    },
    { timeoutMs: 90_000, intervalMs: 500 },
  );
  const { stdout } = await repository.run(['status', '-o', 'json']);
  const { clusters } = JSON.parse(stdout) as { clusters: { problems: { id: string }[] }[] };
  expect(unjustified(clusters[0]!.problems.map(({ id }) => id))).toEqual(problems);
}

describe('the alarms after a restore', { ...skipFor(missingServers()), timeout: 300_000 }, () => {
  test.for(['plain', 'encrypted'])(
    'end with each of two recoveries of %s backups under a new cluster id',
    async (kind) => {
      await using scratch = tempDir();
      await writeFile(scratch.file('key'), AGE_KEY.identity, { mode: 0o600 });
      const [sealing, opening] =
        kind === 'plain'
          ? [[], []]
          : [[`--encryption-recipients=${AGE_KEY.recipient}`], [`--identity-file=${scratch.file('key')}`]];
      await using cluster = await startBackedUpEtcd({
        flags: [...HTTP, ...sealing],
        prepare: (keys) => putOrders(keys, 'paid'),
      });
      const { etcd, keys, repository } = cluster;
      await using empty = await startEtcd();
      await empty.etcdctl('snapshot', 'save', scratch.file('empty.db'));

      for (const [timeline, token] of [
        [1, 'second'],
        [2, 'third'],
      ] as const) {
        await keys.put('/last', token);
        await cluster.store();
        await replaceData(cluster, () =>
          restoreInto(cluster, token, ['--no-bump', '--from-file', scratch.file('empty.db')]),
        );
        await expectAlarms(cluster, ['keys-lost'], ['keys']);
        const lost = [...repository.flags, ...opening, `--timeline=${timeline}`];
        await replaceData(cluster, () => restoreInto(cluster, token, lost));
        expect([await keys.get('/last'), (await repository.fulls()).at(-1)?.timeline]).toEqual([token, timeline + 1]);
        await expectAlarms(cluster, []);
      }
      await repository.json(['check', '--endpoints', etcd.endpoint, ...opening]);
    },
  );

  test('do not take data from elsewhere for a gap, but the changes that were missed', async () => {
    await using cluster = await startBackedUpEtcd({ flags: HTTP, prepare: (keys) => putOrders(keys, 'staging') });
    const { etcd, keys, repository, scratch } = cluster;
    await using production = await startEtcd();
    const source = new Repository(scratch.file('production'));
    await putOrders(new Keys(production), 'production', 30);
    await source.backUp(production);
    await replaceData(cluster, () => restoreInto(cluster, etcd.token, [...source.flags]));
    await expectAlarms(cluster, []);

    await using other = await startEtcd();
    await putOrders(new Keys(other), 'of a file', 25);
    await other.etcdctl('snapshot', 'save', scratch.file('other.db'));
    await replaceData(cluster, () =>
      restoreInto(cluster, etcd.token, [
        '--from-file',
        scratch.file('other.db'),
        '--bump-revision=100000000000',
        '--mark-compacted',
      ]),
    );
    await expectAlarms(cluster, []);

    const whole = await keys.revision();
    await keys.deletePrefix('/orders/');
    await cluster.store();
    await expectAlarms(cluster, ['deletion']);
    await replaceData(cluster, () => restoreInto(cluster, etcd.token, [...repository.flags, `--revision=${whole}`]));
    await expectAlarms(cluster, []);
    expect(await repository.json(['list'])).toMatchObject({ gaps: [] });

    // This copy of the member goes on where no daemon captures it, and then replaces the member.
    await etcd.etcdctl('snapshot', 'save', scratch.file('member.db'));
    await using unseen = await bootRestored(['--from-file', scratch.file('member.db')]);
    await putOrders(new Keys(unseen), 'never captured', 30);
    await unseen.etcdctl('snapshot', 'save', scratch.file('ahead.db'));
    await replaceData(cluster, () =>
      restoreInto(cluster, etcd.token, [
        '--from-file',
        scratch.file('ahead.db'),
        '--bump-revision=1000000000',
        '--mark-compacted',
      ]),
    );
    await expectAlarms(cluster, ['gap'], ['gap']);
    expect((await repository.inventory()).timelines).toHaveLength(1);
  });

  test('report revisions that were compacted before they were captured', async () => {
    await using cluster = await startBackedUpEtcd({ flags: HTTP, prepare: (keys) => putOrders(keys, 'paid') });
    const { etcd, scratch } = cluster;
    await etcd.etcdctl('snapshot', 'save', scratch.file('member.db'));
    await using unseen = await bootRestored(['--from-file', scratch.file('member.db')]);
    const keys = new Keys(unseen);
    await putOrders(keys, 'never captured');
    await keys.compact(await keys.revision());
    await unseen.etcdctl('snapshot', 'save', scratch.file('ahead.db'));
    await replaceData(cluster, () => restoreInto(cluster, etcd.token, ['--from-file', scratch.file('ahead.db')]));
    await expectAlarms(cluster, ['gap'], ['gap']);
  });
});

test('a refused daemon pins nothing in the repository of another cluster', skipFor(missingServers()), async () => {
  await using cluster = await startBackedUpEtcd({ prepare: (keys) => putOrders(keys, 'paid') });
  const { repository, scratch, daemon } = cluster;
  await using drill = await startEtcd();
  const stateDir = scratch.file('drill');
  const flags = [`--bucket=${repository.bucket}`, '--cluster-name=prod', `--state-dir=${stateDir}`];
  await using refused = startCli(['snapshot', ...flags, `--endpoints=${drill.endpoint}`]);
  await refused.printed('REPOSITORY_IN_USE');
  await using tasks = await connectTasks({ stateDir });
  const pin = ({ bus }: typeof daemon.tasks) =>
    callApi(bus, 'pin', { cluster: 'prod', reason: 'a drill', revision: 5 }, { answer: pinAnswerSchema });
  await expect(pin(tasks)).rejects.toMatchObject({ code: 'REPOSITORY_IN_USE' });
  await drill.kill();
  await expect(pin(tasks), 'while a restore has stopped etcd').rejects.toMatchObject({ code: 'REPOSITORY_IN_USE' });
  const { id } = await pin(daemon.tasks);
  const { pins } = await readRetentionRecords(repository.store, 'prod');
  expect(pins.map(({ record }) => record.id)).toEqual([id]);
});
