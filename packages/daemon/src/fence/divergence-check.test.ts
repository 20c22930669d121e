import { expect, test } from 'vitest';
import { DivergenceCheck, type EtcdSample, type StoredEnd } from './divergence-check.ts';

const sample = (second: number, revision: number, more = {}): EtcdSample => ({
  atMs: second * 1_000,
  clusterId: 1n,
  revision,
  raftTerm: 2n,
  raftIndex: 100 + revision,
  ...more,
});
const writer = (second: number, headRevision: number, timeline = 1) => ({
  seenAt: new Date(second * 1_000).toISOString(),
  headRevision,
  timeline,
});
const end = (revision: number, rows: StoredEnd['rows'], observedMs = 0): StoredEnd => ({
  timeline: 1,
  revision,
  rows,
  observedMs,
});

/** The standby starts at second 100, when its etcd and the backups are equal at revision 50. */
function started(): DivergenceCheck {
  const check = new DivergenceCheck();
  check.note(sample(100, 50));
  expect(check.judge(writer(90, 50), end(50, 'same'))).toBe('unknown');
  return check;
}

test.for<[string, string, EtcdSample | undefined, ReturnType<typeof writer>, StoredEnd]>([
  ['other', 'other rows beside a living writer', sample(110, 60), writer(150, 55), end(55, 'other')],
  ['other', 'other rows of a writer that then crashed', sample(110, 60), writer(90, 50), end(55, 'other', 120_000)],
  ['other', 'writes that an idle writer never saw', sample(110, 60), writer(150, 50), end(50, 'same')],
  ['unknown', 'writes that the writer saw but did not store', sample(110, 60), writer(150, 60), end(50, 'same')],
  ['unknown', 'writes after the writer died', sample(110, 60), writer(105, 50), end(50, 'same')],
  ['unknown', 'a restore during an outage', undefined, writer(105, 55), end(55, 'other')],
  ['unknown', 'a restore between two polls', sample(110, 52, { raftIndex: 4 }), writer(105, 55), end(55, 'other')],
  ['unknown', 'a writer that begins a timeline', sample(110, 60), writer(150, 60, 2), end(55, 'other')],
  ['same', 'new rows on both sides', sample(110, 55), writer(150, 55), end(55, 'same')],
])('the history is %s after %s', ([expected, , between, record, stored]) => {
  const check = started();
  check.note(between);
  check.note(sample(160, 60));
  expect(check.judge(record, stored)).toBe(expected);
});

test.for([
  ['other', sample(160, 60)],
  ['unknown', sample(160, 60, { raftIndex: 4 })],
] as const)('after yielding to a writer with other rows, the first comparison gives %s', ([expected, now]) => {
  const check = new DivergenceCheck();
  check.note(sample(100, 50));
  check.noteTakeover();
  check.note(now);
  expect(check.isDue(writer(150, 55))).toBe(true);
  expect(check.judge(writer(150, 55), end(55, 'other'))).toBe(expected);
});

test('the repository is not listed while the cluster is idle, and seldom once it is proven', () => {
  const check = started();
  check.note(sample(160, 50));
  expect(check.isDue(writer(150, 50))).toBe(false);
  expect(check.isDue(writer(150, 55))).toBe(true);
  check.judge(writer(150, 55), end(55, 'same'));
  check.note(sample(220, 70));
  expect(check.isDue(writer(210, 70))).toBe(false);
  check.note(sample(2_000, 80));
  expect(check.isDue(writer(1_990, 80))).toBe(true);
});
