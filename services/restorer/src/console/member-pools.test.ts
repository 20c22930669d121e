import { taskDurable, type Bus } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { findServedMembers } from './member-pools.ts';

/** A queue with waiting restorers of these pools. `late` ones are seen only when looked for again. */
function queueOf(pools: readonly string[], late: readonly string[] = []): Bus {
  const polls = new Map<string, number>();
  const info = async (_stream: string, durable: string): Promise<object> => {
    const poll = (polls.get(durable) ?? 0) + 1;
    polls.set(durable, poll);
    const has = (names: readonly string[]): boolean => names.some((pool) => taskDurable('restore', pool) === durable);
    return { num_waiting: has(pools) || (poll > 1 && has(late)) ? 1 : 0, num_ack_pending: 0 };
  };
  return { jsm: async () => ({ consumers: { info } }) } as unknown as Bus;
}

test('members have pools if restorers serve several of their names', async () => {
  const names = ['m1', 'm2', 'm3'];
  expect(await findServedMembers(queueOf(names), names)).toEqual(names);
  expect(await findServedMembers(queueOf(['any', 'other']), names)).toEqual([]);
  expect(await findServedMembers(queueOf(['m1']), ['m1'])).toEqual([]);
});

test('a restorer between two tasks is looked for again', async () => {
  expect(await findServedMembers(queueOf(['m1'], ['m2']), ['m1', 'm2'])).toEqual(['m1', 'm2']);
});
