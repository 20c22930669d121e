import { locateIn } from '@etcd-ops/kubernetes/objects';
import { expect, test } from 'vitest';
import { collectorPause } from './await-collector.ts';

const DEFINITION = 'apiextensions.k8s.io/customresourcedefinitions/widgets.a.io';
const [TOP, MIDDLE, LEAF] = ['a.io/widgets/shop/top', 'a.io/widgets/shop/middle', 'configmaps/shop/leaf'];

/** Each object is a stage, and is owned by the one before it, except by a definition. Returns the stages that had to wait. */
async function delayed(paths: readonly string[]): Promise<number[]> {
  const steps = paths.map((path, stage) => {
    const owner = paths[stage - 1] ?? DEFINITION;
    const metadata = { name: 'x', uid: path, ownerReferences: owner === DEFINITION ? [] : [{ uid: owner }] };
    const key = Buffer.from(`/registry/${path}`);
    const value = Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Any', metadata }));
    return { key, value, object: locateIn(key.toString(), ['/registry']), stage, expectedModRevision: 0 };
  });
  const waited: number[] = [];
  let current = 0;
  const beforeStage = await collectorPause(steps, { clock: { sleep: async () => void waited.push(current) } });
  for (current = 1; current < steps.length; current++) await beforeStage(current);
  return waited;
}

test('the dependents of an owned resource of a restored kind wait once for the garbage collector', async () => {
  expect(await delayed([DEFINITION, TOP, MIDDLE, LEAF, 'secrets/shop/last'])).toEqual([3]);
});

test.each([
  { why: 'the kind has stayed', paths: [TOP, MIDDLE, LEAF] },
  { why: 'the resource has no owner', paths: [DEFINITION, TOP, LEAF] },
  { why: 'the owned resource has no dependents', paths: [DEFINITION, TOP, MIDDLE] },
])('nothing waits if $why', async ({ paths }) => {
  expect(await delayed(paths)).toEqual([]);
});
