import { expect, test } from 'vitest';
import { DivergenceCheck } from './divergence-check.ts';
import type { StoredEnd } from './stored-end.ts';

const MEMBER = { name: 'm', id: '1', peerUrls: [] };
const IDLE = {
  local: 50,
  head: 50,
  stored: 50,
  rows: 'same' as StoredEnd['rows'],
  members: 3,
  timeline: 1,
  raftTerm: 2n,
};
type Poll = Partial<typeof IDLE> & { seenAt?: string };

/** The standby starts when its etcd and the backups are equal. Unless a poll says otherwise, the writer has renewed its record. */
function play(polls: Poll[]): string {
  const check = new DivergenceCheck();
  const verdicts = [{}, ...polls].map((poll, index) => {
    const { local, head, stored, rows, members, timeline, raftTerm, seenAt } = {
      ...IDLE,
      seenAt: String(index),
      ...poll,
    };
    const sample = { clusterId: 1n, revision: local, raftTerm };
    const writer = {
      writer: 'w',
      timeline,
      seenAt,
      headRevision: head,
      members: Array.from({ length: members }, () => MEMBER),
    };
    check.note(sample);
    return check.isDue(writer)
      ? check.judge(writer, { timeline: 1, revision: stored, rows, local: sample })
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
  ['other', 'writes that the writer of a lone etcd never saw', thrice({ local: 60, members: 1 })],
  ['unknown', 'writes that a lagging member has not applied', thrice({ local: 60 })],
  [
    'unknown',
    'writes that the writer sees a moment later',
    [60, 70, 80].map((local) => ({ local, head: local - 1, members: 1 })),
  ],
  ['same', 'new rows on both sides', [SHARED]],
  ['skipped', 'no change', [{}]],
  ['skipped', 'a recent proof', [SHARED, { local: 70, head: 70 }]],
])('the comparison is %s after %s', ([expected, , polls]) => {
  expect(play(polls)).toBe(expected);
});
