import { rmSync } from 'node:fs';
import { readSummary } from '@etcd-ops/bus';
import { eventually, missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCli, runCliOk, startBackedUpEtcd, startCli, startDaemon, type BackedUpEtcd } from '../fixture/index.ts';
import { expectHealthy, scrape, type MetricsTarget } from './expect-healthy.ts';
import { firingAlerts } from './firing-alerts.ts';
import { missingPrometheus } from './prometheus.ts';

const NEEDS = skipFor(missingServers() ?? missingPrometheus());
const WAIT = { timeoutMs: 90_000, intervalMs: 500 };
const FULL = 'etcdops_last_success_timestamp_seconds{cluster="prod",kind="full"}';
const DELTA = 'etcdops_last_success_timestamp_seconds{cluster="prod",kind="delta"}';
const REVISION = 'etcdops_last_revision{cluster="prod",kind="delta"}';
const TESTED = 'etcdops_last_proof_timestamp_seconds{cluster="prod",verdict="ok"}';
const DATA_LOST = 'EtcdOpsProblem{cluster="prod", outcome="intact", severity="critical"}';
const warning = (id: string): string => `EtcdOpsWarning{cluster="prod", id="${id}", severity="warning"}`;

async function valuesOf(target: MetricsTarget): Promise<Record<string, number>> {
  return Object.fromEntries((await scrape(target)).map(({ name, labels, value }) => [`${name}{${labels}}`, value]));
}

const flagsOf = ({ repository, etcd }: BackedUpEtcd): string[] => [...repository.flags, '--endpoints', etcd.endpoint];

/** Waits for a problem and for the start of a history, which a later task reports. Returns the alerts that then fire. */
async function alertsWith(target: MetricsTarget, id: string, cause: string): Promise<string[]> {
  const samples = await eventually(async () => {
    const scraped = await scrape(target);
    const isSet = (name: string, label: string): boolean =>
      scraped.some((one) => one.name === `etcdops_${name}` && one.labels.includes(label) && one.value > 0);
    return isSet('problem', `id="${id}"`) && isSet('last_start_timestamp_seconds', `cause="${cause}"`) && scraped;
  }, WAIT);
  return await firingAlerts([samples]);
}

test('a daemon without its state has the last backups and test restore of the repository', NEEDS, async () => {
  const beganSeconds = Date.now() / 1_000;
  await using cluster = await startBackedUpEtcd();
  const { etcd, keys, repository } = cluster;
  const [flags, { stateDir }] = [flagsOf(cluster), repository];
  await keys.put('a', '1');
  const revision = await cluster.store();
  await runCliOk(['verify', '--prove', '--against-cluster', '--record', ...flags]);
  await cluster.daemon.stop();
  const endedSeconds = Date.now() / 1_000;
  const expectStored = (target: MetricsTarget): Promise<void> =>
    eventually(async () => {
      const values = await valuesOf(target);
      for (const series of [FULL, DELTA, TESTED]) {
        expect(values[series], series).toBeGreaterThan(beganSeconds);
        expect(values[series], series).toBeLessThan(endedSeconds);
      }
      expect(values[REVISION]).toBe(revision);
    }, WAIT);

  rmSync(stateDir, { recursive: true });
  {
    await using daemon = await startDaemon(flags, { stateDir, withoutFull: true });
    await expectStored(daemon);
    await expectHealthy({ targets: [daemon], run: (words) => runCli([...words, ...repository.flags]) });
    await daemon.stop();
  }

  await etcd.kill();
  for (const role of [['--standby'], []]) {
    rmSync(stateDir, { recursive: true });
    await using daemon = startCli(['snapshot', ...role, ...flags]);
    await expectStored(daemon);
    await daemon.stop();
  }
});

test('a gap, and an etcd that came back empty, raise their alerts', NEEDS, async () => {
  await using cluster = await startBackedUpEtcd({
    prepare: (keys) => keys.putAll(Array.from({ length: 8 }, (_, n) => [`key-${n}`, 'value'])),
  });
  const { etcd, keys, repository } = cluster;
  await cluster.daemon.stop();
  for (const value of ['never', 'captured', 'at all']) await keys.put('a', value);
  await keys.compact(await keys.revision());
  await using daemon = await startDaemon(flagsOf(cluster), { stateDir: repository.stateDir });
  await daemon.tasks.store(await keys.put('a', 'after the gap'));
  expect(await alertsWith(daemon, 'gap', 'gap')).toEqual(expect.arrayContaining([DATA_LOST, warning('gap')]));

  await etcd.kill();
  rmSync(etcd.members[0]!.dataDir, { recursive: true });
  await etcd.restart();
  await daemon.tasks.untilStatus(({ last }) => readSummary('full', last['full']?.summary).timeline === 2);
  await daemon.tasks.runTask('delta');
  expect(await alertsWith(daemon, 'keys-lost', 'fork')).toEqual(
    expect.arrayContaining([DATA_LOST, warning('keys-lost'), 'EtcdOpsFork{cluster="prod", severity="warning"}']),
  );
  const { stdout } = await runCli(['status', ...repository.flags]);
  expect(stdout).toContain('Most keys are gone');
});
