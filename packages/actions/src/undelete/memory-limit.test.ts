import type { EtcdOpsError } from '@etcd-ops/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { listDeleted } from '../deleted/list-deleted.ts';
import { summarizePlan } from '../browse/undelete/summarize-plan.ts';
import { World } from './testing/index.ts';

const KEYS = 1_000;
const BUDGET = 256 * 1024;

/** Sets the memory limit of the container so that plans get this much, which is an eighth of a small limit. */
function limitPlans(budget: number): void {
  const limit = vi.spyOn(process, 'constrainedMemory').mockReturnValue(8 * budget);
  onTestFinished(() => limit.mockRestore());
}

function keysWith(value: string | undefined, count = KEYS): Record<string, string | undefined> {
  return Object.fromEntries(Array.from({ length: count }, (_, index) => [`/app/${index}`, value]));
}

interface Accident {
  world: World;
  revision: number;
}

async function afterChange(before: string | undefined, after: string | undefined, count = KEYS): Promise<Accident> {
  const world = new World();
  world.etcd.set({ '/app/0': 'first', ...(before !== undefined && keysWith(before, count)) });
  const revision = await world.backUp();
  world.etcd.set(keysWith(after, count));
  await world.backUp();
  return { world, revision };
}

async function newestDeletion({ backups }: World): Promise<string> {
  return (await listDeleted({}, await backups.repository(), {})).deletions[0]!.id;
}

const byPrefix = ({ world }: Accident) => world.undelete({ prefix: '/app/' });
const overwriting = ({ world, revision }: Accident) => world.undelete({ prefix: '/app/', revision, overwrite: true });
const rollBack = ({ world, revision }: Accident) => world.rollback({ prefix: '/app/', revision });
const LARGE = 'x'.repeat(2_000);

test.for([
  ['an undelete of many keys', 'old', undefined, KEYS, byPrefix],
  ['an undelete of large values', LARGE, undefined, 200, byPrefix],
  ['an undelete of keys that have changed', 'old', 'new', KEYS, overwriting],
  ['an undelete of keys that have grown', 'old', LARGE, 200, overwriting],
  ['a rollback of deleted keys', 'old', undefined, KEYS, rollBack],
  ['a rollback of changed keys', 'old', 'new', KEYS, rollBack],
  ['a rollback of created keys', undefined, 'new', KEYS, rollBack],
] as const)('%s is refused, and works with the memory that it names', async ([, before, after, count, run]) => {
  const accident = await afterChange(before, after, count);
  const { revision } = accident.world.etcd;
  limitPlans(BUDGET);
  const refusal = await run(accident).catch((error: unknown) => error);
  expect(refusal).toMatchObject({ code: 'LIMIT_EXCEEDED', facts: { excess: 'keys' } });
  expect(accident.world.etcd.revision).toBe(revision);
  limitPlans(BUDGET * ((refusal as EtcdOpsError).facts['parts'] as number));
  expect((await run(accident)).verified).toBe(count);
});

test('a deletion that is too large to list is refused, with the memory that its undelete needs', async () => {
  const { world } = await afterChange(LARGE, undefined);
  const deletion = await newestDeletion(world);
  limitPlans(BUDGET);
  await expect(newestDeletion(world)).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED', facts: { excess: 'deletions' } });
  const refusal = (await world.undelete({ deletion }).catch((error: unknown) => error)) as EtcdOpsError;
  limitPlans(BUDGET * (refusal.facts['parts'] as number));
  expect((await world.undelete({ deletion })).verified).toBe(KEYS);
});

test('a part of a large deletion can be undeleted by a longer prefix', async () => {
  const { world } = await afterChange('old', undefined);
  limitPlans(BUDGET);
  expect((await world.undelete({ prefix: '/app/1' })).verified).toBe(111);
});

test('the summary of a plan stays short, even if all keys are requested and each has its own folder', () => {
  const returns = Array.from({ length: 12_000 }, (_, index) => ({
    key: `/users/${index}/name`,
    action: 'create' as const,
  }));
  const { groups } = summarizePlan({ revision: 5, returns, leftOut: [], present: 0 }, { listsAll: true });
  expect(groups.map(({ name, returns: count, examples }) => [name, count, examples.length])).toEqual([
    ['/users/', 12_000, 10_000],
  ]);
});
