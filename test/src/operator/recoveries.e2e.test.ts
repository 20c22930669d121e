import { readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { openStore, readRetentionRecords } from '@etcd-ops/core';
import { createAuthority, findBinary, QUIET_SCHEDULE, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { missingForChart } from '../deploy/helm-release.ts';
import { beforeSuite, Keys, startDaemon } from '../fixture/index.ts';
import { EtcdNode, MEMBER_HOSTS } from './etcd-node.ts';
import { expectHealthyBackup } from './expect-healthy-backup.ts';
import { ACCOUNT, InstalledChart, manifest, OWN_NAMESPACE, secret, type Status } from './installed-chart.ts';

const missing = missingForChart() ?? (findBinary('etcd', '3.5') === undefined ? 'no etcd 3.5' : undefined);

describe('an EtcdBackup after a restore', skipFor(missing), () => {
  let started: AsyncDisposableStack;
  let chart: InstalledChart;

  /** Starts an empty etcd in a new namespace, and declares its backup. */
  const startTenant = async (namespace: string): Promise<EtcdNode> => {
    await chart.addTenant(namespace);
    const subjectAltName = ['127.0.0.1', ...MEMBER_HOSTS].map((host) => `IP:${host}`).join(',');
    const tls = createAuthority(chart.directory, namespace).issue(`${namespace}-member`, { subjectAltName });
    const files = Object.entries({ 'ca.crt': tls.caFile, 'tls.crt': tls.certFile, 'tls.key': tls.keyFile });
    const node = await EtcdNode.create(chart, namespace, tls);
    const client = secret('etcd-client', Object.fromEntries(files.map(([key, path]) => [key, readFileSync(path)])));
    await chart.apply(namespace, node.statefulSet('Parallel'), client);
    await started.use(node).startMembers();
    const etcd = { endpoints: node.endpoints, tls: { secretName: 'etcd-client' } };
    await chart.apply(namespace, manifest('EtcdBackup', 'etcd', { etcd, schedule: QUIET_SCHEDULE, deltaPeriod: '1s' }));
    return node;
  };
  const restore = async (namespace: string, node: EtcdNode, fields: object = {}): Promise<Status> => {
    const spec = { backupName: 'etcd', restore: { statefulSetName: 'etcd', ...fields } };
    await chart.apply(namespace, manifest('EtcdTask', 'back', spec));
    await chart.approve(`${namespace}/etcdtasks/back`);
    await node.passRestore();
    return await chart.untilPhase(`${namespace}/etcdtasks/back`, 'Succeeded');
  };
  const untilUnhealthy = (namespace: string, words: string) =>
    chart.until(`${namespace}/etcdbackups/etcd`, ({ conditions = [] }) =>
      conditions.some(
        ({ type, status, message }) => type === 'Healthy' && status === 'False' && message.includes(words),
      ),
    );
  const retire = async (namespace: string, node: EtcdNode): Promise<void> => {
    await chart.kubectl(namespace, 'delete', 'etcdbackup', 'etcd');
    await node[Symbol.asyncDispose]();
  };

  beforeSuite(async (owned) => {
    started = owned;
    chart = owned.use(await InstalledChart.start());
  });

  test('is healthy once a lost etcd is recovered under a new cluster id', async () => {
    const node = await startTenant('shop');
    for (let order = 0; order < 8; order++) await node.put(`/orders/${order}`, 'paid');
    const revision = await node.put('/orders/last', 'paid');
    await expectHealthyBackup(chart, 'shop', revision);

    await chart.kubectl('shop', 'delete', 'statefulset', 'etcd');
    await node.stopMembers();
    for (const index of MEMBER_HOSTS.keys()) await rm(node.dataDirOf(`etcd-${index}`), { recursive: true });
    await chart.apply('shop', node.statefulSet('Parallel', 'second'));
    await node.startMembers();
    await untilUnhealthy('shop', `"to":{"timeline":1,"revision":${revision}}`);

    expect(await restore('shop', node)).toMatchObject({
      plan: { timeline: 1, revision },
      stoppedAt: expect.any(String),
    });
    expect(await node.get('/orders/last')).toBe('paid');
    await expectHealthyBackup(chart, 'shop', await node.put('/orders/next', 'paid'));
    await retire('shop', node);
  });

  test('is healthy after a move to another namespace', async () => {
    const node = await startTenant('moved');
    await chart.untilReady('moved/etcdbackups/etcd');
    const { endpoint, region } = chart.s3;
    const location = { provider: 'S3', bucket: 'backups', endpoint, region };
    await chart.apply(
      'moved',
      secret('bucket', { accessKeyID: ACCOUNT.accessKeyId, secretAccessKey: ACCOUNT.secretAccessKey }),
      manifest('EtcdStore', 'former', { ...location, credentials: { secretName: 'bucket' } }),
    );
    await restore('moved', node, { source: { store: { name: 'former' }, repository: 'shop_etcd' } });
    expect(await node.get('/orders/next')).toBe('paid');
    await expectHealthyBackup(chart, 'moved', await node.put('/orders/moved', 'paid'));
    await retire('moved', node);
  });

  test('has pinned nothing in a repository that another cluster writes', async () => {
    await using production = await startEtcd();
    await new Keys(production).put('/who', 'production');
    const { endpoint, region } = chart.s3;
    const directory = chart.pods.secretFolder(OWN_NAMESPACE, 'store');
    const stateDir = join(chart.directory, 'production');
    const flags = Object.entries({
      bucket: 's3://backups',
      'store-endpoint': endpoint,
      'store-region': region,
      'store-credentials-dir': directory,
      'cluster-name': 'drill_etcd',
      endpoints: production.endpoint,
      'state-dir': stateDir,
    }).map(([name, value]) => `--${name}=${value}`);
    await using _ = await startDaemon(flags, { stateDir, cluster: 'drill_etcd' });
    const node = await startTenant('drill');
    await untilUnhealthy('drill', 'another daemon');

    const { plan, result } = await restore('drill', node);
    expect(await node.get('/who')).toBe('production');
    expect(plan).toMatchObject({
      warnings: expect.arrayContaining([expect.stringContaining('cannot pin (keep) the current state')]),
    });
    await using store = await openStore({
      provider: 'S3',
      bucket: 'backups',
      endpoint,
      region,
      credentials: { directory },
    });
    expect([result?.['pin'], (await readRetentionRecords(store, 'drill_etcd')).pins]).toEqual([undefined, []]);
  });
});
