import type { EtcdFacts, ClusterReport } from '@etcd-ops/bus';
import { DEFAULT_QUOTA_BYTES } from '@etcd-ops/core';
import { INVARIANT_IDS, type Invariants } from '@etcd-ops/texts';
import { expect, test } from 'vitest';
import { withStoredEnd, type BackupFacts } from './backups/backup-facts.ts';
import type { HealthFacts } from './health-facts.ts';
import { judgeCluster } from './judge-cluster.ts';
import { restorableMs } from './report/judge-report.ts';
import { unconfigured } from './invariants.ts';
import { recordDiffers } from './backups/recorded-facts.ts';

const nowMs = Date.parse('2026-12-20T03:12:00Z');
const ago = (seconds: number): string => new Date(nowMs - seconds * 1_000).toISOString();
const ALL_TRUE = Object.fromEntries(INVARIANT_IDS.map((id) => [id, 'yes']));

const sized = (databaseBytes: number): EtcdFacts => ({
  at: ago(5),
  members: [{ name: 'a', version: '3.5.21', databaseBytes }],
  alarms: [],
});
const VERDICT = { quorum: 'yes', equal: 'yes', voters: 1 } as const;
const END = { timeline: 1, revision: 500, at: ago(3_600) };
const CAPTURE = { ...END, at: ago(1), watching: true, etcd: { ...sized(10), quotaBytes: 100 } };
const READING = {
  at: ago(30),
  restorable: END,
  invariants: { chain: 'yes', keys: 'yes', records: 'yes' },
  problems: [],
};
const UNREAD: ClusterReport = {
  cluster: 'prod',
  capture: CAPTURE,
  durable: END,
  last: { full: { at: ago(600), ok: true } },
  schedules: { timezone: 'UTC', full: '@daily', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 },
  undelivered: [],
  failures: [],
};
const RECORD = { version: 1, kind: 'cluster', cluster: 'prod', clusterId: '1', createdAt: ago(7_200) } as const;
const BACKUPS: BackupFacts = {
  newestFull: { key: 'f', revision: 400, bytes: 1, timeMs: nowMs - 7_200_000, clusterId: '1' },
  end: { revision: 500, timeMs: Date.parse(END.at) },
  chain: { ...END, digest: null, isSound: true, damaged: [], recipients: [['old'], ['old', 'new']] },
  recipients: ['old'],
  record: RECORD,
  gaps: [],
  damaged: [],
  lost: [],
  future: [],
  refusedDeletions: 0,
  alarmPins: [],
};

type Case<Facts> = [string, Facts, Partial<Invariants>, string[]];
const UNSEEN = { chain: 'unknown', history: 'unknown', keys: 'unknown', records: 'unknown' } as const;
const BROKEN = { chain: 'no', history: 'unknown' } as const;

function judge(facts: HealthFacts): unknown[] {
  const { invariants, problems } = judgeCluster(facts, { nowMs });
  return [invariants, problems.map(({ id }) => id)];
}

test.each<Case<Partial<ClusterReport>>>([
  ['all is known', {}, {}, []],
  [
    'the newest full has lost most keys',
    { last: { full: { at: ago(10), ok: true, lostKeys: { before: 900, now: 3 } } } },
    {},
    ['keys-lost'],
  ],
  ['the reading has expired', { repository: { ...READING, expiresAt: ago(1) } }, UNSEEN, []],
  ['the reading is from before a fork', { durable: { ...END, timeline: 2, at: ago(1) } }, UNSEEN, []],
  [
    'no known problem explains a broken chain',
    { repository: { ...READING, invariants: { ...READING.invariants, chain: 'no' } } },
    BROKEN,
    ['invariant-broken'],
  ],
  [
    'the store is ahead of etcd',
    { repository: { ...READING, restorable: { ...END, revision: 510 } } },
    { history: 'no' },
    ['invariant-broken'],
  ],
  [
    'the store is ahead of the last report',
    { repository: { ...READING, restorable: { ...END, revision: 510, at: ago(0) } } },
    {},
    [],
  ],
  [
    'new deltas hold old changes',
    { durable: { ...END, at: ago(1) }, capture: { ...CAPTURE, headRevision: 900, lagMs: 600_000 } },
    { history: 'no' },
    ['not-stored'],
  ],
  [
    'etcd is almost full',
    { capture: { ...CAPTURE, etcd: { ...sized(92), quotaBytes: 100 } } },
    { etcd: 'no' },
    ['almost-full'],
  ],
  [
    'a member that hides its quota almost fills that of another',
    { capture: { ...CAPTURE, etcd: { ...sized(92), quotaBytes: 100, verdict: { ...VERDICT, room: 'unknown' } } } },
    { etcd: 'no' },
    ['almost-full'],
  ],
  [
    'an unknown quota may be near',
    { capture: { ...CAPTURE, etcd: sized(0.92 * DEFAULT_QUOTA_BYTES) } },
    { etcd: 'unknown' },
    ['near-default-quota'],
  ],
  [
    'an unknown quota is above the default',
    { capture: { ...CAPTURE, etcd: sized(2 * DEFAULT_QUOTA_BYTES) } },
    { etcd: 'unknown' },
    [],
  ],
])('the invariants of a report when %s', (_, fields, differing, ids) => {
  expect(judge({ report: { ...UNREAD, repository: READING, ...fields } })).toEqual([
    { ...ALL_TRUE, ...differing },
    ids,
  ]);
});

test('deltas without a full are not restorable', () => {
  const report = { ...UNREAD, last: {} };
  expect(judge({ report })).toEqual([{ ...ALL_TRUE, ...UNSEEN, ...BROKEN }, ['first-backup']]);
  expect(restorableMs(report)).toBeUndefined();
});

const lost = (what: string): HealthFacts => ({
  backups: { ...BACKUPS, record: { ...RECORD, losses: [{ what, at: ago(3_600) }] } },
});

test.each<Case<HealthFacts>>([
  ['etcd is at the end of the backups', {}, {}, []],
  ['etcd has other rows', { compared: { rows: 'other', ahead: 0 } }, { history: 'no' }, ['invariant-broken']],
  ['etcd is ahead for an unknown time', { compared: { rows: 'same', ahead: 3 } }, { history: 'unknown' }, []],
  [
    'a quiet time has just ended',
    { compared: { rows: 'same', ahead: 3 }, lease: { renewedAt: ago(40), seen: [{ ...END, at: ago(40) }] } },
    {},
    [],
  ],
  [
    'the newest delta is gone',
    { backups: withStoredEnd(BACKUPS, { timeline: 1, revision: 501 }) },
    BROKEN,
    ['newest-not-restorable'],
  ],
  [
    'the full lacks a recipient',
    { backups: { ...BACKUPS, recipients: ['new'] } },
    { keys: 'no' },
    ['recipients-changed'],
  ],
  [
    'only a delta shows that',
    { backups: { ...BACKUPS, recipients: undefined } },
    { keys: 'no' },
    ['recipients-changed'],
  ],
  ['the record has other recipients', { backups: { ...BACKUPS, differingHost: 'cp1' } }, {}, ['recipients-differ']],
  ['cluster.json is gone', { backups: { ...BACKUPS, record: 'missing' } }, { records: 'no' }, ['record-missing']],
  ['the fulls were lost an hour ago', lost('fulls'), {}, []],
])('the invariants without a report when %s', (_, fields, differing, ids) => {
  const expected = { ...ALL_TRUE, etcd: 'unknown', alerts: 'unknown', ...differing };
  expect(judge({ backups: BACKUPS, compared: { rows: 'same', ahead: 0 }, ...fields })).toEqual([expected, ids]);
});

test('only what is known to be absent is off', () => {
  expect(unconfigured({ backups: BACKUPS, report: UNREAD })).toEqual([]);
  expect(unconfigured({ report: { ...UNREAD, hasNoReceiver: true } })).toEqual(['alerts']);
  expect(unconfigured({ backups: { ...BACKUPS, chain: { ...BACKUPS.chain!, recipients: [] } } })).toEqual(['keys']);
});

test.each([
  [{ recipients: ['b', 'a'] }, false],
  [{ recipientsFile: '/recipients.txt' }, false],
  [{ recipients: ['a', 'b', 'c'] }, true],
  [{ recipients: ['a'] }, true],
  [undefined, true],
])('a record with %j differs from the recipients a and b: %s', (encryption, differs) => {
  expect(recordDiffers({ ...RECORD, spec: { encryption } }, ['a', 'b'])).toBe(differs);
});
