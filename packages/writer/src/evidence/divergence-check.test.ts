import { expect, test } from 'vitest';
import { DivergenceCheck } from './divergence-check.ts';
import type { StoredEnd } from './stored-end.ts';

const IDLE = {
  local: 50,
  head: 50,
  stored: 50,
  rows: 'same' as StoredEnd['rows'],
  timeline: 1,
  raftTerm: 2n,
};
type Poll = Partial<typeof IDLE> & { seenAt?: string };

/** The standby starts when its etcd and the backups are equal. Unless a poll says otherwise, the writer has renewed its record. */
function play(polls: Poll[]): string {
  const check = new DivergenceCheck();
  const verdicts = [{}, ...polls].map((poll, index) => {
    const { local, head, stored, rows, timeline, raftTerm, seenAt } = {
      ...IDLE,
      seenAt: String(index),
      ...poll,
    };
    const sample = { clusterId: 1n, revision: local, raftTerm };
    const writer = { timeline, seenAt, headRevision: head };
    check.note(sample);
    return check.isDue(writer)
      ? check.judge(writer, { timeline: 1, revision: stored, rows, clusterId: '1' })
      : 'skipped';
  });
  return verdicts.at(-1)!;
}

const thrice = (poll: Poll): Poll[] => [poll, poll, poll];
const OTHER = { head: 55, stored: 55, rows: 'other' } as const;
const SHARED = { local: 55, head: 55, stored: 55 };

test.for<[string, string, Poll[]]>([
  ['other', 'other rows beside a living writer', thrice(OTHER)],
  ['unknown', 'one renewal, which may be older than a restore', [OTHER, OTHER]],
  [
    'unknown',
    'a backlog of a writer that has lost etcd',
    [55, 56, 57].map((stored) => ({ ...OTHER, stored, seenAt: 'x' })),
  ],
  ['unknown', 'a restore between two polls', [OTHER, OTHER, { ...OTHER, raftTerm: 3n }]],
  ['unknown', 'a writer that begins a timeline', thrice({ ...OTHER, timeline: 2 })],
  ['unknown', 'writes that a lagging member applies later', [51, 52, 53].map((head) => ({ local: 60, head }))],
  ['same', 'new rows on both sides', [SHARED]],
  ['skipped', 'no change', [{}]],
  ['skipped', 'a recent proof', [SHARED, { local: 70, head: 70 }]],
])('the comparison is %s after %s', ([expected, , polls]) => {
  expect(play(polls)).toBe(expected);
});
