/**
 * Measures the chart's operator on a real API server: the time from `kubectl apply` to the first full snapshot, and the cost of many
 * backups.
 *
 *     bin/bench operator [--backups 1000] [--namespaces 100] [--seconds 10]
 *
 * Status updates are counted in four periods of `--seconds` each.
 */
import { readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { clusterSpecs, connectBus, inboxPrefix } from '@etcd-ops/bus';
import { ACCOUNT, manifest, InstalledChart, OWN_NAMESPACE, resourcePath, secret } from '@etcd-ops/test';
import { eventually, startEtcd } from '@etcd-ops/test-kit';

const { values } = parseArgs({
  options: {
    backups: { type: 'string', default: '1000' },
    namespaces: { type: 'string', default: '100' },
    seconds: { type: 'string', default: '10' },
  },
});
const [backups, namespaces] = [Number(values.backups), Number(values.namespaces)];
const WAIT = { timeoutMs: 300_000, intervalMs: 100 };
/** The clock of /proc/<pid>/stat. */
const TICKS_PER_SECOND = 100;

await using chart = await InstalledChart.start({ isQuick: false });
const { call } = chart.kubernetes;
const { endpoint, region } = chart.s3;
const cpuSeconds = (pid: number): number => {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ');
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
};
const peakMegabytes = (of: number): number =>
  Math.round((Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${of}/status`, 'utf8'))![1]) * 1024) / 1e6);

await using etcd = await startEtcd();
await chart.addTenant('first');
const appliedMs = performance.now();
await chart.apply(
  'first',
  secret('store', { accessKeyID: ACCOUNT.accessKeyId, secretAccessKey: ACCOUNT.secretAccessKey }),
  manifest('EtcdStore', 'own', {
    provider: 'S3',
    bucket: 'other',
    endpoint,
    region,
    credentials: { secretName: 'store' },
  }),
  manifest('EtcdBackup', 'etcd', { etcd: { endpoints: [etcd.endpoint] }, store: { name: 'own' } }),
);
await eventually(() => chart.logs().some(([, log]) => log.includes('"full-stored"')), WAIT);
const firstFullSeconds = (performance.now() - appliedMs) / 1000;
await chart.untilReady('first/etcdbackups/etcd');
const readySeconds = (performance.now() - appliedMs) / 1000;
const servicesMegabytes = Object.fromEntries(
  [...chart.services].map(([name, pod]) => [name, peakMegabytes(pod.containers.get(name)!.pid)]),
);
console.log({ firstFullSeconds, readySeconds, servicesMegabytes, load: loadavg()[0], cores: availableParallelism() });

// The backups below have no etcd, so nothing captures them.
for (const [name, pod] of chart.services) if (name !== 'restorer') await pod.kill();
for (let index = 0; index < namespaces; index++) {
  await call('POST', '/api/v1/namespaces', { metadata: { name: `tenant-${index}` } });
  await call('POST', `/api/v1/namespaces/tenant-${index}/secrets`, secret('root', { password: `of tenant ${index}` }));
}
await chart.operator.kill();
for (let index = 0; index < backups; index++) {
  const spec = { etcd: { service: { name: `etcd-${index}` }, auth: { password: { secretName: 'root' } } } };
  await call(
    'POST',
    resourcePath(`tenant-${index % namespaces}/etcdbackups`),
    manifest('EtcdBackup', `etcd-${index}`, spec),
  );
}
const changes = chart.kubernetes.watch('/apis/etcd-ops.io/v1alpha1/etcdbackups');
const nkeyFile = join(chart.pods.secretFolder(OWN_NAMESPACE, 'nats-operator'), 'user.nk');
await using bus = await connectBus({
  url: `nats://${chart.nats.address}:4222`,
  name: 'bench',
  nkeyFile,
  inboxPrefix: inboxPrefix('operator'),
});
const beganMs = performance.now();
await chart.killOperator();
const { pid } = chart.operator.containers.get('operator')!;
await eventually(async () => (await clusterSpecs(bus).keys()).length > backups, { ...WAIT, intervalMs: 1_000 });
console.log({
  backups,
  namespaces,
  reconciledSeconds: (performance.now() - beganMs) / 1000,
  operatorCpuSeconds: cpuSeconds(pid),
  load: loadavg()[0],
});

let statusesPerSecondMax = 0;
const written = (): number => changes.filter(({ type }) => type === 'MODIFIED').length;
for (let period = 0; period < 4; period++) {
  const [before, sinceMs] = [written(), performance.now()];
  await sleep(Number(values.seconds) * 1_000);
  statusesPerSecondMax = Math.max(statusesPerSecondMax, (1000 * (written() - before)) / (performance.now() - sinceMs));
}
console.log({ statusesPerSecondMax, operatorPeakMegabytes: peakMegabytes(pid) });
