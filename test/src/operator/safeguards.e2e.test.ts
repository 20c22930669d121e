import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { openStore, readClusterRecord, repositoryHead, standingRetentions, type ObjectStore } from '@etcd-ops/core';
import { eventually, QUIET_SCHEDULE, skipFor, startEtcd, type TestEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { missingForChart } from '../deploy/helm-release.ts';
import { beforeSuite, Keys, runCli, startCli, type RunningCli } from '../fixture/index.ts';
import { InstalledChart, manifest, OWN_NAMESPACE, WAIT } from './installed-chart.ts';

const BACKUP = 'shop/etcdbackups/etcd';
const CLUSTER = 'shop_etcd';
const RENEW_MS = 5_000;
const RENEWALS = { ETCD_OPS_WRITER_RENEW_MS: String(RENEW_MS) };
/** This covers the life of a writer record and the longest pause between two sessions. */
const TAKEOVER_MS = 10 * RENEW_MS;

/** The tests share one EtcdBackup, so each depends on the earlier tests. They run each confirmation exactly as it is printed. */
describe('the safeguards of an EtcdBackup', skipFor(missingForChart()), () => {
  let started: AsyncDisposableStack;
  let chart: InstalledChart;
  let etcd: TestEtcd;
  let copy: TestEtcd;
  let store: ObjectStore;
  let rival: RunningCli;

  const declare = (fields: object = {}) => {
    const spec = { etcd: { endpoints: etcd.endpoints }, schedule: QUIET_SCHEDULE, deltaPeriod: '1s', ...fields };
    return chart.apply('shop', manifest('EtcdBackup', 'etcd', spec));
  };
  const record = async () => (await readClusterRecord(store, CLUSTER))!;
  const timeline = async () => (await repositoryHead(store, CLUSTER))?.newestTimeline;
  const storeWrite = async (of: TestEtcd, inTimeline: number): Promise<void> => {
    const revision = await new Keys(of).put('/who', of.endpoint);
    const isStored = async () => {
      expect(await repositoryHead(store, CLUSTER)).toMatchObject({ timeline: inTimeline, revision });
      return true;
    };
    await eventually(isStored, WAIT);
  };
  const untilHealthSays = async (words: string): Promise<string> => {
    const says = ({ type, message }: { type: string; message: string }) =>
      type === 'Healthy' && message.includes(words);
    return (await chart.until(BACKUP, ({ conditions = [] }) => conditions.some(says))).conditions!.find(says)!.message;
  };
  const annotateAs = (message: string) =>
    chart.kubectl('shop', .../`kubectl -n shop (annotate .*?)`/.exec(message)![1]!.split(' '));
  const rivalState = () => ['--state-dir', join(chart.directory, 'rival')];
  const startRival = async (): Promise<void> => {
    const { endpoint, region } = chart.s3;
    const flags = {
      bucket: 's3://backups',
      'store-endpoint': endpoint,
      'store-region': region,
      'store-credentials-dir': chart.pods.secretFolder(OWN_NAMESPACE, 'store'),
      'cluster-name': CLUSTER,
      endpoints: copy.endpoint,
      'delta-snapshot-period': '1s',
      http: '127.0.0.1:0',
    };
    const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    rival = started.use(startCli(['snapshot', ...words, ...rivalState()], { env: RENEWALS }));
    await eventually(() => rival.errors().includes('takeOver='), WAIT);
  };

  beforeSuite(async (owned) => {
    started = owned;
    chart = owned.use(await InstalledChart.start({ preset: 'recommended', settings: RENEWALS }));
    await chart.addTenant('shop');
    etcd = owned.use(await startEtcd());
    copy = owned.use(await startEtcd());
    const { endpoint, region } = chart.s3;
    const credentials = { directory: chart.pods.secretFolder(OWN_NAMESPACE, 'store') };
    store = owned.use(await openStore({ provider: 'S3', bucket: 'backups', endpoint, region, credentials }));
  });

  test('a new one gets the preset, and keeps it when NATS loses its volume', async () => {
    await declare();
    await chart.untilReady(BACKUP);
    await chart.loseNats();
    await storeWrite(etcd, 1);
    await chart.untilReady(BACKUP);
    expect((await record()).spec).toMatchObject({ retention: { maxBackups: 7 } });
  });

  test('a retention of a minute waits for its confirmation', async () => {
    await declare({ retention: { keepWithin: '1m' } });
    const message = await untilHealthSays('confirm-retention');
    expect(message).toMatch(
      /Previous: the newest 7 full snapshots.* New: full snapshots no older than 1m.* applies until you confirm/,
    );
    await annotateAs(message);
    await untilHealthSays('can be restored');
    expect(standingRetentions(await record())).toEqual([]);
  });

  test('another history stays out while it is suspended, and takes over when it is deleted', async () => {
    await startRival();
    await declare({ suspend: true });
    await delay(TAKEOVER_MS);
    expect(await timeline()).toBe(1);
    await chart.kubectl('shop', 'delete', 'etcdbackup', 'etcd');
    await storeWrite(copy, 2);
  });

  test('a displaced one takes its repository back on request', async () => {
    await declare();
    const message = await untilHealthSays('take-over');
    expect(message).toContain('originally held the backups of this etcd');
    expect(message).not.toContain('--cluster-name');
    rival.child.kill('SIGTERM');
    await rival.result;
    await annotateAs(message);
    await storeWrite(etcd, 3);
  });

  test('so does a daemon', async () => {
    await startRival();
    const { stdout } = await runCli(['status', ...rivalState()]);
    await declare({ suspend: true });
    const takeOverCommand = await runCli(/etcd-ops (cluster edit [^`\n]*)/.exec(stdout)![1]!.split(' '));
    expect(takeOverCommand.exitCode, takeOverCommand.stderr).toBe(0);
    await storeWrite(copy, 4);
  });
});
