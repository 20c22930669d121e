import { clusterSpecSchema, readTolerantly } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { createIdentityLoader } from '@etcd-ops/service-kit';

const IDENTITY = 'AGE-SECRET-KEY-1L2GNASPP0VMACJEXP50YHP0RKURAGRLDMRPNCXNS7AJ0HNSPPXMS6N72ET';
const identityCommand = `echo ${IDENTITY}`;
const spec = {
  version: 1,
  name: 'prod',
  endpoints: ['http://127.0.0.1:1'],
  store: { provider: 'Local', bucket: '/b' },
};

/** Stands for a configuration in NATS or in the store, which is read tolerantly. */
function contextWith(stored: object): Parameters<typeof createIdentityLoader>[0] {
  const { value } = readTolerantly(clusterSpecSchema, stored, 'the configuration');
  return { clusters: new Map([['prod', value]]) } as unknown as Parameters<typeof createIdentityLoader>[0];
}

test("the restorer's own setting gives it a key", async () => {
  const identities = await createIdentityLoader(contextWith(spec), { identityFile: [], identityCommand })('prod');
  expect(identities?.fingerprints).toEqual(['age16a35vhlreum77j9n']);
});

test("a cluster's configuration cannot name a command", async () => {
  expect(clusterSpecSchema.safeParse(spec).success).toBe(true);
  expect(clusterSpecSchema.safeParse({ ...spec, identityCommand }).success).toBe(false);
  expect(
    await createIdentityLoader(contextWith({ ...spec, identityCommand }), { identityFile: [] })('prod'),
  ).toBeUndefined();
});
