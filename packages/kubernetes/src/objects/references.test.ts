import { expect, test } from 'vitest';
import { locateObject } from './object-key.ts';
import { referencesOf } from './references.ts';
import type { JsonObject } from './stored-object.ts';
import { claimKeysOf } from './workload-claims.ts';

const POD = {
  spec: {
    serviceAccountName: 'default',
    imagePullSecrets: [{ name: 'pull' }],
    initContainers: [{ env: [{ valueFrom: { secretKeyRef: { name: 'init' } } }] }],
    containers: [{ envFrom: [{ configMapRef: { name: 'extra', optional: true } }] }],
    volumes: [
      { persistentVolumeClaim: { claimName: 'shared' } },
      { projected: { sources: [{ secret: { name: 'tls' } }] } },
    ],
  },
};
const OF_POD =
  'configmaps/shop/extra? persistentvolumeclaims/shop/shared secrets/shop/init secrets/shop/pull secrets/shop/tls';
const locationOf = (plural: string) => locateObject(`/registry/${plural}/shop/db`)!;

test.for<[string, JsonObject, needs: string]>([
  ['pods', POD, OF_POD],
  ['deployments', { spec: { template: POD } }, OF_POD],
  ['cronjobs', { spec: { jobTemplate: { spec: { template: POD } } } }, OF_POD],
  ['replicasets', { spec: { replicas: 0, template: POD } }, ''],
  [
    'rolebindings',
    {
      roleRef: { kind: 'ClusterRole', name: 'view' },
      subjects: [{ kind: 'ServiceAccount', name: 'ci', namespace: 'other' }],
    },
    'clusterroles/view serviceaccounts/other/ci?',
  ],
])('one of the %s needs what it names, and may lack what is optional (%#)', ([plural, object, needs]) => {
  const found = referencesOf(locationOf(plural), object).map(({ key, isOptional }) => key + (isOptional ? '?' : ''));
  expect(found.toSorted().join(' ').replaceAll('/registry/', '')).toBe(needs);
});

test('the claims of a StatefulSet are those that it names, and one for each replica from its first ordinal on', () => {
  const spec = {
    replicas: 2,
    ordinals: { start: 5 },
    template: POD,
    volumeClaimTemplates: [{ metadata: { name: 'data' } }],
  };
  expect(claimKeysOf(locationOf('statefulsets'), { spec })).toEqual(
    ['shared', 'data-db-5', 'data-db-6'].map((name) => `/registry/persistentvolumeclaims/shop/${name}`),
  );
});
