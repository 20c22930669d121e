import { expect, test } from 'vitest';
import { withoutProvisionedVolumes } from '../../deleted/rest-of-accident.ts';
import type { SavedKeys } from '../read-saved-keys.ts';
import { receiveKeys } from '../sent-keys.ts';
import { describeVolumes } from './describe-volumes.ts';
import { oldDiskSteps, pauseSteps, policySteps } from './manual-steps.ts';

const [CLAIM, OTHER] = [
  '/registry/persistentvolumeclaims/shop/data-db-1',
  '/registry/persistentvolumeclaims/shop/data-db-10',
];

function savedWith(metadata: object, others = {}): SavedKeys {
  const set = { metadata, spec: { replicas: 2, volumeClaimTemplates: [{ metadata: { name: 'data' } }] } };
  const keys = Object.entries<object>({
    '/registry/statefulsets/shop/db': set,
    [CLAIM]: {},
    [OTHER]: {},
    ...others,
  }).map(([key, object]) => ({
    key: btoa(key),
    value: btoa(JSON.stringify({ apiVersion: 'v1', kind: 'Any', metadata: {}, ...object })),
    modRevision: 5,
    lease: '0',
  }));
  return receiveKeys({ facts: { revision: 7 }, keys, ttlSeconds: {} });
}

test.each([
  [
    { annotations: { 'argocd.argoproj.io/tracking-id': 'team_shop:apps/StatefulSet:shop/db' } },
    'argocd app set team/shop --sync-policy none',
  ],
  [
    { labels: { 'app.kubernetes.io/instance': '--help' }, managedFields: [{ manager: 'argocd-controller' }] },
    'argocd app set NAME --sync-policy none',
  ],
  [
    { labels: { 'helm.toolkit.fluxcd.io/name': 'db', 'helm.toolkit.fluxcd.io/namespace': 'shop' } },
    'flux suspend helmrelease db -n shop',
  ],
  [{ labels: { 'app.kubernetes.io/instance': 'shop' } }, undefined],
])('only the volumes of a workload with %j stay kept', async (metadata, pause) => {
  const volumes = [CLAIM, OTHER].map((claim) => ({
    key: '/registry/persistentvolumes/a',
    claim,
    policy: 'Delete',
    state: 'kept' as const,
  }));
  const report = await describeVolumes({ steps: [], volumes }, savedWith(metadata), undefined);
  expect(pauseSteps(report)[0]?.commands[0]?.join(' ')).toBe(pause);
  expect(report.volumes!.map((one) => 'keptFrom' in one)).toEqual([pause !== undefined, false]);
});

test('a volume also stays kept if GitOps applies the owner of its workload', async () => {
  const metadata = { uid: 'top', labels: { 'argocd.argoproj.io/instance': 'shop' } };
  const saved = savedWith({ ownerReferences: [{ uid: 'top' }] }, { '/registry/a.io/dbs/shop/db': { metadata } });
  const volumes = [{ key: '/registry/persistentvolumes/a', claim: CLAIM, policy: 'Delete', state: 'kept' as const }];
  expect((await describeVolumes({ steps: [], volumes }, saved, undefined)).volumes).toMatchObject([
    { keptFrom: 'Argo CD' },
  ]);
});

test('the way back to an old disk keeps the new one, and spares the other replicas', async () => {
  const replacedClaims = [{ key: CLAIM, volume: 'old', newVolume: 'new' }];
  const report = await describeVolumes({ steps: [], replacedClaims }, savedWith({}), undefined);
  expect(oldDiskSteps(report, [])[0]!.commands.map((words) => words.join(' '))).toEqual([
    'kubectl patch pv new -p {"spec":{"persistentVolumeReclaimPolicy":"Retain"}}',
    'kubectl delete -n shop --ignore-not-found --cascade=orphan statefulsets/db',
    'kubectl delete -n shop --ignore-not-found pods/db-1 persistentvolumeclaims/data-db-1',
    'etcd-ops undelete --namespace shop --kind statefulsets/db,persistentvolumeclaims/data-db-1 --revision 7',
  ]);
});

test('no command is offered that would give an erasing policy to a volume whose claim is not back', () => {
  const volumes = ['back', 'missing', 'replaced'].map((claim) => ({
    key: `/registry/persistentvolumes/${claim}`,
    claim,
    policy: 'Delete',
    state: 'kept' as const,
    keptFrom: 'Flux',
  }));
  const [step] = policySteps({
    volumes: [...volumes, { ...volumes[0]!, key: '/registry/persistentvolumes/unkept', state: 'endangered' }],
    claims: [{ key: 'missing', data: 'kept' }],
    replacedClaims: [{ key: 'replaced', volume: 'replaced', users: [], revision: 7 }],
  });
  expect(step!.commands.map((words) => words.slice(0, -2).join(' '))).toEqual(['kubectl patch pv back']);
});

test('a volume that went with an accident returns, unless its provisioner has deleted the disk', () => {
  const roleOf = (policy: string, provisioner: string, claimed = 'disk') => {
    const metadata = { annotations: { 'pv.kubernetes.io/provisioned-by': provisioner } };
    const volume = { metadata, spec: { persistentVolumeReclaimPolicy: policy } };
    const { keys } = savedWith(
      {},
      { [CLAIM]: { spec: { volumeName: claimed } }, '/registry/persistentvolumes/disk': volume },
    );
    return withoutProvisionedVolumes(keys).at(-1)?.role ?? 'returns';
  };
  expect([
    roleOf('Delete', 'csi'),
    roleOf('Retain', 'csi'),
    roleOf('Delete', ''),
    roleOf('Delete', 'csi', 'other'),
  ]).toEqual(['context', 'returns', 'returns', 'returns']);
});
