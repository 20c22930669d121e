import { keeping, listIn, policyPatch, type JsonObject } from '@etcd-ops/kubernetes/objects';
import { expect, test } from 'vitest';
import { planAgainst, type Objects } from './testing/plan-against.ts';
import { ownedBy } from './testing/saved-objects.ts';
import type { UndeleteOptions } from './undelete-types.ts';

const [CLAIM, DISK, OWNER] = ['persistentvolumeclaims/shop/data', 'persistentvolumes/disk', 'secrets/shop/owner'];
const GOING = { deletionTimestamp: '2026-11-20T06:00:00Z' };
const OWNED = ownedBy('Secret', OWNER);
const CANCEL = { cancelDeletion: true };

const claim = (metadata: JsonObject = {}): Objects => ({
  [CLAIM]: { kind: 'PersistentVolumeClaim', metadata, spec: { volumeName: 'disk' } },
});
function disk({
  metadata = {},
  policy = 'Delete',
  phase = 'Bound',
  uid = `uid of ${CLAIM}`,
  name = 'data',
} = {}): Objects {
  const spec = { persistentVolumeReclaimPolicy: policy, claimRef: { namespace: 'shop', name, uid } };
  return { [DISK]: { kind: 'PersistentVolume', metadata, spec, status: { phase } } };
}
const kept = (wasReleased?: boolean) => ({
  policy: 'Retain',
  metadata: policyPatch(keeping('Delete', wasReleased)).metadata,
});

test.for<[string, old: Objects, now: Objects, Partial<UndeleteOptions>, planned: string]>([
  ['is deleted', claim(), claim(GOING), {}, 'endangered, data leave'],
  ['is deleted', claim(), claim(GOING), CANCEL, 'endangered, data cancel'],
  ['is deleted, and is another one', claim(), claim({ ...GOING, uid: 'new' }), CANCEL, 'endangered'],
  [
    'goes with its namespace',
    claim(),
    { ...claim(GOING), 'namespaces/shop': { kind: 'Namespace', metadata: GOING } },
    CANCEL,
    'endangered',
  ],
  ['has its owner', claim(OWNED), { ...claim(OWNED), [OWNER]: { kind: 'Secret' } }, {}, ''],
  ['has lost its owner', claim(OWNED), claim(OWNED), {}, 'endangered'],
  ['has no owner any more', claim(OWNED), claim(), {}, ''],
  ['goes with its lost owner', claim(OWNED), claim({ ...OWNED, ...GOING }), CANCEL, 'endangered, data leave'],
  [
    'goes with its lost owner',
    claim(OWNED),
    claim({ ...OWNED, ...GOING }),
    { ...CANCEL, orphans: true },
    'endangered, data cancel',
  ],
  [
    'goes with an owner that returns',
    { ...claim(OWNED), [OWNER]: { kind: 'Secret' } },
    claim({ ...OWNED, ...GOING }),
    CANCEL,
    'endangered, data cancel',
  ],
  ['was that of an ephemeral volume', claim(ownedBy('Pod', 'pods/shop/web')), {}, {}, ''],
  ['is gone, and a later one has the volume', claim(), disk({ uid: 'later' }), {}, ''],
  ['is gone, and another name has the volume', claim(), disk({ name: 'data2' }), {}, ''],
  ['is gone, and its volume was kept in time', claim(), disk(kept()), {}, 'kept'],
  ['is gone, and its volume was kept too late', claim(), disk(kept(true)), {}, 'kept released'],
  ['is gone, and its volume has failed', claim(), disk({ phase: 'Failed' }), {}, 'endangered released'],
  ['holds a deleted volume', claim(), { ...claim(), ...disk({ metadata: GOING }) }, CANCEL, 'disk cancel'],
  [
    'is gone, and its volume is being erased',
    claim(),
    disk({ metadata: GOING, phase: 'Released' }),
    CANCEL,
    'endangered released',
  ],
])('a claim that %s (%#)', async ([, old, now, options, planned]) => {
  const shop = { 'namespaces/shop': {}, ...disk() };
  const { volumes = [], pendingDeletions = [] } = await planAgainst({ ...shop, ...old }, { ...shop, ...now }, options);
  const words = [
    ...volumes.map(({ state, wasReleased }) => (wasReleased === true ? `${state} released` : state)),
    ...pendingDeletions.map(({ object, action }) => `${object.name} ${action}`),
  ];
  expect(words.join(', ')).toBe(planned);
});

test.for([
  ['Retain', 'create 1'],
  ['Delete', 'snapshot'],
] as const)('a snapshot whose content with the policy %s is gone as well: %s', async ([deletionPolicy, outcome]) => {
  const group = 'snapshot.storage.k8s.io';
  const [snapshot, apiVersion] = [`${group}/volumesnapshots/shop/monday`, `${group}/v1`];
  const [definitions, definition] = [
    'apiextensions.k8s.io/customresourcedefinitions',
    { spec: { group, versions: [{ name: 'v1' }] } },
  ];
  const live = {
    'namespaces/shop': {},
    [`${definitions}/volumesnapshots.${group}`]: definition,
    [`${definitions}/volumesnapshotcontents.${group}`]: definition,
  };
  const saved = {
    [snapshot]: { apiVersion, kind: 'VolumeSnapshot', status: { boundVolumeSnapshotContentName: 'a' } },
    [`${group}/volumesnapshotcontents/a`]: { apiVersion, kind: 'VolumeSnapshotContent', spec: { deletionPolicy } },
  };
  expect((await planAgainst(saved, live)).outcome[snapshot]).toBe(outcome);
});

test('one owner that is left is enough for an object to return, and for a deletion to be cancelled', async () => {
  const ownerReferences = ['secrets/shop/lost', OWNER].flatMap((path) =>
    listIn(ownedBy('Secret', path, false)['ownerReferences']),
  );
  const owned = { kind: 'PersistentVolumeClaim', metadata: { ownerReferences } };
  const there = { 'namespaces/shop': { kind: 'Namespace' }, [OWNER]: { kind: 'Secret' } };
  const [saved, given] = [
    { ...there, [CLAIM]: owned },
    { selected: /claims/, cancelDeletion: true },
  ];
  expect((await planAgainst(saved, there, given)).steps).toMatchObject([{ action: 'create', isOrphaned: false }]);
  const going = { ...there, [CLAIM]: { ...owned, metadata: { ...GOING, ownerReferences } } };
  expect((await planAgainst(saved, going, given)).pendingDeletions).toMatchObject([{ action: 'cancel' }]);
});
