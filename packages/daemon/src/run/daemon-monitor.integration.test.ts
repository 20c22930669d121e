import { readFile, writeFile } from 'node:fs/promises';
import { clusterKey, clusterSpecs, clusterSpecSchema, notificationSchema } from '@etcd-ops/bus';
import { notificationsSchema } from '@etcd-ops/alerting';
import { createLogger, createMetrics } from '@etcd-ops/service-kit';
import { eventually, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { DaemonMonitor } from './daemon-monitor.ts';

test(
  'a daemon that cannot start its NATS says so before it exits, and not again at each restart',
  skipFor(missingServers()),
  async () => {
    await using scratch = tempDir();
    await writeFile(scratch.file('nats'), 'This file is in the way of the folder.');
    const store = { provider: 'Local', bucket: scratch.file('store') };
    const cluster = clusterSpecSchema.parse({ version: 1, name: 'prod', endpoints: ['127.0.0.1:1'], store });
    const notifications = notificationsSchema.parse({
      command: ['/bin/sh', '-c', 'cat >> "$0"', scratch.file('sent')],
    });
    const options = { stateDir: scratch.path, notifications, logger: createLogger({ level: 'error', name: 'test' }) };
    for (let start = 0; start < 2; start++) {
      await using monitor = new DaemonMonitor({ ...options, cluster, reach: {} });
      const started = monitor.startDaemon({
        ...options,
        clusters: [cluster],
        restoreRoots: [],
        http: { host: '127.0.0.1', port: 0 },
      });
      await expect(started).rejects.toMatchObject({ code: 'DISK_FAILED' });
    }
    const calls = (await readFile(scratch.file('sent'), 'utf8')).trim().split('\n');
    expect(calls.flatMap((call) => notificationSchema.parse(JSON.parse(call)).happenings)).toMatchObject([
      { what: 'failure', problem: { id: 'no-daemon', state: 'open' }, text: expect.stringContaining('DISK_FAILED') },
    ]);
  },
);

test('a daemon whose only cluster was removed reports that', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const store = { provider: 'Local', bucket: scratch.file('store') };
  const cluster = clusterSpecSchema.parse({ version: 1, name: 'prod', endpoints: etcd.endpoints, store });
  const options = { stateDir: scratch.file('state'), logger: createLogger({ level: 'silent', name: 'test' }) };
  await using monitor = new DaemonMonitor({ ...options, cluster, reach: {} });
  const metrics = createMetrics('test');
  monitor.addTo(metrics);
  const http = { host: '127.0.0.1', port: 0 };
  await using daemon = await monitor.startDaemon({ ...options, clusters: [cluster], restoreRoots: [], http });
  const patience = { timeoutMs: 90_000, intervalMs: 500 };
  await eventually(async () => {
    const text = await metrics.text();
    expect(text).toContain('etcdops_invariant{cluster="prod"');
    expect(text).not.toContain('id="no-daemon"');
  }, patience);
  await clusterSpecs(daemon.bus).delete(clusterKey('prod'));
  await eventually(async () => expect(await metrics.text()).toContain('id="no-daemon"'), patience);
});
