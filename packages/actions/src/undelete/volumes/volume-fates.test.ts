import { keeping, policyPatch, type JsonObject } from '@etcd-ops/kubernetes/objects';
import { describe, expect, test } from 'vitest';
import { applyUndelete, planUndelete, prepareUndelete, type UndeleteRequest } from '../index.ts';
import { outcomeOf, WAYS, World, type Way } from '../testing/index.ts';

const [CLAIM, VOLUME, SET] = [
  'persistentvolumeclaims/shop/data-db-0',
  'persistentvolumes/disk',
  'statefulsets/shop/db',
];
const IN_USE = { metadata: { finalizers: ['kubernetes.io/pvc-protection'] } };

interface Given {
  policy?: string;
  claim?: JsonObject;
}

/** Returns a cluster with a bound claim of a StatefulSet, and the request that undeletes its namespace. */
async function withDisk(way: Way, { policy = 'Delete', claim = {} }: Given = {}) {
  const world = new World(way, {
    [SET]: { spec: { replicas: 1, volumeClaimTemplates: [{ metadata: { name: 'data' } }] } },
    [CLAIM]: { ...claim, spec: { volumeName: 'disk' }, status: { phase: 'Bound' } },
    [VOLUME]: { spec: { claimRef: { namespace: 'shop', name: 'data-db-0' }, persistentVolumeReclaimPolicy: policy } },
  });
  return { world, request: { namespace: ['shop'], revision: await world.backUp() } };
}

/** Returns the policy and the phase of the volume, and the disk that the claim names. */
function stateOf({ objects, controllers }: World): string {
  const fields = ['spec.persistentVolumeReclaimPolicy', 'status.phase'].map((field) => objects.field(VOLUME, field));
  const volume = controllers.erased.length > 0 ? ['erased'] : fields;
  return [...volume, objects.field(CLAIM, 'spec.volumeName') ?? 'none'].map(String).join(' ');
}

interface Fate extends Given {
  accident: (world: World) => void;
  /** Prepares what happens during the run. */
  meanwhile?: (world: World) => void;
  request?: UndeleteRequest;
  /** The state afterwards, and what the result says of the claim and of the volume. */
  expected: readonly [state: string, claim: string | undefined, volume?: string];
  /** The same, where it differs through an API server. */
  throughApi?: Fate['expected'];
}

const deleteClaim = ({ objects }: World): void => objects.delete(CLAIM);
const stopsPod = (world: World): void => world.after(5_000, () => world.objects.release(CLAIM));
const withoutProvisioner = (world: World): void => {
  world.controllers.isProvisionerUp = false;
  deleteClaim(world);
};
const scaleDown = ({ objects }: World): void => {
  objects.create({ 'pods/shop/db-0': {} });
  objects.patch(SET, { spec: { replicas: 0 } });
  objects.patch(CLAIM, objects.ownedBy('pods/shop/db-0'));
};

const FATES: Readonly<Record<string, Fate>> = {
  'nothing has happened': { accident: () => undefined, expected: ['Delete Bound disk', undefined] },
  'the namespace is being deleted, and a pod holds the claim': {
    claim: IN_USE,
    accident: ({ objects }) => objects.delete('namespaces/shop'),
    meanwhile: stopsPod,
    expected: ['Delete Bound disk', 'create, data kept', 'bound'],
  },
  'the workload and the claim were deleted, and its pod is stopping': {
    claim: IN_USE,
    accident: ({ objects }) => objects.delete(SET, CLAIM),
    meanwhile: stopsPod,
    expected: ['Delete Bound disk', 'create, data kept', 'bound'],
  },
  'GitOps has pruned them': {
    claim: { metadata: { ...IN_USE.metadata, labels: { 'argocd.argoproj.io/instance': 'shop' } } },
    accident: ({ objects }) => objects.delete(SET, CLAIM),
    meanwhile: stopsPod,
    expected: ['Retain Bound disk', 'create, data kept', 'kept'],
  },
  'the claim returns, but is not bound': {
    claim: IN_USE,
    accident: ({ objects, controllers }) => {
      controllers.bindsClaims = false;
      objects.delete(SET, CLAIM);
    },
    meanwhile: stopsPod,
    expected: ['Retain Released disk', 'create, data kept', 'kept !'],
  },
  'a running pod holds the deleted claim': {
    claim: IN_USE,
    accident: deleteClaim,
    expected: ['Retain Bound disk', 'terminating, pending leave, data kept !', 'kept !'],
    throughApi: ['Retain Bound disk', 'terminating !', 'kept !'],
  },
  'the claim of a retained volume is gone': {
    policy: 'Retain',
    accident: deleteClaim,
    expected: ['Retain Bound disk', 'create, data kept'],
  },
  'the volume is released, and may be being erased': {
    accident: withoutProvisioner,
    expected: ['Retain Bound disk', 'create, data unknown', 'kept !'],
  },
  'the volume is erased': {
    accident: deleteClaim,
    expected: ['erased disk', 'create, data gone !'],
    throughApi: ['erased none', 'create, data gone !'],
  },
  'the volume is erased, and its object is selected': {
    accident: deleteClaim,
    request: { keys: [CLAIM, VOLUME].map((path) => `/registry/${path}`) },
    expected: ['erased disk', 'create, data gone !', 'create'],
    throughApi: ['erased none', 'create, data gone !', 'create'],
  },
  'another claim has taken the volume': {
    policy: 'Retain',
    accident: ({ objects }) => {
      objects.delete(CLAIM);
      objects.create({ 'persistentvolumeclaims/shop/other': { spec: { volumeName: 'disk' } } });
      // It is kept for that other claim, so its policy is none of this run's business.
      objects.patch(VOLUME, { ...policyPatch(keeping('Delete')), spec: { claimRef: { name: 'other', uid: null } } });
    },
    expected: ['Retain Bound disk', 'create, data taken !'],
    throughApi: ['Retain Bound none', 'create, data taken !'],
  },
  'the volume is reserved for a claim of another namespace': {
    policy: 'Retain',
    accident: ({ objects }) => {
      objects.delete(CLAIM);
      objects.patch(VOLUME, {
        spec: { claimRef: { namespace: 'default', uid: null } },
        status: { phase: 'Available' },
      });
    },
    expected: ['Retain Available disk', 'create, data taken !'],
    throughApi: ['Retain Available none', 'create, data taken !'],
  },
  'a new claim has the name, with an empty disk': {
    accident: (world) => {
      withoutProvisioner(world);
      world.objects.create({ [CLAIM]: { spec: { volumeName: 'empty' } } });
    },
    request: { namespace: ['shop'], overwrite: true },
    expected: ['Retain Released empty', 'volume, data unknown, replaced !', 'kept !'],
    throughApi: ['Retain Released empty', 'volume, replaced !', 'kept !'],
  },
  'a scaling has handed the claim to a stopping pod': {
    accident: scaleDown,
    meanwhile: (world) => world.after(3_000, () => world.objects.delete('pods/shop/db-0')),
    request: { namespace: ['shop'], overwrite: true },
    expected: ['Delete Bound disk', 'revert, data kept', 'bound'],
    throughApi: ['Delete Bound disk', 'revert', 'bound'],
  },
};

describe.for(WAYS)('through %s', (way) => {
  test.for(Object.entries(FATES))(
    'a disk is saved where it can be, and never called safe otherwise, if %s',
    async ([, fate]) => {
      const { world, request } = await withDisk(way, fate);
      fate.accident(world);
      const backedUp = await world.backUp();
      fate.meanwhile?.(world);
      const outcome = outcomeOf(
        await world.undelete(fate.request ? { ...fate.request, revision: request.revision } : request),
      );
      const [state, claim, volume] = (way === 'api-server' && fate.throughApi) || fate.expected;
      expect([stateOf(world), outcome[CLAIM], outcome[VOLUME], outcome['succeeds']]).toEqual([
        state,
        claim,
        volume,
        undefined,
      ]);
      const writes = world.etcd.rows.filter(({ key, revision }) => key.endsWith(VOLUME) && revision > backedUp);
      expect(claim?.includes('data taken') ? writes : [], 'writes to the volume of another claim').toEqual([]);
    },
  );

  test('a rollback keeps the disk, too, even while it waits for the backups of its moment', async () => {
    const { world, request } = await withDisk(way, { claim: IN_USE });
    const revision = world.etcd.set({ '/later': 'than the backups' });
    world.objects.delete('namespaces/shop');
    world.controllers.run();
    world.after(1, () => world.objects.release(CLAIM));
    await world.rollback({ ...request, revision });
    expect(stateOf(world)).toBe('Delete Bound disk');
  });

  test('a rollback of a scaling takes the claim from the stopping pod', async () => {
    const { world, request } = await withDisk(way);
    scaleDown(world);
    await world.rollback({ ...request, kind: ['sts/db'] });
    world.objects.delete('pods/shop/db-0');
    world.controllers.run();
    expect(stateOf(world)).toBe('Delete Bound disk');
  });

  test('the volume of a namespace is kept before its claim is marked, and although the keys are refused', async () => {
    const { world, request } = await withDisk(way, { claim: IN_USE });
    world.objects.delete('namespaces/shop');
    const { revision } = world.etcd;
    const plan = await planUndelete(request, world.undeleteContext);
    expect([outcomeOf(plan.result)[VOLUME], world.etcd.revision]).toEqual(['endangered !', revision]);
    await expect(applyUndelete(plan, world.undeleteContext)).rejects.toThrow('still being deleted');
    expect(stateOf(world)).toBe('Retain Bound disk');
  });

  test('a later run gives a volume that an interrupted one has kept its own policy', async () => {
    const { world, request } = await withDisk(way, { claim: IN_USE });
    deleteClaim(world);
    await world.undelete(request);
    world.objects.release(CLAIM);
    await world.backUp();
    await world.undelete(request);
    expect(stateOf(world)).toBe('Delete Bound disk');
    expect(world.objects.field(VOLUME, 'metadata.annotations') ?? {}).toEqual({});
  });

  test('a rollback changes neither the size nor the policy of a disk', async () => {
    const { world, request } = await withDisk(way);
    world.objects.patch(CLAIM, { spec: { resources: { storage: '2Gi' } } });
    world.objects.patch(VOLUME, { spec: { persistentVolumeReclaimPolicy: 'Retain' } });
    const { revision } = world.etcd;
    const result = await world.rollback({ kind: ['pvc', 'pv'], revision: request.revision });
    expect([outcomeOf(result)[CLAIM], outcomeOf(result)[VOLUME]]).toEqual([
      expect.stringMatching(/^volume.* !$/),
      'volume !',
    ]);
    expect(world.etcd.revision).toBe(revision);
  });
});

test('a pending deletion is cancelled on request, but only in etcd', async () => {
  const { world, request } = await withDisk('etcd', { claim: IN_USE });
  deleteClaim(world);
  const cancelling = { ...request, cancelDeletion: true };
  const throughApi = { backups: world.backups, target: { kind: 'api-server', api: world.api } } as const;
  await expect(planUndelete(cancelling, throughApi)).rejects.toThrow('cannot be cancelled');
  expect(outcomeOf(await world.undelete(cancelling))).toEqual({ [CLAIM]: 'pending cancelled', [VOLUME]: 'bound' });
  world.objects.release(CLAIM);
  world.controllers.run();
  expect(stateOf(world)).toBe('Delete Bound disk');
});

test('a volume that returns before its claim is not erased meanwhile', async () => {
  const { world, request } = await withDisk('etcd');
  world.etcd.set({ [`/registry/${CLAIM}`]: undefined, [`/registry/${VOLUME}`]: undefined });
  await world.backUp();
  expect(outcomeOf(await world.undelete({ kind: ['pv'], revision: request.revision }))).toEqual({
    [VOLUME]: 'create, kept !',
  });
  expect(stateOf(world)).toBe('Retain Released none');
});

test('no volume of another cluster is touched without consent', async () => {
  const { world, request } = await withDisk('etcd', { claim: IN_USE });
  deleteClaim(world);
  world.etcd.clusterId = 2n;
  expect(await world.refusalOf(() => world.undelete(request))).toContain('but the target is 2');
});

test.for([
  ['PATCH', 'endangered !'],
  ['GET', undefined],
] as const)('a volume is not called kept if the API server refuses a %s of it', async ([method, said]) => {
  const { world, request } = await withDisk('api-server');
  withoutProvisioner(world);
  await world.backUp();
  world.api.refuses = (asked) => (asked === `${method} /api/v1/${VOLUME}` ? 403 : undefined);
  const outcome = outcomeOf(await world.undelete(request));
  expect([outcome[VOLUME], outcome[CLAIM]]).toEqual([
    said,
    method === 'GET' ? 'create, data unknown' : 'create, data deleting, refused !',
  ]);
});

test('a volume that another claim takes after the plan is not freed through an API server', async () => {
  const { world, request } = await withDisk('api-server', { policy: 'Retain' });
  deleteClaim(world);
  await world.backUp();
  const claimRef = { namespace: 'shop', name: 'other', uid: 'theirs' };
  const afterPlan = () => world.objects.patch(VOLUME, { spec: { claimRef } });
  expect(outcomeOf(await world.undelete(request, { afterPlan }))[CLAIM]).toMatch(/changed meanwhile !$/);
  expect(world.objects.field(VOLUME, 'spec.claimRef')).toEqual(claimRef);
});

test('the approval of a claim with its data does not hold through an API server once its volume is gone', async () => {
  const { world, request } = await withDisk('api-server', { policy: 'Retain' });
  deleteClaim(world);
  await world.backUp();
  const late = { afterPlan: () => world.objects.delete(VOLUME), isApprovedElsewhere: true };
  expect(await world.refusalOf((options) => world.undelete(request, options), late)).toContain('has changed since');
});

test('a plan that its review refuses keeps no volume', async () => {
  const { world, request } = await withDisk('etcd', {});
  world.objects.delete(CLAIM);
  const volumes = { askToKeep: async () => ({}), onKept: () => undefined };
  const dialog = { waitMs: 0, volumes, review: () => Promise.reject(new Error('another API server')) };
  expect(await world.refusalOf(() => prepareUndelete(request, world.undeleteContext, dialog))).toContain('another API');
});
