import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { Fault } from './faults.ts';
import { Trials, type Worker } from './try-faults.ts';
import type { Outcome, Turn } from './turns.ts';

// The order of the files follows from measured times, so only the faked tests may move the clock.
beforeAll(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterAll(() => void vi.useRealTimers());

/** Fakes test files that each have the tests `first` and `second`. Only `second` runs code with faults, and fault 4 cannot affect it. */
async function learn(failureOf: (turn: Turn) => string | undefined) {
  const turns: string[] = [];
  const worker: Worker = {
    async run(turn): Promise<Outcome> {
      turns.push(`${turn.file} ${turn.tests?.join() ?? 'all'} ${turn.fault?.id ?? 'sound'}`);
      const failure = failureOf(turn);
      if (failure !== undefined) return { failure, failedTest: 'second', msOf: {} };
      const msOf = { first: 0, second: turn.file === 'slow' ? 1e6 : 1 };
      vi.advanceTimersByTime(msOf.second);
      return {
        msOf,
        hitsOf: { second: { 1: 1, 2: 1, 4: 1 } },
        changesOf: { second: { 1: true, 4: false } },
        atLoad: ['2', '3'],
      };
    },
  };
  const trials = new Trials([]);
  for (const file of ['slow', 'quick']) await trials.learn(file, worker);
  turns.length = 0;
  return { turns, trials, verdictOf: async (id: string) => (await trials.try({ id } as Fault, worker)).verdict };
}

test('only the tests that reach a fault run, the quick ones first, and up to the first failure', async () => {
  const { turns, verdictOf } = await learn(({ fault }) => (fault?.id === '1' ? 'wrong' : undefined));
  expect([await verdictOf('1'), await verdictOf('2'), await verdictOf('4')]).toEqual(['caught', 'missed', 'missed']);
  expect(turns).toEqual(['quick second 1', 'quick second sound', 'quick second 2', 'slow second 2']);
});

test('a test that fails because the one before it was left out has caught nothing', async () => {
  const { verdictOf } = await learn(({ tests }) => tests && 'nothing was set up');
  expect(await verdictOf('1')).toBe('missed');
});

test('a fault is left out only if its place runs nowhere but at the load of its module', async () => {
  const { trials } = await learn(() => undefined);
  expect(['1', '2', '3', '4'].filter((id) => trials.isConstant({ id } as Fault))).toEqual(['3']);
});

test('a file that fails without a fault ends the run', async () => {
  await expect(learn(() => 'broken')).rejects.toThrow('slow fails without a fault: broken');
});
