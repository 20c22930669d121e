import { keeping, policyPatch, type JsonObject } from '@etcd-ops/kubernetes/objects';
import { expect, test } from 'vitest';
import { returnVolumes, type VolumeReport } from './keep-volumes.ts';
import type { VolumeAccess } from './volume-access.ts';

const CLAIM = '/registry/persistentvolumeclaims/shop/data';
/** A kept volume whose claim is back and bound to it. */
const SOUND = {
  reference: { namespace: 'shop', name: 'data', uid: 'old' } as JsonObject,
  volumeName: 'disk',
  boundAtMs: 0,
  beingDeleted: '',
  missing: '',
  wasReleased: false,
  hadOwnRetain: false,
  data: 'deleting',
};

/** Each row changes one thing, and names the policy, the state of the volume, and what is said of the claim's data. */
test.for<[Partial<typeof SOUND>, string]>([
  [{}, 'Delete bound kept'],
  [{ boundAtMs: 30_000 }, 'Delete bound kept'],
  [{ boundAtMs: 90_000 }, 'Retain kept kept'],
  [{ volumeName: 'other' }, 'Retain kept kept'],
  [{ reference: { ...SOUND.reference, uid: 'other' } }, 'Retain kept kept'],
  [{ reference: { ...SOUND.reference, uid: '' } }, 'Retain kept kept'],
  [{ reference: {} }, 'Retain kept kept'],
  [{ beingDeleted: 'PersistentVolume' }, 'Retain kept kept'],
  [{ beingDeleted: 'PersistentVolumeClaim' }, 'Retain kept kept'],
  [{ beingDeleted: 'Namespace' }, 'Retain kept kept'],
  [{ missing: 'PersistentVolumeClaim' }, 'Retain kept kept'],
  [{ missing: 'Namespace' }, 'Delete bound kept'],
  [{ missing: 'PersistentVolume' }, 'Retain lost gone'],
  [{ wasReleased: true }, 'Retain kept unknown'],
  [{ hadOwnRetain: true, wasReleased: true }, 'Retain bound kept'],
  [{ data: 'gone' }, 'Delete bound gone'],
])('a volume gets its erasing policy back only if its own claim holds it: %j', async ([change, outcome]) => {
  const given = { ...SOUND, ...change };
  let [nowMs, policy] = [0, 'Retain'];
  const access: VolumeAccess = async ({ kind = '' }) => {
    if (kind === given.missing) return undefined;
    const marks = kind === 'PersistentVolume' && !given.hadOwnRetain ? policyPatch(keeping('Delete')).metadata : {};
    const deletion = kind === given.beingDeleted ? { deletionTimestamp: '2026-11-20T06:00:00Z' } : {};
    return {
      object: {
        metadata: { uid: 'old', ...marks, ...deletion },
        spec: { persistentVolumeReclaimPolicy: policy, claimRef: given.reference, volumeName: given.volumeName },
        status: { phase: nowMs >= given.boundAtMs ? 'Bound' : 'Released' },
      },
      cancelDeletion: async () => false,
      async setPolicies(wanted) {
        ({ policy } = wanted);
        return true;
      },
    };
  };
  const clock = { now: () => nowMs, sleep: async (ms: number) => void (nowMs += ms) };
  const volume = { key: '/registry/persistentvolumes/disk', claim: CLAIM, policy: 'Delete', state: 'kept' };
  const report = {
    volumes: [{ ...volume, wasReleased: given.wasReleased }],
    claims: [
      { key: CLAIM, data: given.data },
      { key: `${CLAIM}-2`, data: 'deleting' },
    ],
  } as unknown as VolumeReport;
  const { volumes, claims } = await returnVolumes(report, { access, clock });
  expect([policy, volumes?.[0]?.state, claims?.[0]?.data].join(' ')).toBe(outcome);
  expect(claims?.[1]?.data).toBe('deleting');
});
