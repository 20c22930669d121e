import { clusterSpecSchema, type Bus } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { planFleetRebuild } from './plan-rebuild.ts';

const EMPTY_NATS = { slowJsm: () => ({ streams: { names: () => [] } }) } as unknown as Bus;
const storeOf = (name: string) => ({ provider: 'Local', bucket: `/${name}` }) as const;

test.for([
  { thisStore: true, left: ['far'] },
  { thisStore: false, left: ['near', 'far'] },
])('a rebuild from a destination with --this-store $thisStore copies to $left', async ({ thisStore, left }) => {
  const destinations = ['near', 'far'].map((name) => ({ name, store: storeOf(name) }));
  const endpoints = ['http://etcd.invalid:2379'];
  const spec = clusterSpecSchema.parse({ version: 1, name: 'prod', endpoints, store: storeOf('lost'), destinations });
  const found = { stored: [{ cluster: 'prod', spec }], location: storeOf('near') };
  const [step] = await planFleetRebuild(EMPTY_NATS, found, { thisStore, dryRun: true });
  expect(clusterSpecSchema.parse(step!.spec).destinations?.map(({ name }) => name)).toEqual(left);
});
