import type { Language } from '@etcd-ops/texts';
import { SERVICES } from '@etcd-ops/texts/parse';
import { expect, test } from 'vitest';
import { renderStatus } from './render-status.ts';
import type { ClusterStatus } from './cluster-status.ts';

const NOW = Date.parse('2026-11-20T12:00:00Z');
const iso = (secondsAgo: number): string => new Date(NOW - secondsAgo * 1_000).toISOString();
const ALL_RUN = Object.fromEntries(SERVICES.map((name) => [name, true]));

function rowsOf(cluster: Partial<ClusterStatus>, running = true): Map<string, string> {
  const clusters = [{ cluster: 'prod', last: {}, failures: [], ...cluster }];
  const lines = renderStatus({ daemon: { running }, services: ALL_RUN, clusters }, NOW).split('\n');
  return new Map(lines.map((line) => [line.split(/ {2,}/)[0]!.trim(), line.replace(/^.*? {2,}/, '')]));
}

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

function linesOf(services: Record<string, boolean> | undefined, language: Language = 'en'): string[] {
  const status = { daemon: { running: true }, ...(services && { services }), clusters: [] };
  return renderStatus(status, NOW, language).split('\n');
}

test('a missing service is reported first, with the way to start it', () => {
  expect(linesOf({ ...ALL_RUN, uploader: false, scheduler: false })).toEqual([
    'NO SCHEDULER RUNS: no schedule is followed. Start one: etcd-ops service scheduler',
    'NO UPLOADER RUNS: no full and no delta is stored. Start one: etcd-ops service uploader',
  ]);
  expect(linesOf(ALL_RUN)).toEqual(['']);
});

test('services that could not be looked up are named as unknown', () => {
  const seen = { scheduler: true, watcher: true, uploader: true, restorer: true };
  expect(linesOf(seen)).toEqual(['It is unknown whether these services run: garbage-collector, maintainer.']);
  expect(linesOf(seen, 'zh')).toEqual(['无法确定以下服务是否在运行：garbage-collector、maintainer。']);
  expect(linesOf(undefined)).toEqual([`It is unknown whether these services run: ${SERVICES.join(', ')}.`]);
});

test('shows what can be restored, what is proven, and how long a restore takes', () => {
  const rows = rowsOf({
    repository: {
      ...STORED,
      restorable: { timeline: 1, from: 100, to: 2_000, toTime: iso(5) },
      proven: { timeline: 1, from: 100, to: 1_900, provedAt: iso(7_300) },
      restoreMs: 61_000,
    },
  });
  expect(rows.get('restorable')).toBe('revisions 100 to 2,000 of timeline 1, 2026-11-20 11:59:55Z (5 s ago)');
  expect(rows.get('proven')).toBe(
    'revisions 100 to 1,900 of timeline 1, 2026-11-20 09:58:20Z (2 h ago); a restore takes 61.0 s',
  );
  expect(rows.get('stored')).toBe('1 full, 2 deltas, 3.0 MB in Local /bak');
  expect(rows.has('BEWARE')).toBe(false);
});

test('after deltas were turned off, the newest full is what is durable', () => {
  const position = { version: 1 as const, timeline: 1, revision: 7, digest: null, sequence: 3, updatedAt: iso(90_000) };
  const durable = { timeline: 1, revision: 9, at: iso(60) };
  expect(rowsOf({ position }).get('durable')).toContain('revision 7');
  expect(rowsOf({ position, durable }).get('durable')).toMatch(/^revision 9 .*\(60 s ago\)$/);
});

test('highlights damage, failed proofs, an unreadable store and lasting errors', () => {
  const rows = rowsOf({
    failures: [
      { of: 'full', at: iso(30), code: 'ETCD_TIMEOUT', message: 'a: no\nanswer', remedy: 'Look.', attempts: 3 },
    ],
    repository: {
      ...STORED,
      gaps: 1,
      damaged: 2,
      failedProofs: [{ full: 'prod/x.db', provedAt: iso(60), problem: 'row 5 differs' }],
    },
  });
  expect(rows.get('ERROR')).toBe('full, 2026-11-20 11:59:30Z (30 s ago), 3 attempts: a: no answer (ETCD_TIMEOUT)');
  expect(rows.get('restorable')).toBe('NOTHING');
  expect(rows.get('BEWARE')).toContain('1 gap, 2 damaged objects');
  expect(rows.get('PROOF FAILED')).toBe('prod/x.db, 2026-11-20 11:59:00Z (60 s ago): row 5 differs');
  expect(rowsOf({ repositoryError: { code: 'STORE_FAILED', message: 'away' } }).get('repository')).toBe(
    'CANNOT BE READ: away',
  );
});

test('alarms come first, with a remedy; the quota is highlighted when it is nearly reached', () => {
  const etcd = { alarms: [{ kind: 'NOSPACE', member: 'm1' }], databaseBytes: 1_900_000_000, quotaBytes: 2_000_000_000 };
  const rows = rowsOf({ etcd });
  expect([...rows.keys()][2]).toBe('ALARM');
  expect(rows.get('ALARM')).toMatch(/^NOSPACE at m1: etcd refuses writes.*recover space/);
  expect(rows.get('etcd database')).toMatch(/^1\.9 GB of 2\.0 GB quota \(95 %\); AT 100 % ETCD REFUSES WRITES/);
  expect(rowsOf({ etcd: { alarms: [], databaseBytes: 40_000 } }).get('etcd database')).toBe('40 kB');
  expect(rowsOf({}).has('etcd database')).toBe(false);
});

test('a sudden loss of keys is an alarm, with the way to what was there before', () => {
  const before = { timeline: 1, revision: 90, clusterId: 'ab', keys: 8, time: iso(7_200) };
  const now = { timeline: 2, revision: 2, clusterId: 'ab', keys: 1, time: iso(3_600) };
  const repository = { ...STORED, lost: [{ what: 'keys' as const, before, now, pin: 'p-1' }] };
  const cluster = { cluster: 'prod', last: {}, failures: [], repository };
  const text = renderStatus({ daemon: { running: true }, clusters: [cluster] }, NOW);
  expect(text).toMatch(/ALARM +most keys are gone: 1 are left of 8/);
  expect(text).toMatch(/do +The state before .*--revision 90 --timeline 1\. .*etcd-ops unpin p-1/);
});

test('reports TTLs until they are stored, because a restore would lack them', () => {
  const capture = { at: iso(1), watching: true, ttlsAsked: 5, ttlsWaiting: 2_000 };
  const owner = { version: 1, watcher: 'abcdefgh-1', since: iso(600), capture } as const;
  const said = (messages: number, facts: object = {}): string | undefined =>
    rowsOf({ owner: { ...owner, capture: { ...capture, ...facts } }, backlog: { messages } }).get('lease TTLs');
  expect(said(3)).toBe('2,005 not durable yet: 5 still to be read from etcd, 2,000 waiting in NATS');
  // An empty stream is more recent information than the watcher's last report.
  expect(said(0)).toBe('5 not durable yet: 5 still to be read from etcd');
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
    'WAITING, the bus; by abcdefgh since 2026-11-20 11:50:00Z',
  );
  expect(rowsOf({}).get('capture')).toBe('no watcher captures this cluster');
});

test('a failed task does not imply missing backups when the repository was not read', () => {
  const failed = { version: 1 as const, taskId: 'x', finishedAt: iso(9), ok: false, summary: {} };
  const rows = rowsOf({ last: { full: failed, delta: failed } });
  const said = 'FAILED 2026-11-20 11:59:51Z (9 s ago); before that: see `etcd-ops list`';
  expect([rows.get('last full'), rows.get('last delta')]).toEqual([said, said]);
});

test('a failed full does not hide the previous one', () => {
  const failed = { version: 1 as const, taskId: 'x', finishedAt: iso(9), ok: false, summary: {} };
  const newestFull = { key: 'k', timeline: 1, revision: 7, bytes: 1_000, time: iso(100) };
  expect(rowsOf({ last: { full: failed }, repository: { ...STORED, newestFull } }).get('last full')).toBe(
    'FAILED 2026-11-20 11:59:51Z (9 s ago); before that: revision 7, 1.0 kB, 2026-11-20 11:58:20Z (100 s ago)',
  );
});

test('speaks Chinese as well, with the remedies of known failures', () => {
  const newestFull = { key: 'k', timeline: 1, revision: 1_700, bytes: 1_000, time: iso(100) };
  const cluster: ClusterStatus = {
    cluster: 'prod',
    last: {},
    next: { gc: iso(-90) },
    failures: [{ of: 'delta', at: iso(30), code: 'STORE_DENIED', message: 'no', remedy: 'Grant it.', attempts: 3 }],
    etcd: { alarms: [], databaseBytes: 1_900_000_000, quotaBytes: 2_000_000_000 },
    repository: { ...STORED, newestFull, gaps: 1 },
  };
  const text = renderStatus(
    { daemon: { running: true }, services: { uploader: false }, clusters: [cluster] },
    NOW,
    'zh',
  );
  expect(text).toMatch(/^没有运行中的 uploader：不保存全量备份与增量备份。/);
  expect(text).toMatch(/上次全量备份 +revision 1,700，1\.0 kB，2026-11-20 11:58:20Z（100 秒前）/);
  expect(text).toMatch(/下次备份清理 +2026-11-20 12:01:30Z（90 秒后）/);
  expect(text).toMatch(/错误 +增量备份，.*，已尝试 3 次：no \(STORE_DENIED\)\n +处理 +请授予/);
  expect(text).toMatch(/注意 +1 个缺口/);
  expect(text).not.toMatch(/\b(last|next|ago|nothing|none|full|delta)\b/);
});

test('in Chinese, a failure has the remedy for its own cause, and the original below it', () => {
  const failure = {
    of: 'delta',
    at: iso(30),
    code: 'STORE_FAILED',
    message: 'Writing prod/a failed (EROFS)',
    remedy: 'Mount it writable.',
    facts: { key: 'prod/a', systemError: 'EROFS' },
  };
  const status = { daemon: { running: true }, clusters: [{ cluster: 'prod', last: {}, failures: [failure] }] };
  const text = renderStatus(status, NOW, 'zh');
  expect(text).toMatch(/：存储操作失败：prod\/a \(STORE_FAILED\)\n +处理 +文件系统是只读的：请重新以可写方式挂载/);
  expect(text).toMatch(/\n +详情 +Writing prod\/a failed \(EROFS\)\. Mount it writable\./);
  expect(renderStatus(status, NOW)).toMatch(/failed \(EROFS\) \(STORE_FAILED\)\n +do +Mount it writable\.$/);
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
  expect(rows.get('mirror live')).toBe(
    'following, 1 revision, 420 ms behind; https://b:2379; 2 KEYS DIFFERED: `etcd-ops mirror status` names them',
  );
  expect(rows.get('mirror late')).toBe('following, 1,200 revisions, 60 min behind (60 min on purpose); https://b:2379');
  expect(rows.get('mirror lost')).toBe('NO REPORT for 12 min; before that: following; https://b:2379');
});
