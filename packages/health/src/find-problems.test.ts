import type { DeletionAlarm, ClusterReport } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { describe, expect, test } from 'vitest';
import type { BackupFacts } from './backups/backup-facts.ts';
import type { HealthFacts } from './health-facts.ts';
import { describeProblem } from './describe-problem.ts';
import { judgeCluster } from './judge-cluster.ts';
import { restorableMs } from './report/judge-report.ts';
import { withProblemTimes } from './members/judge-members.ts';
import { withoutKnownAlarms } from './backups/repository-reading.ts';

const problemsOf = (facts: HealthFacts) => judgeCluster(facts, { nowMs: NOW }).problems;
const NOW = Date.parse('2026-12-20T03:12:00Z');
const ago = (seconds: number): string => new Date(NOW - seconds * 1_000).toISOString();

const member = (name: string, answers = true): NonNullable<Etcd>['members'][number] =>
  answers ? { name, version: '3.5.21', databaseBytes: 1_000 } : { name };
type Etcd = NonNullable<ClusterReport['capture']>['etcd'];
const etcd = (fields: Partial<NonNullable<Etcd>> = {}): NonNullable<Etcd> => ({
  at: ago(20),
  members: [member('a'), member('b'), member('c')],
  alarms: [],
  quotaBytes: 10_000,
  ...fields,
});
const capture = (
  fields: Partial<NonNullable<ClusterReport['capture']>> = {},
): NonNullable<ClusterReport['capture']> => ({
  at: ago(3),
  watching: true,
  timeline: 1,
  revision: 500,
  headRevision: 500,
  etcd: etcd(),
  ...fields,
});

const FINE: ClusterReport = {
  cluster: 'prod',
  watcher: 'w1',
  capture: capture(),
  durable: { timeline: 1, revision: 500, at: ago(3_600) },
  last: { full: { at: ago(600), ok: true } },
  proven: { at: ago(3_600), verdict: 'ok' },
  schedules: { timezone: 'UTC', full: '0 * * * *', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 },
  failures: [],
};
/** A cluster with hourly full snapshots and no deltas, so no watcher captures its changes. */
const onlyFulls = (seconds: number) => ({
  watcher: undefined,
  capture: undefined,
  durable: undefined,
  last: { full: { at: ago(seconds), ok: true }, gc: { at: ago(1), ok: true } },
  schedules: { ...FINE.schedules, deltaPeriodMs: 0 },
  repository: { at: ago(1), restorable: { timeline: 1, revision: 500, at: ago(seconds) }, problems: [] },
});
const failure = (of: string, seconds: number) => ({ of, at: ago(seconds), code: 'STORE_DENIED', message: 'no' });

const seenThroughOne = (verdict: object) =>
  etcd({
    members: [member('a'), { name: 'b', state: 'unreachable' }, { name: 'c', state: 'unreachable' }],
    verdict: { quorum: 'yes', equal: 'unknown', room: 'yes', voters: 3, ...verdict },
  });

describe('the most urgent problem of a report', () => {
  test.for<[string, { [Field in keyof ClusterReport]?: ClusterReport[Field] | undefined }, object]>([
    ['nothing is wrong', {}, { id: 'none' }],
    ['a restore failed, which changed nothing', { failures: [failure('restore', 5)] }, { id: 'none' }],
    [
      'a majority is silent, whatever else is wrong',
      {
        capture: capture({
          watching: false,
          etcd: etcd({ members: [member('a'), member('b', false), member('c', false)] }),
        }),
        failures: [failure('capture', 300)],
      },
      { id: 'no-quorum', facts: { answering: 1, voters: 3 } },
    ],
    [
      'members that the watcher cannot reach are not down',
      { capture: capture({ etcd: seenThroughOne({ quorum: 'yes' }) }) },
      { id: 'none' },
    ],
    [
      'an unknown quorum',
      { capture: capture({ etcd: seenThroughOne({ quorum: 'unknown' }) }) },
      { id: 'quorum-unknown' },
    ],
    ['a split', { capture: capture({ etcd: etcd({ sides: [['a'], ['b', 'c']] }) }) }, { id: 'split' }],
    ['members that differ', { capture: capture({ etcd: seenThroughOne({ equal: 'no' }) }) }, { id: 'corrupt' }],
    [
      'a learner does not vote',
      { capture: capture({ etcd: etcd({ members: [member('a'), { name: 'l', learner: true }] }) }) },
      { id: 'member-joining' },
    ],
    [
      'one of three members is silent',
      { capture: capture({ etcd: etcd({ members: [member('a'), member('b'), member('c', false)] }) }) },
      { id: 'member-down', facts: { members: ['c'] } },
    ],
    [
      'the hashes of a compaction differ',
      { last: { ...FINE.last, witness: { at: ago(9), ok: true, isDisagreement: true } } },
      { id: 'corrupt', severity: 'critical' },
    ],
    ['NOSPACE', { capture: capture({ etcd: etcd({ alarms: [{ kind: 'NOSPACE' }] }) }) }, { id: 'refuses-writes' }],
    [
      'CORRUPT comes before NOSPACE',
      { capture: capture({ etcd: etcd({ alarms: [{ kind: 'NOSPACE' }, { kind: 'CORRUPT' }] }) }) },
      { id: 'corrupt' },
    ],
    [
      'the last full lost most keys',
      { last: { full: { at: ago(60), ok: true, lostKeys: { before: 900, now: 3 } } } },
      { id: 'keys-lost', facts: { keys: 3, keysBefore: 900 } },
    ],
    [
      'the capture fails',
      { capture: capture({ watching: false }), failures: [failure('capture', 2_400)] },
      { id: 'not-captured', since: ago(2_400), facts: { failure: failure('capture', 2_400) } },
    ],
    ['the capture only begins', { capture: capture({ watching: false }) }, { id: 'none' }],
    ['the watcher is silent', { capture: capture({ at: ago(7_200) }) }, { id: 'no-answer', since: ago(7_200) }],
    [
      'changes wait for the store',
      {
        durable: { timeline: 1, revision: 400, at: ago(900) },
        failures: [failure('delta', 800)],
        lease: { seen: [] },
        repository: { at: ago(1), problems: [] },
      },
      { id: 'not-stored', facts: { failure: failure('delta', 800) } },
    ],
    ['a full is late, and there are no deltas', onlyFulls(5 * 3_600), { id: 'not-stored', since: ago(5 * 3_600) }],
    [
      'fulls have failed for hours, and there are no deltas',
      { ...onlyFulls(5 * 3_600), failures: [failure('full', 60)] },
      { id: 'not-stored', facts: { failure: failure('full', 60) } },
    ],
    [
      'the last full failed for good, and there are no deltas',
      {
        ...onlyFulls(600),
        last: { full: { at: ago(600), ok: false, tick: ago(4_200) } },
        failures: [failure('full', 600)],
      },
      { id: 'backup-fails', facts: { failure: failure('full', 600) } },
    ],
    ['a full is an hour late, and there are no deltas', onlyFulls(2 * 3_600), { id: 'none' }],
    [
      'deltas fail beside a full',
      { failures: [failure('full', 5), failure('delta', 9)] },
      { id: 'backup-fails', facts: { failure: failure('delta', 9) } },
    ],
    ['the store failed just now', { failures: [failure('full', 5)] }, { id: 'backup-fails' }],
    [
      'the repository is gone',
      { capture: capture({ repositoryGoneSince: ago(9) }) },
      { id: 'repository-gone', since: ago(9) },
    ],
    ['nothing is stored yet', { durable: undefined, last: {} }, { id: 'first-backup' }],
    ['a proof failed', { proven: { at: ago(60), verdict: 'failed' } }, { id: 'proof-failed' }],
    ['the quota is near', { capture: capture({ etcd: etcd({ quotaBytes: 1_200 }) }) }, { id: 'almost-full' }],
    ['another task fails', { failures: [failure('gc', 60)] }, { id: 'task-fails' }],
    ['the last proof is old', { proven: { at: ago(400_000), verdict: 'ok' } }, { id: 'not-proven' }],
  ])('%s', ([, change, expected]) => {
    const line = Object.fromEntries(Object.entries({ ...FINE, ...change }).filter(([, value]) => value !== undefined));
    const report = line as ClusterReport;
    expect(problemsOf({ report })[0] ?? { id: 'none' }).toMatchObject(expected);
  });

  test('a quiet cluster is restorable to the last poll of etcd, one with waiting changes to the last delta', () => {
    expect(restorableMs(FINE)).toBe(NOW - 3_000);
    // Without a capture, the last time at which etcd reported the stored revision counts.
    const paused = (revision: number) => capture({ watching: false, seen: { revision, at: ago(20) } });
    expect(restorableMs({ ...FINE, capture: paused(500) })).toBe(NOW - 20_000);
    expect(restorableMs({ ...FINE, capture: paused(501) })).toBe(NOW - 3_600_000);
    expect(restorableMs({ ...FINE, capture: capture({ headRevision: 501 }) })).toBe(NOW - 3_600_000);
  });

  test('after a full that failed for good, without deltas, the good one before it still counts', () => {
    const { durable: _, ...line } = FINE;
    const failed = { at: ago(600), ok: false };
    expect(restorableMs({ ...line, last: { full: { ...failed, tick: ago(4_200) } } })).toBe(NOW - 4_200_000);
    expect(restorableMs({ ...line, last: { full: failed } })).toBeUndefined();
  });

  test('the first write after a quiet day is not late, until it has waited for the store itself', () => {
    const idle = { revision: 500, until: ago(8) };
    const report = { ...FINE, capture: capture({ revision: 501, headRevision: 501, idle }) };
    expect(problemsOf({ report })).toEqual([]);
    const waiting = { ...report, capture: { ...report.capture, idle: { revision: 500, until: ago(600) } } };
    expect(problemsOf({ report: waiting })).toMatchObject([{ id: 'not-stored', since: ago(600) }]);
  });
});

describe('the problems of a cluster', () => {
  const idsOf = (report: ClusterReport): string[] => problemsOf({ report }).map(({ id }) => id);
  const oneDown = [member('a'), member('b'), member('c', false)];

  test('none hides another, and the most urgent comes first', () => {
    const newest = { at: ago(90), what: 'keys' as const, name: '/a/', keys: 30, timeline: 1, revision: 400 };
    const report = {
      ...FINE,
      capture: capture({ etcd: etcd({ members: oneDown, alarms: [{ kind: 'NOSPACE' }] }) }),
      deletions: { open: 2, newest },
      proven: { at: ago(60), verdict: 'failed' },
      failures: [failure('gc', 60), failure('full', 5)],
    };
    expect(idsOf(report).join(' ')).toBe(
      'refuses-writes deletion more-deletions proof-failed member-down backup-fails task-fails',
    );
  });

  test.for(['delta', 'full'])('a %s whose deletions were not checked leaves data loss a warning for a day', (kind) => {
    const judgeAfter = (seconds: number) => {
      const last = { ...FINE.last, [kind]: { at: ago(seconds), ok: true, reviewFailure: 'a bug' } };
      return judgeCluster({ report: { ...FINE, last } }, { nowMs: NOW });
    };
    const { problems, outcomes } = judgeAfter(9);
    expect(problems).toMatchObject([{ id: 'deletions-unchecked', severity: 'warning', facts: { reason: 'a bug' } }]);
    expect(outcomes.intact).toBe('warning');
    expect(judgeAfter(86_401).problems.map(({ id }) => id)).not.toContain('deletions-unchecked');
  });

  test('what follows from a lost quorum is not listed beside it, but a failing store is', () => {
    const members = [member('a'), member('b', false), member('c', false)];
    const report = {
      ...FINE,
      capture: capture({ watching: false, headRevision: 501, etcd: etcd({ members }) }),
      failures: [{ ...failure('capture', 5), code: 'ETCD_NO_LEADER' }],
    };
    expect(idsOf(report)).toEqual(['no-quorum']);
    expect(idsOf({ ...report, failures: [...report.failures, failure('delta', 5)] })).toEqual([
      'no-quorum',
      'backup-fails',
    ]);
  });

  test('an unknown quorum does not hide that no member answers', () => {
    const silent = { ...seenThroughOne({ quorum: 'unknown' }), members: [member('a', false), member('b', false)] };
    const failures = [{ ...failure('capture', 5), code: 'ETCD_UNREACHABLE' }];
    expect(idsOf({ ...FINE, capture: capture({ watching: false, etcd: silent }), failures })).toEqual([
      'etcd-unreachable',
    ]);
  });

  const done = (seconds: number) => ({ at: ago(seconds), ok: true, bytes: 100 });
  const blocked = (seconds: number, fulls: number) => ({
    last: { full: done(9), gc: { ...done(5), blocked: { since: ago(seconds), fulls, by: 'verify' } } },
  });
  const copied = (seconds: number) => ({
    last: { full: done(9_000), gc: done(8_000), delta: done(5) },
    destinations: [{ name: 'far', periodMs: 60_000, copiedAt: ago(seconds) }],
  });
  const mirrored = (seconds: number) => ({
    mirrors: [{ version: 1 as const, name: 'far', at: ago(seconds), state: 'following', target: 'b:2379' }],
  });
  const validFor = (days: number) => ({
    capture: capture({ etcd: etcd({ certificate: { kind: 'client', endpoint: '', endsAt: ago(-days * 86_400) } }) }),
  });
  const uncollected = { last: { full: done(9), gc: done(20_000) } };

  test.for<[string, Partial<ClusterReport>, string[]]>([
    ['expired fulls pile up behind readers', blocked(120, 9), ['retention-stands']],
    ['a long restore holds one expired full', blocked(3_600, 1), []],
    ['a reader has held one for a day', blocked(86_400, 1), ['retention-stands']],
    ['no collection follows the fulls', uncollected, ['retention-stands']],
    ['the daemon was stopped for those hours', { ...uncollected, watchedSince: ago(20) }, []],
    ['a collection waits for its period', { last: { full: done(9), gc: done(3_500) } }, []],
    ['a copy is late', copied(900), ['copy-late']],
    ['a copy waits for its period', copied(100), []],
    ['a late copy has a cause', { ...copied(900), failures: [failure('copy.far', 5)] }, ['task-fails']],
    [
      'there was nothing to copy until now',
      { ...copied(900), capture: capture({ idle: { revision: 9, until: ago(9) } }) },
      [],
    ],
    ['a mirror is silent', mirrored(90), ['mirror-silent']],
    ['a mirror reports', mirrored(6), []],
    ['a certificate ends in 29 days', validFor(29), ['certificate-expires']],
    [
      'a key is unreadable',
      { capture: capture({ etcd: etcd({ unreadableFile: '/a.key' }) }) },
      ['tls-file-unreadable'],
    ],
    ['a certificate ends in 31 days', validFor(31), []],
  ])('%s', ([, fields, expected]) => expect(idsOf({ ...FINE, ...fields })).toEqual(expected));

  test('an outage keeps its beginning when its kind changes', () => {
    const lost = etcd({ members: [member('a'), member('b', false), member('c', false)] });
    expect(withProblemTimes(lost, etcd({ silentSince: ago(90) })).problemsSince).toEqual({ 'no-quorum': ago(90) });
    const unknown = withProblemTimes(seenThroughOne({ quorum: 'unknown' }), {
      ...lost,
      problemsSince: { 'no-quorum': ago(70) },
    });
    expect(unknown.problemsSince).toEqual({ 'quorum-unknown': ago(70) });
  });

  test('a problem of the members is as old as its first observation', () => {
    const first = withProblemTimes(etcd({ at: ago(300), members: oneDown }), undefined);
    const second = withProblemTimes(etcd({ members: oneDown, alarms: [{ kind: 'NOSPACE' }] }), first);
    expect(problemsOf({ report: { ...FINE, capture: capture({ etcd: second }) } })).toMatchObject([
      { id: 'refuses-writes', since: ago(20) },
      { id: 'member-down', since: ago(300) },
    ]);
    expect(withProblemTimes(etcd(), second)).not.toHaveProperty('problemsSince');
  });
});

describe('what a restorer has read in the repository', () => {
  const lost = { full: { at: ago(600), ok: true, lostKeys: { before: 90, now: 2 } } };
  const found = (id: string) => ({ id, facts: { keys: 2, keysBefore: 90 } });

  test.for<[string, number, string[], Partial<ClusterReport>, string[]]>([
    ['is a problem', 5, ['damaged', 'keys-lost'], {}, ['keys-lost', 'damaged']],
    ['is left out if only a later version knows it', 5, ['from-the-future'], {}, []],
    ['is named once if a task has reported it, too', 900, ['keys-lost'], { last: lost }, ['keys-lost']],
    ['ends a loss of keys whose pin was released', 5, [], { last: lost }, []],
    ['does not end the loss that a later full found', 900, [], { last: lost }, ['keys-lost']],
    ['misses the backups after a full', 5, ['no-backup'], {}, ['no-backup']],
    ['does not miss a full that came later', 900, ['no-backup'], {}, []],
  ])('%s', ([, seconds, ids, fields, expected]) => {
    const report = { ...FINE, ...fields, repository: { at: ago(seconds), problems: ids.map(found) } };
    const problems = problemsOf({ report });
    expect(problems.map(({ id }) => id)).toEqual(expected);
  });
});

test('the alarm of the daemon before a takeover stays open by its pin', () => {
  const pinned = (pin: string, seconds: number) => ({ id: 'deletion', since: ago(seconds), facts: { pin } });
  const problems = [pinned('inherited', 900), pinned('undone', 900), pinned('being-raised', 1)];
  const line = { ...FINE, watchedSince: ago(60), repository: { at: ago(0), problems } };
  const report = withoutKnownAlarms(line, [{ pin: 'undone' } as DeletionAlarm]);
  expect(problemsOf({ report })).toEqual([{ ...problems[0], severity: 'critical' }]);
});

test.for([
  [900, [], 0],
  [900, ['own'], 1],
  [30, [], 0],
] as const)('an own alarm of %i s ago, with the open pins %j, is reported %i times', ([seconds, pins, count]) => {
  const alarm = { id: '7', at: ago(seconds), pin: 'own' } as DeletionAlarm;
  const report = { ...FINE, watchedSince: ago(60), deletions: { open: 1, newest: alarm } } as ClusterReport;
  const newestFull = { key: 'full', revision: 1, bytes: 1, timeMs: NOW, clusterId: '1' };
  const alarmPins = pins.map((pin) => ({ id: '7', at: alarm.at, pin, pinnedUntil: ago(-60) }));
  const backups = { gaps: [], damaged: [], lost: [], future: [], refusedDeletions: 0, newestFull, alarmPins };
  expect(problemsOf({ report, backups }).filter(({ id }) => id === 'deletion')).toHaveLength(count);
});

test('a command that cannot read the store still shows what the services found there', () => {
  const report = { ...FINE, repository: { at: ago(0), problems: [{ id: 'gap', facts: {} }] } };
  const backups = new EtcdOpsError('STORE_DENIED', { message: 'no' });
  expect(problemsOf({ report, backups }).map(({ id }) => id)).toEqual(['store-unreadable', 'gap']);
});

describe('an etcd that does not respond', () => {
  const refused = {
    of: 'capture',
    at: ago(5),
    code: 'ETCD_UNREACHABLE',
    message: 'connect ECONNREFUSED 10.0.0.1:2379',
  };
  const { cluster, schedules, durable } = FINE;
  const added = { cluster, schedules, last: {}, capture: { at: ago(1), watching: false }, failures: [refused] };
  const described = (report: ClusterReport) =>
    problemsOf({ report }).map((problem) => describeProblem(problem, { language: 'en' }));

  test.for<[string, Partial<ClusterReport>, string]>([
    ['was never reached', {}, 'check'],
    ['has an empty repository', { repository: { at: ago(1), problems: [{ id: 'no-backup', facts: {} }] } }, 'check'],
    ['has uploads', { durable: durable! }, 'recover'],
    [
      'has backups that NATS has forgotten',
      { repository: { at: ago(1), restorable: durable!, problems: [] } },
      'recover',
    ],
    ['was seen by the watcher', { capture: { ...added.capture, seen: { revision: 1, at: ago(60) } } }, 'recover'],
  ])('and %s has one problem, with the address and the error', ([, fields, command]) => {
    const [problem, ...others] = described({ ...added, ...fields });
    expect(others).toEqual([]);
    expect(problem!.message).toContain(refused.message);
    expect(problem!.command[1]).toBe(command);
    expect(problem!.manual.includes('quorum-lost')).toBe(command === 'recover');
  });

  test('names the error of the poll while the watch is still open', () => {
    const silentBecause = { code: 'ETCD_TIMEOUT', message: 'Status at 10.0.0.1:2379: no answer in time' };
    const frozen = capture({ etcd: etcd({ silentSince: ago(10), silentBecause }) });
    expect(described({ ...FINE, capture: frozen })[0]!.message).toContain('(10.0.0.1:2379: no answer in time)');
  });
});

test.for([
  [-60, [expect.stringMatching(/^The backup services cannot read the store/)]],
  [60, []],
] as const)('a store that only the services cannot read, by a scan that expired %i s ago', ([expiredS, messages]) => {
  const problems = [{ id: 'store-unreadable', facts: { failure: { code: 'STORE_FAILED', message: 'no client' } } }];
  const report = { ...FINE, repository: { at: ago(120), expiresAt: ago(expiredS), problems } };
  const newestFull = { key: 'full', revision: 500, bytes: 1, timeMs: NOW - 600_000, clusterId: 'ab' };
  const chain = { isSound: true, recipients: [] } as unknown as BackupFacts['chain'];
  const backups = {
    newestFull,
    chain,
    gaps: [],
    damaged: [],
    lost: [],
    future: [],
    refusedDeletions: 0,
    alarmPins: [],
  };
  const found = problemsOf({ report, backups });
  expect(found.map((one) => describeProblem(one, { language: 'en' }).message)).toEqual(messages);
});
