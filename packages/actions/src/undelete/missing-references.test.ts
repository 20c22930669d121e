import { locateObject } from '@etcd-ops/kubernetes/objects';
import { expect, test } from 'vitest';
import { missingReferences } from './missing-references.ts';

function written(path: string, object: object | undefined) {
  const key = `/registry/${path}`;
  const value = object && Buffer.from(JSON.stringify({ apiVersion: 'v1', metadata: {}, ...object }));
  return { key: Buffer.from(key), object: locateObject(key), value };
}

const POD = {
  priorityClassName: 'high',
  serviceAccountName: 'app',
  volumes: [{ secret: { secretName: 'tls' } }, { configMap: { name: 'extra', optional: true } }],
  containers: [{ envFrom: [{ configMapRef: { name: 'conf' } }] }],
};

test('a plan names what its objects need, unless it exists afterwards or is optional', async () => {
  const present = ['/registry/serviceaccounts/shop/app', '/registry/configmaps/shop/conf'];
  const steps = [
    written('deployments/shop/web', { kind: 'Deployment', spec: { template: { spec: POD } } }),
    written('secrets/shop/tls', { kind: 'Secret' }),
    written('configmaps/shop/conf', undefined),
    written('rolebindings/shop/app', { kind: 'RoleBinding', roleRef: { kind: 'ClusterRole', name: 'reader' } }),
  ];
  const found = await missingReferences(steps, {
    existing: async (keys) => keys.filter((key) => present.includes(key)),
  });
  expect(found.missingReferences).toEqual([
    { key: '/registry/priorityclasses/high', neededBy: '/registry/deployments/shop/web' },
    { key: '/registry/configmaps/shop/conf', neededBy: '/registry/deployments/shop/web' },
    { key: '/registry/clusterroles/reader', neededBy: '/registry/rolebindings/shop/app' },
  ]);
});
