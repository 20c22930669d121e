import { expect, test } from 'vitest';
import type { JsonObject } from '@etcd-ops/kubernetes/objects';
import { findBlockers } from './blocked-namespace.ts';

const OBJECTS: Record<string, JsonObject> = {
  '/registry/argoproj.io/applications/argocd/shop': { metadata: { finalizers: ['argoproj.io/resources'] } },
  '/registry/services/specs/argocd/web': { metadata: { finalizers: ['example.com/balancer'] } },
  '/registry/pods/argocd/stopping': { metadata: {} },
};

async function blockersWith(open: Record<string, string>, finalizers: string[] = []) {
  const conditions = Object.entries(open).map(([type, message]) => ({ type, message, status: 'True' }));
  const metadata = { deletionTimestamp: '2026-11-20T06:00:00Z', finalizers };
  return await findBlockers(
    'argocd',
    { metadata, spec: { finalizers: ['kubernetes'] }, status: { conditions } },
    {
      root: '/registry',
      likelyKinds: [{ plural: 'services', group: '', kindPrefix: '/registry/services/specs/' }],
      list: async ({ kindPrefix }) => Object.entries(OBJECTS).filter(([key]) => key.startsWith(kindPrefix)),
    },
  );
}

test('the kinds that the namespace controller names lead to the objects and their finalizers', async () => {
  const remaining = ['applications.argoproj.io', 'pods.', 'services.'].map((one) => `${one} has 1 resource instances`);
  const message = `Some resources are remaining: ${remaining.join(', ')}`;
  expect(await blockersWith({ NamespaceContentRemaining: message })).toEqual({
    name: 'argocd',
    since: '2026-11-20T06:00:00.000Z',
    holders: [
      { key: '/registry/argoproj.io/applications/argocd/shop', finalizers: ['argoproj.io/resources'] },
      { key: '/registry/services/specs/argocd/web', finalizers: ['example.com/balancer'] },
    ],
  });
});

test('before the controller reports, the likely kinds and the namespace itself are searched', async () => {
  expect((await blockersWith({}, ['example.com/billing'])).holders.map(({ key }) => key)).toEqual([
    '/registry/namespaces/argocd',
    '/registry/services/specs/argocd/web',
  ]);
});

test('a namespace that no object holds has the words of the controller', async () => {
  const message = 'Discovery failed for some groups, 1 failing: metrics.k8s.io/v1beta1';
  expect(await blockersWith({ NamespaceDeletionDiscoveryFailure: message })).toMatchObject({ holders: [], message });
});
