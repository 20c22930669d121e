import { expect, test } from 'vitest';
import { endangeredVolumes } from './alarm-volumes.ts';

const GOING = { metadata: { deletionTimestamp: '2026-11-20T06:00:00Z' } };
const volume = (namespace: string, policy: string) => ({
  spec: { persistentVolumeReclaimPolicy: policy, claimRef: { namespace, name: 'data', uid: 'u' } },
});

test('an alarm names the volumes that its deletion endangers, and no others', async () => {
  const before: Record<string, object> = {
    'persistentvolumes/doomed': volume('db', 'Delete'),
    'persistentvolumes/retained': volume('db', 'Retain'),
    'persistentvolumes/elsewhere': volume('shop', 'Delete'),
    'persistentvolumes/released-earlier': volume('old', 'Delete'),
    'persistentvolumeclaims/db/data': {},
    'persistentvolumeclaims/shop/data': {},
    'namespaces/db': {},
    'namespaces/shop': {},
  };
  const now: Record<string, object> = { ...before, 'namespaces/db': GOING };
  const read = ({ key, revision }: { key: string; revision: number }) => {
    const object = (revision === 0 ? now : before)[key.slice('/registry/'.length)];
    const value = Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Any', metadata: {}, ...object }));
    return object && { value, createRevision: 1, modRevision: 1, lease: 0n };
  };
  const keys = Object.keys(now).map((path) => `/registry/${path}`);
  const found = await endangeredVolumes(
    {
      read: async (questions) => questions.map(read),
      firstKeys: async (prefix) => keys.filter((key) => key.startsWith(prefix)),
    },
    { revision: 7, registry: '/registry' },
  );
  expect(found).toEqual([{ name: 'doomed', claim: 'db/data', policy: 'Delete' }]);
});
