import { groupOf, judgeCluster, judgeProblem, judgeServices, type HealthProblem } from '@etcd-ops/health';
import type { ClusterReport } from '@etcd-ops/bus';
import { EtcdOpsError, Warning } from '@etcd-ops/core';
import { displayWidth, type Language } from '@etcd-ops/texts';
import { SERVICES } from '@etcd-ops/texts/parse';
import { expect, test } from 'vitest';
import { describeProblems } from '../output/render-problems.ts';
import type { ClusterStatus } from './cluster-status.ts';
import { renderStatus, type ShownCluster } from './render-status.ts';

const NOW = Date.parse('2026-11-20T12:00:00Z');
const iso = (secondsAgo: number): string => new Date(NOW - secondsAgo * 1_000).toISOString();
const ALL_RUN = Object.fromEntries(SERVICES.map((name) => [name, true]));

const STORED = {
  store: 'Local /bak',
  fulls: 1,
  deltas: 2,
  bytes: 3_000_000,
  gaps: 0,
  incomplete: 0,
  damaged: 0,
  failedProofs: [],
};
const BACKUPS = { gaps: [], damaged: [], lost: [], future: [], refusedDeletions: 0, alarmPins: [] };
const ETCD = {
  at: iso(5),
  members: [{ name: 'm1', version: '3.5.16', databaseBytes: 40_000_000 }],
  alarms: [],
  quotaBytes: 2_000_000_000,
};
const REPORT: ClusterReport = {
  cluster: 'prod',
  capture: { at: iso(1), watching: true, timeline: 1, revision: 2_000, headRevision: 2_000, etcd: ETCD },
  durable: { timeline: 1, revision: 2_000, at: iso(3_600) },
  last: {},
  repository: { at: iso(1), invariants: { chain: 'yes', keys: 'yes', records: 'yes' }, problems: [] },
  undelivered: [],
  schedules: { timezone: 'UTC', full: '@daily', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 },
  failures: [],
};
const WELL = {
  ...STORED,
  restorable: { timeline: 1, from: 100, to: 2_000, toTime: iso(3_600) },
  proven: { timeline: 1, from: 100, to: 1_900, provedAt: iso(7_300) },
  restoreMs: 61_000,
};

const UNKNOWN = judgeCluster({}, { nowMs: NOW }).outcomes;

function described(problems: HealthProblem[], cluster: string | undefined, language: Language) {
  return describeProblems(
    problems.map((one) => judgeProblem(one, NOW)),
    cluster,
    language,
  );
}

function shown(status: Partial<ClusterStatus>, report: ClusterReport = REPORT): ShownCluster {
  const { verdict, outcomes, invariants } = judgeCluster({ report }, { nowMs: NOW });
  return {
    status: { cluster: 'prod', problems: [], verdict, outcomes, invariants, last: {}, failures: [], ...status },
    facts: { report, backups: status.repository && BACKUPS },
  };
}

function render(
  clusters: ShownCluster[],
  options: { language?: Language; verbose?: boolean; services?: typeof ALL_RUN; named?: string } = {},
) {
  const { language = 'en', verbose = false, services = ALL_RUN, named } = options;
  const problems = described(judgeServices(services), undefined, language);
  return renderStatus(problems, clusters, { nowMs: NOW, language, verbose, named });
}

function rowsOf(status: Partial<ClusterStatus>): Map<string, string> {
  const lines = render([shown(status)], { verbose: true }).split('\n');
  return new Map(lines.map((line) => [line.split(/ {2,}/)[0]!.trim(), line.replace(/^.*? {2,}/, '')]));
}

test('when all is well, a few lines say until when, proven when, and how long a recovery takes', () => {
  expect(render([shown({ repository: WELL })]).split('\n')).toEqual([
    'prod: all is well',
    '',
    'restorable    until 2026-11-20 11:59:59Z (1 s ago), revision 2,000',
    'test restore  passed 2026-11-20 09:58:20Z (2 h ago), up to revision 1,900',
    'recovery      a restore takes 61.0 s',
    'database      40 MB of 2.0 GB quota (2 %)',
    '',
    'Add --verbose for details on the capture, the tasks and the store.',
  ]);
});

test('a cluster whose members nobody has seen is not called well', () => {
  const { etcd: _, ...capture } = REPORT.capture!;
  expect(render([shown({}, { ...REPORT, capture })])).toMatch(
    /^prod: the backups are healthy, but the state of etcd is unknown\n/,
  );
});

test('an unknown quota is not taken for free space', () => {
  const { quotaBytes: _quota, ...etcd } = ETCD;
  const text = render([shown({}, { ...REPORT, capture: { ...REPORT.capture!, etcd } })]);
  expect(text).toMatch(/^prod: the backups are healthy, but etcd does not report its quota\n/);
});

test('what the repository holds counts, not what the services believe to have stored', () => {
  const behind = { ...WELL, restorable: { ...WELL.restorable, to: 1_500 } };
  expect(rowsOf({ repository: behind }).get('restorable')).toMatch(/\(60 min ago\), revision 1,500$/);
  expect(rowsOf({ repository: STORED }).get('restorable')).toBe('NOTHING');
});

const PROBLEMS: HealthProblem[] = [
  { id: 'refuses-writes', since: iso(300), facts: {} },
  { id: 'member-down', facts: { voters: 3, answering: 2, members: ['m3'], cutOff: [] } },
];

test('nobody is told to start a service that a daemon starts itself', () => {
  const missing = judgeServices({ ...ALL_RUN, scheduler: false }, { isFleet: false });
  expect(described(missing, undefined, 'en')).toMatchObject([
    { id: 'service-missing', command: ['etcd-ops', 'status'] },
  ]);
});

test.each([
  {
    isFleet: true,
    advice: /^In a fleet, if the disk of the NATS server was full, free up disk space and restart nats-server/,
  },
  { isFleet: false, advice: /^Start `etcd-ops snapshot`/ },
])('without an answer, the advice fits what was asked (a fleet: $isFleet)', ({ isFleet, advice }) => {
  const [problem] = described(judgeServices(undefined, { isFleet }), undefined, 'en');
  expect(problem).toMatchObject({ id: 'no-daemon', advice: expect.stringMatching(advice) });
});

test('problems come first, each with its age, its command and its page', () => {
  const problems = described(PROBLEMS, 'prod', 'en');
  const text = render([shown({ problems, repository: WELL })], { services: { ...ALL_RUN, uploader: false } });
  expect(text.split('\n').slice(0, 13)).toEqual([
    'prod: 3 problems',
    '',
    'CRITICAL (for 5 min): etcd refuses writes, because its database has reached the quota (NOSPACE).',
    '  Free up space in the database, and disarm the alarm:',
    '    etcd-ops recover space --cluster-name prod',
    '  Manual: docs/operations/database-full.md',
    '',
    'WARNING (seen just now): No uploader service is running, so no full snapshots or deltas are uploaded.',
    '  Start the service:',
    '    etcd-ops service uploader',
    '  Manual: docs/operations/monitoring.md#backups-stand-still',
    '',
    'WARNING (seen just now): m3 is down, and 2 of 3 members keep the quorum.',
  ]);
});

test('services that could not be looked up are named as unknown', () => {
  const services = { scheduler: true, watcher: true, uploader: true, restorer: true };
  expect(render([], { services })).toContain(
    'It is unknown whether these services are running: garbage-collector, maintainer.',
  );
  expect(render([], { services, language: 'zh' })).toContain(
    '无法确定以下服务是否在运行：garbage-collector、maintainer。',
  );
  expect(render([], { services: {} })).toContain(`these services are running: ${SERVICES.join(', ')}.`);
});

test('in a fleet, the clusters with problems come first, and each other one takes a line', () => {
  const troubled = (cluster: string, some: HealthProblem[]) =>
    shown({ cluster, problems: described(some, cluster, 'en') });
  const text = render([shown({ cluster: 'a' }), troubled('b', PROBLEMS.slice(1)), troubled('c', PROBLEMS)]);
  expect(text.split('\n').filter((line) => /^(\d|\w:)/.test(line))).toEqual([
    '2 of 3 clusters have problems.',
    'c: 2 problems',
    'b: 1 problem',
    'a: all is well; restorable until 2026-11-20 11:59:59Z (1 s ago), revision 2,000',
  ]);
});

function fleetOf(size: number, problemsOf: (index: number) => HealthProblem[], language: Language = 'en') {
  return Array.from({ length: size }, (_, index): ShownCluster => {
    const [cluster, problems] = [`c${index}`, problemsOf(index)];
    const groups = problems.map((problem) => groupOf(problem, { store: { bucket: 's3://eu' } }));
    return { ...shown({ cluster, problems: described(problems, cluster, language) }), groups };
  });
}

function failing(code: string, index: number): HealthProblem[] {
  return [{ id: 'backup-fails', facts: { failure: { of: 'full', code, message: `The full of c${index} failed` } } }];
}

test.each([30, 1_000])('%i clusters take one screen, however many of them have problems', (size) => {
  for (const language of ['en', 'zh'] as const) {
    for (const troubled of [0, 1, 5, size]) {
      const fleet = fleetOf(
        size,
        (index) => (index >= size - troubled ? failing('OBJECT_DAMAGED', index) : []),
        language,
      );
      const text = render(fleet, { language });
      const rows = text.split('\n').map((line) => Math.ceil(displayWidth(line) / 80) || 1);
      expect(rows.reduce((sum, count) => sum + count)).toBeLessThan(24);
      const hidden = /(?:Not shown:|另有) (\d+)/.exec(text)?.[1] ?? 0;
      expect(new Set(text.match(/\bc\d+/g)).size + Number(hidden)).toBe(troubled);
    }
  }
});

test('a store is shown once with its clusters, and --verbose still has each cluster', () => {
  const fleet = fleetOf(30, (index) => (index < 3 ? failing('STORE_UNREACHABLE', index) : []));
  const text = render([...fleet, shown({ cluster: 'unseen' }, { ...REPORT, capture: { at: iso(1), watching: true } })]);
  expect(text).toMatch(/^3 clusters with the store s3:\/\/eu \(c0, c1, c2\), for example c0:\nWARNING/);
  expect(text.match(/WARNING/g)).toHaveLength(1);
  expect(text).toContain('3 of 31 clusters have problems.\nFor 1 cluster without known problems, the state of etcd');
  expect(render(fleet, { verbose: true }).match(/^c\d+:/gm)).toHaveLength(30);
});

test('the verdict of a fleet does not call a cluster of unknown state free of problems', () => {
  const fleet = [
    shown({ cluster: 'a' }),
    shown({ cluster: 'b' }, { ...REPORT, capture: { at: iso(1), watching: true } }),
  ];
  expect(render(fleet)).toMatch(/^None of the 2 clusters has a known problem\.\n/);
  expect(render(fleet, { named: 'a' })).toContain('Not shown: 1 other cluster, none with known problems.');
});

test('a named cluster of a fleet is shown alone, and a wrong name is not taken for one', () => {
  const fleet = [shown({ cluster: 'a' }), shown({ cluster: 'b', problems: described(PROBLEMS, 'b', 'en') })];
  const text = render(fleet, { named: 'a' });
  expect(text).toMatch(/^a: all is well\n[^]*\nNot shown: 1 other cluster, 1 with problems\.\n/);
  expect(text).not.toContain('--cluster-name b');
  expect(render(fleet, { named: 'c' })).toBe(`No cluster here is called c, so all are shown.\n\n${render(fleet)}`);
});

test('the details have the range, the size and lasting errors', () => {
  const failure = { of: 'full', at: iso(30), code: 'ETCD_TIMEOUT', message: 'a: no\nanswer', remedy: '', attempts: 3 };
  const rows = rowsOf({ failures: [failure], repository: { ...WELL, incomplete: 1 } });
  expect(rows.get('ERROR')).toBe(
    'full snapshot, 2026-11-20 11:59:30Z (30 s ago), 3 attempts: a: no answer (ETCD_TIMEOUT)',
  );
  expect(rows.get('newest range')).toBe('revisions 100 to 2,000 of timeline 1');
  expect(rows.get('stored')).toBe('1 full snapshot, 2 deltas, 3.0 MB in Local /bak; 1 incomplete full snapshot');
});

test('the details say how far the store reaches', () => {
  const durable = { timeline: 1, revision: 9, at: iso(60) };
  expect(rowsOf({ durable }).get('in the store')).toMatch(/^revision 9 .*\(60 s ago\)$/);
});

test('reports TTLs until they are stored, because a restore would lack them', () => {
  const capture = { at: iso(1), watching: true, ttlsAsked: 5, ttlsWaiting: 2_000 };
  const owner = { version: 1, watcher: 'abcdefgh-1', since: iso(600), capture } as const;
  const said = (messages: number, facts: object = {}): string | undefined =>
    rowsOf({ owner: { ...owner, capture: { ...capture, ...facts } }, backlog: { messages } }).get('lease TTLs');
  expect(said(3)).toBe('2,005 not uploaded yet: 5 still to be read from etcd, 2,000 waiting in NATS');
  // An empty stream is more recent information than the watcher's last report.
  expect(said(0)).toBe('5 not uploaded yet: 5 still to be read from etcd');
  expect(said(0, { ttlsAsked: 0 })).toBeUndefined();
});

test('shows the lag of a capture in revisions and time, and what a waiting one waits for', () => {
  const owner = (capture: object): Partial<ClusterStatus> => ({
    owner: { version: 1, watcher: 'abcdefgh-1', since: iso(600), capture: { at: iso(1), ...capture } as never },
  });
  const lag = { revisions: 1_200, seconds: 3.5 };
  expect(rowsOf({ ...owner({ watching: true, timeline: 1, revision: 10 }), lag }).get('captured')).toBe(
    'revision 10 of timeline 1; 1,200 behind etcd, for 3.5 s, as of 1 s ago',
  );
  expect(rowsOf(owner({ watching: false, waitsFor: 'the bus' })).get('capture')).toBe(
    'WAITING, the bus; since 2026-11-20 11:50:00Z, by the watcher abcdefgh',
  );
  expect(rowsOf({}).get('capture')).toBe('no watcher service is capturing the changes of this cluster');
});

test('a failed task does not imply missing backups when the repository was not read', () => {
  const failed = { version: 1 as const, taskId: 'x', finishedAt: iso(9), ok: false, summary: {} };
  const rows = rowsOf({ last: { full: failed, delta: failed } });
  const said = 'FAILED 2026-11-20 11:59:51Z (9 s ago); before that: see `etcd-ops list`';
  expect([rows.get('last full snapshot'), rows.get('last delta')]).toEqual([said, said]);
});

test('changes are called not stored only when that is known', () => {
  const end = { timeline: 1, revision: 2_000 };
  const labelOf = (missing: Warning): string | undefined => {
    const { status } = shown({ repository: { ...WELL, missing }, outcomes: UNKNOWN });
    return /^(not uploaded|may be missing) /m.exec(render([{ status, facts: { backups: BACKUPS } }]))?.[1];
  };
  expect(labelOf(new Warning('writerSilent', { ...end, heard: { host: 'ops1', at: iso(63) } }))).toBe('may be missing');
  expect(labelOf(new Warning('changesNotStored', { ...end, reason: 'a timeout' }))).toBe('not uploaded');
});

test('the advice on a daemon that reports late waits until its record has expired, or for --verbose', () => {
  const missing = new Warning('writerSilent', { timeline: 1, revision: 2_000, heard: { host: 'ops1', at: iso(63) } });
  const writer = { host: 'ops1', renewedAt: iso(63), seenAt: iso(63) };
  const onWorkstation = (more: object, verbose = false): string => {
    const { status } = shown({ repository: { ...WELL, missing, ...more }, outcomes: UNKNOWN });
    return render([{ status, facts: { backups: BACKUPS } }], { verbose });
  };
  expect(onWorkstation({ writer })).toMatch(/^daemon +on ops1, last reported .* \(63 s ago\)$/m);
  expect(onWorkstation({ writer })).not.toContain('may be missing');
  expect(onWorkstation({ writer }, true)).toContain('may be missing');
  expect(onWorkstation({})).toContain('may be missing');
});

test('a failed full does not hide the previous one', () => {
  const failed = { version: 1 as const, taskId: 'x', finishedAt: iso(9), ok: false, summary: {} };
  const newestFull = { key: 'k', timeline: 1, revision: 7, bytes: 1_000, time: iso(100) };
  expect(rowsOf({ last: { full: failed }, repository: { ...STORED, newestFull } }).get('last full snapshot')).toBe(
    'FAILED 2026-11-20 11:59:51Z (9 s ago); before that: revision 7, 1.0 kB, 2026-11-20 11:58:20Z (100 s ago)',
  );
});

test('shows how far behind each mirror is, on purpose or not, and one that is silent', () => {
  const report = { version: 1, at: iso(3), state: 'following', target: 'https://b:2379' } as const;
  const rows = rowsOf({
    mirrors: [
      { ...report, name: 'live', behindRevisions: 1, lagMs: 420, compared: { at: iso(60), differences: 2 } },
      { ...report, name: 'late', behindRevisions: 1_200, lagMs: 3_600_000, delayMs: 3_600_000 },
      { ...report, name: 'lost', at: iso(700) },
    ],
  });
  expect(rows.get('mirror live')).toBe('following, 1 revision, 420 ms behind; https://b:2379');
  expect(rows.get('mirror late')).toBe('following, 1,200 revisions, 60 min behind (60 min on purpose); https://b:2379');
  expect(rows.get('mirror lost')).toBe('NO REPORT for 12 min; before that: following; https://b:2379');
});

test('speaks Chinese as well, with the remedy for the very cause of a failure', () => {
  const failure = {
    of: 'delta',
    at: iso(30),
    code: 'STORE_FAILED',
    message: 'Writing prod/a failed (EROFS)',
    remedy: 'Mount it writable.',
    facts: { key: 'prod/a', systemError: 'EROFS' },
    attempts: 3,
  };
  const newestFull = { key: 'k', timeline: 1, revision: 1_700, bytes: 1_000, time: iso(100) };
  const problems = described([{ id: 'backup-fails', since: iso(30), facts: { failure } }], 'prod', 'zh');
  const status = { problems, next: { gc: iso(-90) }, failures: [failure], repository: { ...WELL, newestFull } };
  const text = render([shown(status)], { language: 'zh', verbose: true });
  expect(text).toMatch(
    /^prod：有 1 个问题\n\n警告（已持续 30 秒）：增量备份失败：存储操作失败：prod\/a.*\n +文件系统是只读的：/,
  );
  expect(text).toContain('手册：docs/zh/operations/monitoring.md#backups-stand-still');
  expect(text).toMatch(/上次全量备份 +revision 1,700，1\.0 kB，2026-11-20 11:58:20Z（100 秒前）/);
  expect(text).toMatch(/下次垃圾回收 +2026-11-20 12:01:30Z（90 秒后）/);
  expect(text).toMatch(/错误 +增量备份，.*，已尝试 3 次：/);
  expect(text).not.toMatch(/\b(last|next|ago|nothing|none|full|delta)\b/);
});

const withReading = (more: object): ClusterReport => ({ ...REPORT, repository: { ...REPORT.repository!, ...more } });

test.each([
  ['the store has none', { backups: BACKUPS }, 'none has passed yet'],
  ['the services found none', { report: REPORT }, 'none has passed yet'],
  [
    'the store refuses',
    { report: REPORT, backups: new EtcdOpsError('STORE_DENIED', { message: 'refused' }) },
    'unknown',
  ],
  ['its record is damaged', { backups: { ...BACKUPS, hasUnreadableProof: true } }, 'unknown'],
  ['the services found it damaged', { report: withReading({ hasUnreadableProof: true }) }, 'unknown'],
  [
    'the services have no store',
    { report: withReading({ problems: [{ id: 'store-unreadable', facts: {} }] }) },
    'unknown',
  ],
])('the row of the proof when %s', (_, facts, words) => {
  expect(render([{ ...shown({}), facts }])).toMatch(new RegExp(`^test restore +${words}`, 'm'));
});
