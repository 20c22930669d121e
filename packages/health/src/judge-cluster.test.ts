import type { ClusterReport, EtcdFacts } from '@etcd-ops/bus';
import { EtcdOpsError, type WriterEntry, type WriterRecord } from '@etcd-ops/core';
import { HEALTH_LEVELS, OUTCOME_IDS, worstLevel, type OutcomeId } from '@etcd-ops/texts';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { BackupFacts } from './backups/backup-facts.ts';
import type { HealthFacts } from './health-facts.ts';
import { judgeCluster, judgeFleet } from './judge-cluster.ts';
import { summarizeLease } from './lease-facts.ts';
import type { HealthProblem } from './problems/problem.ts';
import { sampleProblems } from './testing/sample-problems.ts';

const nowMs = Date.parse('2026-12-20T03:12:00Z');
const agoMs = (seconds: number): number => nowMs - seconds * 1_000;
const ago = (seconds: number): string => new Date(agoMs(seconds)).toISOString();
const [HOUR, DAY] = [3_600, 86_400];

const ETCD: EtcdFacts = {
  at: ago(5),
  members: [{ name: 'a', version: '3.5.21', databaseBytes: 10 }],
  alarms: [],
  quotaBytes: 100,
};
/** etcd has had no write for a day, so only a sighting can show that the backups are current. */
const END = { timeline: 1, revision: 500, at: ago(DAY) };
const CAPTURE = { ...END, at: ago(1), watching: true, headRevision: 500, etcd: ETCD };
const READING = {
  at: ago(30),
  restorable: END,
  invariants: { chain: 'yes', keys: 'yes', records: 'yes' },
  problems: [],
};
const lastFull = (seconds: number) => ({ full: { at: ago(seconds), ok: true }, gc: { at: ago(30), ok: true } });
const REPORT: ClusterReport = {
  cluster: 'prod',
  watcher: 'w',
  capture: CAPTURE,
  durable: END,
  last: lastFull(600),
  repository: READING,
  schedules: { timezone: 'UTC', full: '@hourly', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 },
  undelivered: [],
  failures: [],
};
const BACKUPS: BackupFacts = {
  newestFull: { key: 'f', revision: 400, bytes: 1, timeMs: agoMs(600), clusterId: '1' },
  end: { revision: 500, timeMs: agoMs(DAY) },
  chain: { ...END, digest: null, isSound: true, damaged: [], recipients: [] },
  gaps: [],
  damaged: [],
  lost: [],
  future: [],
  refusedDeletions: 0,
  alarmPins: [],
};
const STOPPED = { state: 'ended', graceMs: 120_000 } as const;
const NO_DAEMON: HealthProblem[] = [{ id: 'no-daemon', facts: {} }];

/** Returns the record of a daemon that last renewed its lease some seconds ago, when etcd was at the stored revision. */
function entry(seconds: number, record: Partial<WriterRecord> = {}): WriterEntry {
  const usual = { state: 'writes', timeline: 1, since: ago(DAY), seenAt: ago(seconds), silentMs: 0, ttlMs: 180_000 };
  return { modifiedAtMs: agoMs(seconds), record: { ...usual, headRevision: 500, ...record } } as WriterEntry;
}
const lease = (seconds: number, record: Partial<WriterRecord> = {}) => summarizeLease([entry(seconds, record)]);

type Fields = { [Name in keyof ClusterReport]?: ClusterReport[Name] | undefined };
const reported = (fields: Fields): HealthFacts => ({ report: { ...REPORT, ...fields } as ClusterReport });
const stored = (facts: HealthFacts): HealthFacts => ({ backups: BACKUPS, ...facts });

/** Describes a result as the level of one outcome, followed by the problems, in upper case if they are critical. */
function judged(facts: HealthFacts, outcome: OutcomeId, limits = {}): string {
  const { outcomes, problems } = judgeCluster(facts, { nowMs, limits });
  const ids = problems.map(({ id, severity }) => (severity === 'critical' ? id.toUpperCase() : id));
  return [outcomes[outcome], ...ids].join(' ');
}

test('a healthy cluster is good in every outcome, and nothing is good without facts', () => {
  expect(judgeCluster({ report: REPORT }, { nowMs })).toMatchObject({ verdict: 'good', isProtected: true });
  const { verdict, outcomes, isProtected } = judgeCluster({}, { nowMs });
  expect([verdict, new Set(Object.values(outcomes)), isProtected]).toEqual(['unknown', new Set(['unknown']), false]);
});

describe('the backups are current', () => {
  const behind = (seconds: number, fields: Fields = {}) =>
    reported({
      capture: { ...CAPTURE, revision: 501, headRevision: 501, idle: { revision: 500, until: ago(seconds) } },
      lease: { seen: [] },
      ...fields,
    });
  const refused = { failures: [{ of: 'delta', at: ago(5), code: 'STORE_DENIED', message: 'quota' }] };
  const restarted = { capture: { ...CAPTURE, revision: 501, headRevision: 501 } };
  const earlier = (seconds: number) => ({ headRevision: 501, earlier: [{ revision: 500, at: ago(seconds) }] });
  const unwatched = { watcher: undefined, capture: undefined };
  const first = (seconds: number) =>
    reported({ durable: undefined, last: {}, repository: undefined, lease: { seen: [] }, registeredAt: ago(seconds) });
  const onlyFulls = (seconds: number) =>
    reported({
      ...unwatched,
      last: lastFull(seconds),
      schedules: { ...REPORT.schedules, deltaPeriodMs: 0 },
    });
  const ahead = { compared: { rows: 'same', ahead: 3 } } as const;
  const starting = (seconds: number, record = {}): HealthFacts => ({
    ...reported({ capture: { at: ago(1), watching: false } }),
    ...stored({ lease: lease(seconds, record), compared: { rows: 'same', ahead: 0 } }),
  });
  const failure = { of: 'capture', code: 'REPOSITORY_IN_USE', message: 'fenced' };
  const fenced = (seconds: number): HealthFacts => ({
    found: [{ id: 'not-captured', since: ago(seconds), facts: { failure } }],
    lease: lease(1),
  });

  test.for<[string, HealthFacts, string]>([
    ['a change waits for its delta', behind(79), 'good'],
    ['a change waits for longer', behind(81), 'warning not-stored'],
    ['a change waits until just before the limit', behind(269), 'warning not-stored'],
    ['a change waits beyond the limit', behind(271), 'critical NOT-STORED'],
    ['an upload has just been refused', behind(12, refused), 'warning backup-fails'],
    ['uploads have been refused for a while', behind(200, refused), 'warning backup-fails'],
    ['uploads are refused beyond the limit', behind(271, refused), 'critical NOT-STORED'],
    [
      'a longer delta interval moves the limit',
      behind(400, { schedules: { ...REPORT.schedules, deltaPeriodMs: 60_000 } }),
      'warning not-stored',
    ],
    ['a write came during a restart', reported({ ...restarted, lease: lease(1, earlier(30)) }), 'good'],
    ['a restart did not help', reported({ ...restarted, lease: lease(1, earlier(271)) }), 'critical NOT-STORED'],
    ['the lease was not read after a restart', reported(restarted), 'warning not-stored'],
    [
      'the caller saw them current itself',
      { ...reported({ ...restarted, lease: { seen: [] } }), observed: { currentAtMs: agoMs(30) } },
      'good',
    ],
    ['the watcher has gone', reported({ ...unwatched, lease: lease(200) }), 'warning not-captured'],
    ['the watcher has gone for long', reported({ ...unwatched, lease: lease(271) }), 'critical NOT-CAPTURED'],
    [
      'it stored a delta after its last renewal',
      reported({ ...unwatched, durable: { ...END, at: ago(260) }, lease: lease(300) }),
      'warning not-captured',
    ],
    ['a new cluster waits for its first backup', first(269), 'warning first-backup'],
    ['a new cluster gets no backup', first(271), 'critical FIRST-BACKUP'],
    ['a full snapshot is an hour late', reported({ last: lastFull(2 * HOUR) }), 'good'],
    ['a full snapshot is overdue', reported({ last: lastFull(4 * HOUR) }), 'critical FULL-OLD'],
    ['deltas are off', onlyFulls(2 * HOUR), 'good'],
    ['deltas are off, and a snapshot is overdue', onlyFulls(4 * HOUR), 'critical NOT-STORED'],
    ['a reader sees a recent lease', stored({ lease: lease(55) }), 'good'],
    ['a reader sees no renewal, and no etcd', stored({ lease: lease(100) }), 'unknown'],
    ['a reader sees no renewal, and etcd ahead', stored({ lease: lease(100), ...ahead }), 'warning not-stored'],
    [
      'a slow reader has listed the store long before it asked etcd',
      { backups: { ...BACKUPS, listedMs: agoMs(30) }, lease: lease(100), ...ahead },
      'good',
    ],
    [
      'the backups were behind when a slow reader listed them',
      { backups: { ...BACKUPS, listedMs: agoMs(30) }, lease: lease(111), ...ahead },
      'warning not-stored',
    ],
    [
      'a revision is due',
      stored({ lease: lease(1, { due: { revision: 501, at: ago(30) }, ...earlier(61) }) }),
      'warning not-stored',
    ],
    [
      'a revision has become due after the listing',
      {
        backups: { ...BACKUPS, listedMs: agoMs(20) },
        lease: lease(1, { due: { revision: 501, at: ago(30) }, ...earlier(61) }),
      },
      'good',
    ],
    ['the lease shows etcd ahead', stored({ lease: lease(1, earlier(100)) }), 'warning not-stored'],
    ['a large fleet renews slowly', stored({ lease: lease(900, { ttlMs: 3_000_000 }), ...ahead }), 'good'],
    ['a large fleet has stopped', stored({ lease: lease(1_300, { ttlMs: 3_000_000 }) }), 'critical NOT-STORED'],
    ['the clock of the writer is slow', stored({ lease: lease(5, { seenAt: ago(605) }) }), 'good'],
    [
      'the clock of the writer has jumped ahead',
      {
        backups: { ...BACKUPS, end: { revision: 500, timeMs: agoMs(200) } },
        lease: lease(20, { headRevision: 490, seenAt: ago(-234) }),
        ...ahead,
      },
      'good',
    ],
    [
      'a step of the clock has aged the report',
      reported({ capture: { ...CAPTURE, at: ago(300), etcd: { ...ETCD } } }),
      'warning no-answer',
    ],
    ['a watcher keeps starting beside an idle etcd', starting(139), 'good'],
    ['it has done so for two renewals', starting(141), 'warning not-stored'],
    ['it has done so beyond the limit', starting(271), 'critical NOT-STORED'],
    ['the watcher of a large fleet starts', starting(900, { ttlMs: 3_000_000 }), 'good'],
    [
      'a busy capture lags',
      stored({ lease: lease(1, { ...earlier(61), due: { revision: 501, at: ago(21) } }) }),
      'warning not-stored',
    ],
    [
      'a revision has only just become due',
      stored({ lease: lease(1, { ...earlier(61), due: { revision: 501, at: ago(19) } }) }),
      'good',
    ],
    [
      'the lease names a longer delta interval',
      stored({ lease: lease(1, { ...earlier(400), deltaPeriodMs: 60_000 }) }),
      'warning not-stored',
    ],
    [
      'the backups belong to another history',
      stored({ lease: lease(300), compared: { rows: 'other', ahead: 0 } }),
      'critical INVARIANT-BROKEN',
    ],
    [
      'cron has replaced a stopped daemon',
      stored({ lease: summarizeLease([entry(DAY, STOPPED), entry(HOUR, { state: 'ended' })]) }),
      'unknown',
    ],
    [
      'cron runs beside a dead daemon',
      stored({ lease: summarizeLease([entry(DAY), entry(HOUR, { isOneOff: true })]) }),
      'critical NOT-STORED',
    ],
    ['the clock of the reader is fast', stored({ lease: summarizeLease([entry(605)], 600_000) }), 'good'],
    ['the lease saw a lower revision', stored({ lease: lease(5, { headRevision: 3 }) }), 'critical NOT-STORED'],
    [
      'a delta followed the last renewal',
      { backups: { ...BACKUPS, end: { revision: 500, timeMs: agoMs(260) } }, lease: lease(300), found: NO_DAEMON },
      'warning no-daemon',
    ],
    ['the daemon has just stopped', stored({ lease: lease(269, STOPPED), found: NO_DAEMON }), 'warning no-daemon'],
    [
      'no daemon runs, although etcd is idle',
      stored({ lease: lease(271, STOPPED), found: NO_DAEMON, compared: { rows: 'same', ahead: 0 } }),
      'critical NO-DAEMON',
    ],
    [
      'the cluster is suspended',
      stored({ lease: lease(DAY, { isSuspended: true }), found: NO_DAEMON }),
      'warning no-daemon',
    ],
    ['cron takes them', stored({ lease: lease(DAY, { ...STOPPED, isOneOff: true }), ...ahead }), 'unknown'],
    ['they are a copy', stored({ lease: summarizeLease([]) }), 'unknown'],
    ['this host was just fenced', stored(fenced(30)), 'warning not-captured'],
    ['this host stays fenced, while another one writes', stored(fenced(271)), 'critical NOT-CAPTURED'],
    [
      'the store cannot be read',
      { backups: new EtcdOpsError('STORE_DENIED', { message: 'no' }) },
      'unknown store-unreadable',
    ],
  ])('if %s', ([, facts, expected]) => expect(judged(facts, 'current')).toBe(expected));

  test('backups from cron fail only by the age that the user passes', () => {
    const facts = stored({ lease: lease(DAY, { ...STOPPED, isOneOff: true }) });
    expect(judged(facts, 'current', { maxAgeMs: 601_000 })).toBe('good');
    expect(judged(facts, 'current', { maxAgeMs: 599_000 })).toBe('critical FULL-OLD');
  });
});

describe('etcd works', () => {
  const silent = (seconds: number) =>
    reported({ capture: { ...CAPTURE, etcd: { ...ETCD, silentSince: ago(seconds) } } });
  const lost: HealthFacts = { found: [{ id: 'no-quorum', facts: { voters: 3, answering: 1, members: [] } }] };
  const validFor = (days: number) => {
    const certificate = { kind: 'server', endpoint: 'a', endsAt: ago(-days * DAY) };
    return reported({ capture: { ...CAPTURE, etcd: { ...ETCD, certificate } } });
  };
  const recovering = (outageS: number, recoveryS: number): HealthFacts => ({
    ...silent(outageS),
    recovery: {
      action: 'cluster',
      targetFlags: [],
      hostFlags: [],
      step: 'swap',
      stopped: 'etcd',
      beganAt: ago(recoveryS),
    },
  });

  test.for<[string, HealthFacts, string]>([
    ['it has been silent for 24 s', silent(24), 'warning etcd-unreachable'],
    ['it has been silent for 26 s', silent(26), 'critical ETCD-UNREACHABLE'],
    ['nobody can say since when it has no quorum', lost, 'critical NO-QUORUM'],
    ['the caller sees the outage for the first time', { ...lost, observed: {} }, 'warning no-quorum'],
    [
      'the caller has seen another outage before',
      { ...lost, observed: { outageSinceMs: agoMs(26) } },
      'critical NO-QUORUM',
    ],
    ['the daemon saw it at its last renewal', { ...lost, lease: lease(50) }, 'warning no-quorum'],
    [
      'the daemon has recorded its silence',
      { ...lost, lease: lease(5, { silentMs: 30_000, seenAt: ago(35) }) },
      'critical NO-QUORUM',
    ],
    ['the daemon has vanished with it', { ...lost, lease: lease(90) }, 'critical NO-QUORUM'],
    ['the daemon was stopped before it', { ...lost, lease: lease(90, STOPPED) }, 'warning no-quorum'],
    ['a new daemon sees the outage begin', { ...lost, ...reported({}), lease: lease(90) }, 'warning no-quorum'],
    [
      'a new daemon finds it recorded',
      { ...lost, ...reported({}), lease: lease(5, { silentMs: 30_000 }) },
      'critical NO-QUORUM',
    ],
    ['a certificate has eight days left', validFor(8), 'warning certificate-expires'],
    ['a certificate has six days left', validFor(6), 'critical CERTIFICATE-EXPIRES'],
    ['a recovery has stopped it', recovering(590, 599), 'warning etcd-unreachable'],
    ['a recovery takes too long', recovering(590, 601), 'critical ETCD-UNREACHABLE'],
    ['it was down before the recovery', recovering(90, 30), 'critical ETCD-UNREACHABLE'],
  ])('if %s', ([, facts, expected]) => expect(judged(facts, 'etcd')).toBe(expected));
});

test.for([
  [HOUR - 1, 'critical GAP'],
  [HOUR + 1, 'warning gap'],
] as const)('a gap that began yesterday, and ended %i s ago', ([seconds, expected]) => {
  const gaps = [{ after: 10, before: 20, since: ago(DAY), endedAt: ago(seconds) }];
  expect(judged({ backups: { ...BACKUPS, gaps } }, 'intact')).toBe(expected);
});

test('without a private key, encrypted backups are known to restore only if their public keys are known', () => {
  const encrypted = { ...BACKUPS, chain: { ...BACKUPS.chain!, recipients: [['a']] } };
  expect(judged({ backups: encrypted }, 'restorable')).toBe('unknown');
  expect(judged({ backups: { ...encrypted, recipients: ['a'] } }, 'restorable')).toBe('good');
  expect(judged({ backups: { ...encrypted, recipients: ['b'] } }, 'restorable')).toBe('critical RECIPIENTS-CHANGED');
});

test.for([
  ['deletion', true],
  ['member-down', true],
  ['backup-fails', true],
  ['almost-full', false],
  ['no-quorum', false],
  ['alerts-undelivered', false],
  ['proof-failed', false],
  ['store-unreadable', false],
] as const)('beside %s, a heartbeat is allowed: %s', ([id, isAllowed]) => {
  const found = sampleProblems().filter((one) => one.id === id);
  expect(judgeCluster({ report: REPORT, found }, { nowMs }).isProtected).toBe(isAllowed);
});

test('a problem of the services is critical only once it has had an effect', () => {
  const missing = (service: string): HealthProblem[] => [{ id: 'service-missing', facts: { service } }];
  const verdicts = (seconds: number, service: string) => {
    const fleetProblems = missing(service);
    const health = judgeCluster(stored({ lease: lease(seconds), fleetProblems }), { nowMs });
    return judgeFleet(fleetProblems, [health], { nowMs }).problems[0]!.severity;
  };
  expect([verdicts(200, 'watcher'), verdicts(271, 'watcher'), verdicts(271, 'maintainer')]).toEqual([
    'warning',
    'critical',
    'warning',
  ]);
  const blind = (seconds: number) =>
    judgeFleet(missing('restorer'), [], { nowMs, blindSinceMs: agoMs(seconds) }).verdict;
  expect([blind(269), blind(271)]).toEqual(['warning', 'critical']);
  expect(judgeFleet([{ id: 'cluster-forgotten', facts: { name: 'a' } }], [], { nowMs }).verdict).toBe('critical');
});

test('only an outcome is critical, it always has a critical problem, and no further problem improves it', () => {
  const problems = fc.subarray(sampleProblems(), { maxLength: 3 });
  const seconds = fc.constantFrom(1, 100, 271, DAY);
  const property = fc.property(problems, problems, seconds, fc.boolean(), (found, more, ageS, hasReport) => {
    const capture = { ...CAPTURE, headRevision: 501, idle: { revision: 500, until: ago(ageS) } };
    const facts = hasReport ? reported({ capture, lease: lease(ageS) }) : stored({ lease: lease(ageS) });
    const health = judgeCluster({ ...facts, found }, { nowMs });
    const isCritical = Object.values(health.outcomes).includes('critical');
    expect(health.problems.some(({ severity }) => severity === 'critical')).toBe(isCritical);
    expect(health.verdict).toBe(worstLevel([...Object.values(health.outcomes), found.length > 0 ? 'warning' : 'good']));
    const worse = judgeCluster({ ...facts, found: [...found, ...more] }, { nowMs });
    expect(HEALTH_LEVELS.indexOf(worse.verdict)).toBeGreaterThanOrEqual(HEALTH_LEVELS.indexOf(health.verdict));
  });
  fc.assert(property, { numRuns: 500 });
});

test.for<[string, HealthProblem, string[]]>([
  ['an old snapshot', { id: 'full-old', since: ago(DAY), facts: { limitMs: 1 } }, ['current']],
  ['a snapshot of unknown age', { id: 'full-old', facts: { limitMs: 1 } }, []],
  ['a delta that is older than asked', { id: 'not-stored', since: ago(9), facts: { limitMs: 1 } }, ['current']],
  ['a broken chain', { id: 'invariant-broken', facts: { invariant: 'chain' } }, ['restorable']],
  ['another history', { id: 'invariant-broken', facts: { invariant: 'history' } }, []],
  ['a missing delta', { id: 'newest-not-restorable', facts: { revision: 1 } }, ['restorable']],
  [
    'diverged histories',
    { id: 'newest-not-restorable', facts: { revision: 1, isDiverged: true } },
    ['restorable', 'intact'],
  ],
  ['a new gap', { id: 'gap', since: ago(9), facts: { count: 1, after: 1 } }, ['intact']],
  ['an old test restore', { id: 'not-proven', facts: { limitMs: 1 } }, []],
])('%s is critical for exactly these outcomes', ([, problem, expected]) => {
  const { outcomes } = judgeCluster({ report: REPORT, found: [problem] }, { nowMs });
  expect(OUTCOME_IDS.filter((id) => outcomes[id] === 'critical')).toEqual(expected);
});

test('an old test restore is critical if the user has limited its age', () => {
  const facts: HealthFacts = { report: REPORT, found: [{ id: 'not-proven', facts: { limitMs: 1 } }] };
  const { outcomes } = judgeCluster(facts, { nowMs, limits: { maxProofAgeMs: 1 } });
  expect(outcomes).toEqual({ current: 'good', restorable: 'critical', etcd: 'good', intact: 'good' });
});
