import type { Assessment } from '@etcd-ops/health/members';
import { sampleCluster } from '@etcd-ops/health/testing';
import { createMetrics } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { HealthMetrics } from './health-metrics.ts';

const metrics = createMetrics('test');
const health = new HealthMetrics(metrics);

async function series(): Promise<Record<string, number>> {
  const lines = [...(await metrics.text()).matchAll(/^etcdops_cluster_(\S+) (\S+)$/gm)];
  return Object.fromEntries(
    lines.map(([, name, value]) => [name!.replace(/cluster="prod",?/, '').replace('{}', ''), Number(value)]),
  );
}

async function seriesOf(assessment: Assessment | undefined): Promise<Record<string, number>> {
  health.assessed('prod', assessment);
  return await series();
}

test('shows what is known of a cluster, and nothing of what is not', async () => {
  const full = sampleCluster(
    [{ quotaBytes: 4_000_000 }, { quotaBytes: 2_500_000 }, {}],
    [{ memberId: 2n, kind: 'NOSPACE' }],
  );
  expect(await seriesOf(full)).toEqual({
    assessed: 1,
    has_leader: 1,
    members_differ: 0,
    quota_used_ratio: 0.8,
    'alarm{alarm="NOSPACE"}': 1,
    'alarm{alarm="CORRUPT"}': 0,
  });
  expect(await seriesOf(sampleCluster([{}, {}, { status: { revision: 3 } }]))).toMatchObject({ members_differ: 1 });
  expect(await seriesOf(sampleCluster([{}, {}, { answers: false }]))).not.toHaveProperty('members_differ');
  expect(await seriesOf(sampleCluster([{}, { answers: false }, { answers: false }]))).toMatchObject({ has_leader: 0 });
  expect(await seriesOf(undefined)).toEqual({ assessed: 0 });
});

test('counts the days of a certificate, until another watcher takes the cluster', async () => {
  health.certificates('prod', [{ certificate: 'server', endpoint: 'a:1', endMs: Date.now() - 3 * 86_400_000 }]);
  expect(await series()).toMatchObject({
    'certificate_expiry_days{certificate="server",endpoint="a:1"}': expect.closeTo(-3, 1),
  });
  health.forget('prod');
  expect(await series()).toEqual({});
});
