import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { etcdWarnings, sharedEndpoints } from './cluster-warnings.ts';

function spec(name: string, ...endpoints: string[]): ClusterSpec {
  const store = { provider: 'Local', bucket: '/backups' } as const;
  return clusterSpecSchema.parse({ version: 1, name, endpoints, store, timeouts: { connectMs: 500 } });
}

test("warns about endpoints of other clusters in any notation, but not about the cluster's own", () => {
  const others = [
    spec('one', 'http://ETCD-1:2379', 'etcd-2:2379'),
    spec('two', 'etcd-3:2379'),
    spec('new', 'etcd-1:2379'),
  ];
  expect(sharedEndpoints(spec('new', 'https://etcd-1:2379', 'etcd-4:2379'), others)).toEqual([
    {
      en: 'the endpoint https://etcd-1:2379 already belongs to the cluster one',
      zh: 'https://etcd-1:2379 已属于集群 one',
    },
  ]);
  expect(sharedEndpoints(spec('new', 'etcd-4:2379'), others)).toEqual([]);
});

test('an unreachable etcd causes a warning, or a failure with --check', async () => {
  // No server can listen on this port.
  const nowhere = spec('new', '127.0.0.1:1');
  expect(await etcdWarnings(nowhere, { check: false })).toMatchObject([
    { en: expect.stringMatching(/cannot be backed up from this host/) as string },
  ]);
  await expect(etcdWarnings(nowhere, { check: true })).rejects.toMatchObject({ code: 'ETCD_UNREACHABLE' });
});
