import { randomBytes } from 'node:crypto';
import { eventually, skipFor, startEtcd, type TestEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { missingForChart } from '../deploy/helm-release.ts';
import { AGE_KEY, beforeSuite, Keys } from '../fixture/index.ts';
import { InstalledChart, manifest, secret } from '../operator/installed-chart.ts';
import { LimitGauge } from './limit-gauge.ts';

/** These are 300 MB, which is more than a pod may have in /tmp. */
const BULK = { folders: 300, keys: 100, valueBytes: 10_000 };
const BACKUP = 'shop/etcdbackups/etcd';

/** Each test needs those before it. */
describe("an etcd of 300 MB, within the chart's default limits", skipFor(missingForChart()), () => {
  let chart: InstalledChart;
  let etcd: TestEtcd;
  let keys: Keys;
  let gauge: LimitGauge;

  const createTask = async (name: string, spec: object): Promise<string> => {
    await chart.apply('shop', manifest('EtcdTask', name, { backupName: 'etcd', ...spec }));
    return `shop/etcdtasks/${name}`;
  };
  const untilStored = (revision: number) =>
    chart.until(BACKUP, ({ restorable }) => (restorable?.toRevision ?? 0) >= revision);
  const exceeded = () => gauge.peaks().filter((peak) => peak.usedMib > peak.limitMib);
  const usedMib = (name: string) => gauge.peaks().find((peak) => peak.name === name)?.usedMib;

  beforeSuite(async (owned) => {
    chart = owned.use(await InstalledChart.start({ isQuick: false }));
    await chart.addTenant('shop');
    await chart.apply('shop', secret('backup-key', { identity: AGE_KEY.identity }));
    etcd = owned.use(await startEtcd());
    keys = new Keys(etcd);
    for (let folder = 0; folder < BULK.folders; folder++) {
      // Half of a value is padding, because real ones compress well.
      const value = (): string =>
        randomBytes(BULK.valueBytes / 4)
          .toString('hex')
          .padEnd(BULK.valueBytes);
      await eventually(() =>
        keys.putAll(Array.from({ length: BULK.keys }, (_, n) => [`/bulk/${folder}/${n}`, value()])),
      );
    }
    gauge = owned.use(new LimitGauge(chart.pods));
  });

  test('is backed up and proven', async () => {
    const encryption = { recipients: [AGE_KEY.recipient], identity: { secretName: 'backup-key' } };
    await chart.apply('shop', manifest('EtcdBackup', 'etcd', { etcd: { endpoints: etcd.endpoints }, encryption }));
    await chart.untilReady(BACKUP);
    await untilStored(await keys.put('/orders/1', 'paid'));
    await chart.untilPhase(await createTask('proof', { prove: {} }), 'Succeeded');
    expect(exceeded()).toEqual([]);
    // The gauge must have seen the work, or it would pass with any limit.
    expect(usedMib('spool of restorer')).toBeGreaterThan(256);
    expect(usedMib('memory of restorer')).toBeGreaterThan(50);
  });

  test.for(['undelete', 'rollback'])('gets keys of its full back by %s', async (kind) => {
    const prefix = kind === 'undelete' ? '/bulk/7/' : '/bulk/8/';
    const [before, revision] = [await keys.values(prefix), await keys.revision()];
    await keys.deletePrefix(prefix);
    const task = await createTask(kind, { [kind]: { prefix, ...(kind === 'rollback' && { to: { revision } }) } });
    await chart.approve(task);
    await chart.untilPhase(task, 'Succeeded');
    expect(await keys.values(prefix)).toEqual(before);
    expect(exceeded()).toEqual([]);
  });
});
