import { clusterSpecSchema } from '@etcd-ops/bus';
import { fullKey, LocalStore } from '@etcd-ops/core';
import { faultyStore } from '@etcd-ops/core/testing';
import { createMetrics } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { collectGarbage, summarizeCollection } from './collect.ts';
import { createGcMetrics, updateMetrics } from './service.ts';

test('the metric counts every refusal, although the report lists only the first ones', async () => {
  await using dir = tempDir();
  const store = faultyStore(new LocalStore(dir.path));
  // Full snapshots without a manifest are removed. Only every second one is refused, because a run gives up after several in a row.
  for (let revision = 1; revision <= 50; revision++) {
    const key = fullKey({ cluster: 'prod', timeline: 1, revision, createdAtMs: revision, codec: 'none' });
    await store.put(key, Buffer.from('full'));
    if (revision % 2 === 0) store.faults.push({ call: 'delete', keyIncludes: key, nth: 0, kind: 'before' });
  }
  const spec = clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: ['etcd.invalid:2379'],
    store: { provider: 'Local', bucket: dir.path },
    retention: { maxBackups: 2, graceMs: 0 },
  });
  const tomorrowMs = Date.now() + 86_400_000;
  const report = await collectGarbage({
    store,
    spec,
    orphanGraceMs: 0,
    dryRun: false,
    now: () => tomorrowMs,
    signal: new AbortController().signal,
    sweep: async () => 0,
  });
  const metrics = createMetrics('test');
  metrics.addCluster('prod');
  updateMetrics(createGcMetrics(metrics), 'prod', report);
  expect(report.refused.problems).toHaveLength(20);
  expect(await metrics.text()).toMatch(/^etcdops_gc_refused_total\{.*\} 25$/m);
  expect(summarizeCollection(report)).not.toHaveProperty('refusals');
});
