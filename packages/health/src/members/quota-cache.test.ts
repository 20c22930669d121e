import { expect, test } from 'vitest';
import { QuotaCache } from './quota-cache.ts';

const STATUS = { memberId: 1n, raftTerm: 2n, dbBytes: 90 };
const RAISED = 5_000;

test.for([
  { name: 'is kept while the member runs', before: 1_000, afterMs: 600_000, expected: 1_000 },
  { name: 'is read again in a new term', before: 1_000, raftTerm: 3n, expected: RAISED },
  { name: 'is read again after a silence', before: 1_000, wasSilent: true, expected: RAISED },
  { name: 'that is almost used up is soon read again', before: 100, afterMs: 30_000, expected: RAISED },
  { name: 'that is unknown is not sought in each poll', afterMs: 30_000 },
  { name: 'that is unknown is sought again', afterMs: 300_000, expected: RAISED },
])('a quota $name', async ({ before, raftTerm = STATUS.raftTerm, afterMs = 1, wasSilent = false, expected }) => {
  const cache = new QuotaCache();
  await cache.read('m1', STATUS, () => Promise.resolve(before), 0);
  cache.forget(wasSilent ? STATUS.memberId : 9n);
  expect(await cache.read('m1', { ...STATUS, raftTerm }, () => Promise.resolve(RAISED), afterMs)).toBe(expected);
});
