import { expect, test } from 'vitest';
import { refuseCompactedHistory, settleChanges, type StateChanges, type WantedChanges } from './restore-changes.ts';

const UNCHANGED = { leases: 'renew', safeBump: true };

test.for<[WantedChanges, Partial<StateChanges>]>([
  [{}, {}],
  [{ leases: 'drop' }, { leases: 'drop' }],
  [{ leaseUnknownTtl: '2m' }, { leaseUnknownTtlSeconds: 120 }],
  [{ leaseUnknownTtlSeconds: 1 }, { leaseUnknownTtlSeconds: 1 }],
  [
    { bumpRevision: 5, markCompacted: true },
    { bumpRevision: 5, safeBump: false },
  ],
  [{ bumpRevision: 0 }, { safeBump: false }],
  [{ bump: false }, { safeBump: false }],
  [{ safeBump: false }, { safeBump: false }],
  [{ safeBump: true }, {}],
  [{ markCompacted: true }, {}],
  [{ clearAlarms: true }, {}],
  [{ keepHistory: 'none' }, { keepHistory: { kind: 'none' } }],
  [{ quotaBackendBytes: 5 }, { quotaBackendBytes: 5 }],
  [{ quotaBackendBytes: 0 }, { quotaBackendBytes: 2 ** 31 }],
  [{ quotaBackendBytes: -1 }, { quotaBackendBytes: Infinity }],
])('%j reaches the engine, and changes nothing else', ([wanted, changes]) => {
  expect(settleChanges(wanted)).toEqual({ ...UNCHANGED, ...changes });
});

test.for<WantedChanges>([
  { bumpRevision: 5 },
  { markCompacted: true, bump: false },
  { bumpRevision: 5, markCompacted: true, bump: false },
  { bumpRevision: 5, markCompacted: true, safeBump: true },
  { leases: 'drop', leaseUnknownTtl: '1m' },
  { leaseUnknownTtl: '1500ms' },
  { leaseUnknownTtlSeconds: 0 },
  { onlyPrefix: ['a', ''] },
  { onlyPrefix: ['a'], keepHistory: 'all' },
])('%j is refused', (wanted) => {
  expect(() => settleChanges(wanted)).toThrow(expect.objectContaining({ code: 'USAGE' }));
});

test('history that the default bump would compact is refused, and a stated choice passes', () => {
  expect(() => refuseCompactedHistory({ keepHistory: '2h' })).toThrow(
    expect.objectContaining({ code: 'USAGE', remedy: expect.stringContaining('"bump":false') as string }),
  );
  for (const choice of [{ bump: false }, { safeBump: true }, { bumpRevision: 5 }, { keepHistory: 'none' }]) {
    expect(() => refuseCompactedHistory({ keepHistory: '2h', ...choice })).not.toThrow();
  }
});
