import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ManualClock } from '@etcd-ops/core/testing';
import { createLogger, createMetrics } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { notificationsSchema } from '../notify/notification-settings.ts';
import { soundReport, surveyOf, surveyWith } from '../testing/surveys.ts';
import { NotificationLog } from './notification-log.ts';
import { ProblemMonitor } from './problem-monitor.ts';

test('each heartbeat follows a listing of its own, and a refusal stands until a call succeeds', async () => {
  let nowMs = 0;
  const [beats, listings]: [number[], number[]] = [[], []];
  const refused: number[] = [];
  await using server = createServer((_, response) => {
    beats.push(nowMs);
    refused.push(monitor.heartbeatRefusals.length);
    response.writeHead([503, 404][beats.length - 1] ?? 200, { connection: 'close' }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const stop = new AbortController();
  const isGone = (atMs: number): boolean => atMs > 50_000 && atMs < 150_000;
  const sleep = async (ms: number): Promise<void> => {
    await nextTurn();
    nowMs += ms;
    if (nowMs > 200_000) stop.abort();
  };
  const monitor = new ProblemMonitor({
    settings: notificationsSchema.parse({ heartbeat: { url } }),
    // Only a listing shows the loss.
    survey: async (confirm) => {
      if (confirm) listings.push(nowMs);
      return { ...surveyOf([soundReport(nowMs + 1)]), isConfirmed: !(confirm && isGone(nowMs)) };
    },
    term: () => 1,
    notificationLog: new NotificationLog({}),
    reach: { flags: () => [] },
    logger: createLogger({ level: 'error', name: 'test' }),
    clock: { now: () => nowMs, sleep },
  });
  await monitor.run(stop.signal);
  expect(refused).toEqual([0, 0, 1, 0]);
  expect(beats).toEqual(listings.filter((atMs) => !isGone(atMs)).map((atMs) => atMs + 1_000));
});

test('problems are still observed after the clock was set back', async () => {
  let [elapsedMs, observedMs] = [0, 0];
  const stop = new AbortController();
  const sleep = async (ms: number): Promise<void> => {
    await nextTurn();
    elapsedMs += ms;
    if (elapsedMs > 60_000) stop.abort();
  };
  await new ProblemMonitor({
    settings: notificationsSchema.parse({ command: ['true'] }),
    survey: async () => {
      observedMs = elapsedMs;
      return surveyOf([]);
    },
    term: () => 1,
    notificationLog: new NotificationLog({}),
    reach: { flags: () => [] },
    logger: createLogger({ level: 'error', name: 'test' }),
    clock: { now: () => elapsedMs + (elapsedMs < 20_000 ? 3_600_000 : 0), monotonic: () => elapsedMs, sleep },
  }).run(stop.signal);
  expect(observedMs).toBeGreaterThan(50_000);
});

test('a receiver that wants only failed tasks hears of an unreachable store, and of no other problem', async () => {
  await using scratch = tempDir();
  const failure = { of: 'delta', code: 'STORE_UNREACHABLE', message: 'It does not answer' };
  const survey = surveyWith({
    far: { id: 'backup-fails', facts: { failure } },
    near: { id: 'etcd-unreachable', facts: {} },
  });
  await new ProblemMonitor({
    settings: notificationsSchema.parse({ command: ['sh', '-c', 'cat >"$0"', scratch.file('sent')], on: ['failure'] }),
    survey: async () => survey,
    term: () => 1,
    notificationLog: new NotificationLog({}),
    reach: { flags: () => [] },
    logger: createLogger({ level: 'error', name: 'test' }),
    clock: new ManualClock(Date.UTC(2027, 0)),
  }).sendLast(survey, new AbortController().signal);
  expect(JSON.parse(readFileSync(scratch.file('sent'), 'utf8'))).toMatchObject({
    happenings: [{ what: 'failure', cluster: 'far', problem: { id: 'backup-fails' } }],
  });
});

test.for([
  ['after the start fires as usual', 1_000, 1],
  ['before the start fires only when no attempt has replaced it for a long time', -300_000, 16],
] as const)('a task that failed %s', async ([, failedMs, minutes]) => {
  const startMs = Date.UTC(2027, 0);
  let nowMs = startMs;
  const at = new Date(startMs + failedMs).toISOString();
  const failure = { of: 'copy.offsite', code: 'DELTA_CORRUPT', message: 'It is damaged', at };
  const notificationLog = new NotificationLog({});
  const stop = new AbortController();
  let firedMs = Infinity;
  const sleep = async (ms: number): Promise<void> => {
    await nextTurn();
    nowMs += ms;
    if (notificationLog.alerts.size > 0) firedMs = Math.min(firedMs, nowMs);
    if (firedMs <= nowMs || nowMs > startMs + 3_600_000) stop.abort();
  };
  await new ProblemMonitor({
    settings: notificationsSchema.parse({ command: ['true'] }),
    survey: async () => surveyWith({ prod: { id: 'task-fails', facts: { failure } } }),
    term: () => 1,
    notificationLog,
    reach: { flags: () => [] },
    logger: createLogger({ level: 'error', name: 'test' }),
    clock: { now: () => nowMs, sleep },
  }).run(stop.signal);
  expect(Math.round((firedMs - startMs) / 60_000)).toBe(minutes);
});

test('a missing service makes the outcome of a cluster critical, and does not page a second time for the fleet', async () => {
  const nowMs = Date.UTC(2027, 0);
  const { capture: _, watcher: _watcher, ...unwatched } = soundReport(nowMs - 300_000);
  const problems = [{ id: 'service-missing', facts: { service: 'watcher' } }] as const;
  const metrics = createMetrics('test');
  metrics.addCluster('prod');
  new ProblemMonitor({
    settings: undefined,
    survey: async () => ({ ...surveyOf([unwatched]), problems }),
    term: () => 1,
    notificationLog: new NotificationLog({}),
    reach: { flags: () => [] },
    logger: createLogger({ level: 'error', name: 'test' }),
    clock: new ManualClock(nowMs),
  }).addTo(metrics);
  expect((await metrics.text()).match(/(?<=^etcdops_outcome).*/gm)?.toSorted()).toEqual([
    '{cluster="",outcome="current"} 0',
    '{cluster="prod",outcome="current"} 3',
    '{cluster="prod",outcome="etcd"} 1',
    '{cluster="prod",outcome="intact"} 0',
    '{cluster="prod",outcome="restorable"} 0',
  ]);
});
