// Generates what the services of a fleet report. Each age is at least a minute below the next limit, so a slow test sees the same verdict.
import type { ClusterReport, EtcdFacts, FleetAnswer, LastDone, StatusAnswer } from '@etcd-ops/bus';
import { summarizeAlarms } from '@etcd-ops/health';
import { SERVICES } from '@etcd-ops/texts/parse';
import fc from 'fast-check';

/** Returns the first value in most cases, so that many clusters have only one fault. */
function mostly<const Value>(usual: Value, ...others: Value[]): fc.Arbitrary<Value> {
  return fc.oneof({ arbitrary: fc.constant(usual), weight: 4 }, fc.constantFrom(...others));
}

export const clusterFaults = fc.record({
  /** How many seconds ago the newest change was uploaded, while etcd has moved on. */
  behind: mostly(0, 150, 1_000),
  watcher: mostly('watching', 'refused', 'silent', 'none'),
  etcd: mostly('well', 'unseen', 'member-down', 'no-quorum', 'no-space', 'almost-full'),
  failedTask: mostly('', 'delta', 'full', 'gc'),
  repository: mostly('read', 'unread', 'without-key', 'broken', 'new-gap', 'old-gap'),
  hasDeletion: mostly(false, true),
});
export type ClusterFaults = typeof clusterFaults extends fc.Arbitrary<infer Faults> ? Faults : never;

export const FLEET_FAULTS = ['none', 'uploader', 'forgotten', 'apply', 'node'] as const;

/** Returns the replies to `etcdops.status` and `etcdops.fleet`, which describe the same state. */
export function repliesOf(
  fault: (typeof FLEET_FAULTS)[number],
  faults: readonly ClusterFaults[],
  nowMs: number,
): { status: StatusAnswer; fleet: FleetAnswer } {
  const at = new Date(nowMs).toISOString();
  const clusters = faults.map((one, index) => clusterOf(`c${100 + index}`, one, nowMs));
  const services = Object.fromEntries(SERVICES.map((name) => [name, name !== fault]));
  const failure = { file: 'clusters.yaml', message: { en: 'It is invalid', zh: '文件无效' } };
  return {
    status: { services, clusters: clusters.map(({ status }) => status) },
    fleet: {
      at,
      total: clusters.length,
      clusters: clusters.map(({ report }) => report),
      services,
      lastApply: {
        version: 1,
        at,
        forgotten: fault === 'forgotten' ? ['old'] : [],
        ...(fault === 'apply' && { failure }),
      },
      degradedNodes: fault === 'node' ? [{ node: 'nats-2', isDown: true, forMs: 600_000 }] : [],
    },
  };
}

function clusterOf(
  cluster: string,
  faults: ClusterFaults,
  nowMs: number,
): { status: StatusAnswer['clusters'][number]; report: ClusterReport } {
  const { behind, watcher, failedTask, repository, hasDeletion } = faults;
  const ago = (seconds: number): string => new Date(nowMs - seconds * 1_000).toISOString();
  const seenAgo = watcher === 'silent' ? 1_000 : 0;
  const durable = { timeline: 1, revision: 500, at: ago(Math.max(behind, seenAgo)) };
  const revision = behind === 0 ? 500 : 600;
  const etcd = faults.etcd !== 'unseen' && { etcd: etcdOf(faults.etcd, ago(seenAgo), ago(1_000)) };
  const capture = {
    at: ago(seenAgo),
    watching: watcher !== 'refused',
    timeline: 1,
    revision,
    headRevision: revision,
    ...etcd,
  };
  const full: LastDone = { version: 1, taskId: 'full', finishedAt: ago(2_000), ok: true, summary: {} };
  const deleted = {
    id: '400-0000',
    at: ago(600),
    what: 'keys',
    name: '/a/',
    keys: 90,
    timeline: 1,
    revision: 399,
  } as const;
  const status: StatusAnswer['clusters'][number] = {
    cluster,
    ...(watcher !== 'none' && { owner: { version: 1, watcher: 'one', since: ago(9_000), capture } }),
    durable,
    last: { full },
    schedules: { timezone: 'UTC', full: '@daily', deltaPeriodMs: 10_000, gcPeriodMs: 86_400_000 },
    failures: [
      ...(watcher === 'refused' ? [{ of: 'capture', at: ago(5), code: 'ETCD_AUTH', message: 'Wrong password' }] : []),
      ...(failedTask === '' ? [] : [{ of: failedTask, at: ago(5), code: 'STORE_DENIED', message: 'Denied' }]),
    ],
    ...(hasDeletion && { deletions: { alarms: [{ ...deleted, command: ['undelete'] }] } }),
  };
  const gap = { id: 'gap', since: ago(repository === 'new-gap' ? 600 : 9_000), facts: { after: 10, before: 20 } };
  const reading = {
    at: ago(0),
    restorable: durable,
    invariants: {
      chain: repository === 'broken' ? 'no' : 'yes',
      keys: repository === 'without-key' ? 'unknown' : 'yes',
    },
    problems: repository.endsWith('gap') ? [gap] : [],
  };
  const deletions = summarizeAlarms(status.deletions?.alarms ?? []);
  const report: ClusterReport = {
    cluster,
    ...(watcher !== 'none' && { watcher: 'one', watchedSince: ago(9_000), capture }),
    durable,
    last: { full: { at: full.finishedAt, ok: true } },
    schedules: status.schedules!,
    failures: status.failures!,
    ...(deletions && { deletions }),
    lease: { seen: [] },
    ...(repository !== 'unread' && { repository: reading }),
  };
  return { status, report };
}

function etcdOf(state: ClusterFaults['etcd'], at: string, since: string): EtcdFacts {
  const answering = state === 'no-quorum' ? 1 : state === 'member-down' ? 2 : 3;
  const answer = { version: '3.5.21', databaseBytes: state === 'almost-full' ? 990 : 10 };
  return {
    at,
    members: ['m1', 'm2', 'm3'].map((name, index) => ({ name, ...(index < answering && answer) })),
    alarms: state === 'no-space' ? [{ kind: 'NOSPACE', member: 'm1' }] : [],
    quotaBytes: 1_000,
    verdict: {
      quorum: answering > 1 ? 'yes' : 'no',
      equal: 'yes',
      room: state === 'no-space' ? 'no' : 'yes',
      voters: 3,
    },
    problemsSince: { [state]: since },
  };
}
