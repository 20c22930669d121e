import { expect, test } from 'vitest';
import { mayBeLater, type KnownBackups } from './known-backups.ts';

/** The member 1 has started anew and alone, with the old cluster id. The member 4 had a part in that timeline, and has left it. */
const known = {
  inventory: {
    timelines: [
      { timeline: 1, fulls: [{ manifest: { clusterId: 'c', memberId: '3' } }] },
      { timeline: 2, fulls: ['4', '1'].map((memberId) => ({ manifest: { clusterId: 'c', memberId } })) },
    ],
  },
  recorded: { members: [{ id: 1n }], former: [{ id: 2n }, { id: 3n }, { id: 4n }] },
} as unknown as KnownBackups;

test('only the disks that a new start has left behind continue the timeline before it', () => {
  const disks = [1n, 2n, 3n, 4n, 5n].map((memberId) => ({ clusterId: 0xcn, memberId }));
  expect(disks.map((disk) => mayBeLater(disk, 1, known))).toEqual([true, false, false, true, true]);
  expect(mayBeLater(undefined, 1, known)).toBe(true);
  expect(mayBeLater({ clusterId: 0xdn, memberId: 1n }, 1, known)).toBe(false);
  expect(mayBeLater(disks[0], 2, known)).toBe(false);
});
