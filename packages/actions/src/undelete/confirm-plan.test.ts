import { EtcdOpsError, orError } from '@etcd-ops/core';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { confirmationOf, isPlanOutdated, planOutdated, withoutBusyKeys } from './confirm-plan.ts';
import type { EtcdPlan } from './etcd-plan.ts';
import type { TargetCluster } from './target-cluster.ts';

const [MOMENT, APPROVED] = [10, 20];
const USUAL = { request: {}, key: 'a', value: 'bc', lease: 0n, action: 'overwrite' };
/** Each differs from the usual plan in one thing that its user has seen or allowed. */
const OTHERS = [
  ...[{ overwrite: true }, { orphans: true }, { accept: ['address'] }, { toPrefix: 'x' }, { toNamespace: 'y' }].map(
    (request) => ({ request }),
  ),
  { key: 'b' },
  { value: 'bd' },
  { key: 'ab', value: 'c' },
  { lease: 1n },
  { action: 'create' },
];

/** @param writes the revisions in which the key was written, oldest first. */
function planOf(changes: object, writes: readonly number[], liveRevision: number): EtcdPlan {
  const { request, key, value, lease, action } = { ...USUAL, ...changes };
  const plan = {
    request,
    saved: { keys: [{ key: Buffer.from(key), value: Buffer.from(value), lease }] },
    steps: [{ action, key: Buffer.from(key), expectedModRevision: writes.at(-1) }],
    result: { revision: MOMENT, returns: [{ key }], leftOut: [] },
  } as unknown as EtcdPlan;
  return { ...plan, confirmation: confirmationOf(plan, liveRevision) };
}

test.for(OTHERS)('the approval of a plan does not hold for one with %o', async (changes) => {
  const { confirmation } = planOf({}, [MOMENT], APPROVED);
  const plan = planOf(changes, [MOMENT], APPROVED);
  expect(isPlanOutdated(await orError(() => withoutBusyKeys(plan, confirmation, {} as TargetCluster)))).toBe(true);
});

test('a key that was written after the approval is never overwritten, and is only passed over if it keeps changing', async () => {
  const histories = fc.subarray([MOMENT - 1, MOMENT, MOMENT + 1, APPROVED, APPROVED + 1, APPROVED + 2], {
    minLength: 1,
  });
  const property = fc.asyncProperty(fc.noBias(histories), async (writes) => {
    const read = async (_: unknown, revision: number) =>
      writes
        .filter((one) => one <= revision)
        .map((modRevision) => ({ modRevision }))
        .slice(-1);
    const cluster = { keys: { read } } as unknown as TargetCluster;
    const plan = planOf({}, writes, APPROVED + 2);
    const written = await orError(() => withoutBusyKeys(plan, planOf({}, [MOMENT], APPROVED).confirmation, cluster));
    if (writes.at(-1)! <= APPROVED) expect(written).toEqual(plan);
    else if (writes.filter((one) => one > MOMENT).length < 3) expect(isPlanOutdated(written)).toBe(true);
    else expect(written).toMatchObject({ steps: [], result: { returns: [], leftOut: [{ key: 'a', reason: 'busy' }] } });
  });
  await fc.assert(property, { numRuns: 200 });
});

test('a rollback that has failed halfway is not taken for one that has written nothing', () => {
  const halfway = new EtcdOpsError('ROLLBACK_INCOMPLETE', { message: 'Some keys were changed meanwhile' });
  expect([halfway, planOutdated('ROLLBACK_INCOMPLETE')].map(isPlanOutdated)).toEqual([false, true]);
});
