import { groupOf, judgeProblem, type HealthProblem } from '@etcd-ops/health';
import type { NotifiedEvent } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { pagerDutyEvents } from '../notify/pagerduty-events.ts';
import { Announcer } from './announcer.ts';
import { NotificationLog } from './notification-log.ts';
import type { Finding } from './observation.ts';

const STEP_MS = 5_000;

function findingOf(cluster: string, problem: HealthProblem, bucket = 's3://eu'): Finding {
  return { cluster, problem: judgeProblem(problem, 0), group: groupOf(problem, { store: { bucket } }) };
}

function failing(cluster: string, { of = 'delta', bucket = 's3://eu' } = {}): Finding {
  const failure = { of, code: 'STORE_UNREACHABLE', message: `Writing to ${cluster} failed` };
  return findingOf(cluster, { id: of === 'delta' ? 'backup-fails' : 'task-fails', facts: { failure } }, bucket);
}

const overdue = (finding: Finding): Finding => ({
  ...finding,
  problem: { ...finding.problem, severity: 'critical', isOverdue: true },
});

const region = (count: number): Finding[] => Array.from({ length: count }, (_, index) => failing(`c${index}`));

/** A scheduler with a chat, a pager and a program as its receivers. */
function startScheduler() {
  const received: Record<string, NotifiedEvent[]> = { chat: [], pager: [], program: [] };
  let nowMs = Date.parse('2026-11-20T06:00:00Z');
  const sender = {
    channels: Object.keys(received),
    findKinds: () => Promise.resolve({ chat: 'chat', pager: 'pager' } as const),
    isReady: () => true,
    offer: (channel: string, compose: () => NotifiedEvent[]) => {
      received[channel]!.push(...compose());
      return Promise.resolve(true);
    },
  };
  const notificationLog = new NotificationLog({});
  const clock = { now: () => nowMs, sleep: () => Promise.resolve() };
  const start = () => new Announcer({ notificationLog, sender, what: 'failure', wording: { language: 'en' }, clock });
  let announcer = start();
  return {
    notificationLog,
    program: received['program']!,
    chat: () => received['chat']!.map(({ text }) => text.split(/ \(|,/)[0]),
    /** Counts incidents as PagerDuty does: a trigger pages an operator only if its key has no open incident. */
    pager: () => {
      const calls = received['pager']!.flatMap((event) => pagerDutyEvents(event, 'key')) as Record<string, string>[];
      const open = new Set<unknown>();
      let pages = 0;
      for (const { event_action: action, dedup_key: key } of calls) {
        if (action === 'resolve') open.delete(key);
        else if (open.size < open.add(key).size) pages++;
      }
      return { pages, open: open.size, calls: calls.length };
    },
    restart: () => void (announcer = start()),
    show: async (seconds: number, findings: Finding[]): Promise<void> => {
      for (const endMs = nowMs + seconds * 1_000; nowMs < endMs; nowMs += STEP_MS) {
        announcer.note({ findings, wouldShow: () => true, isCurrent: false, clusters: 1_000 });
        await announcer.step('term', new AbortController().signal);
        await announcer.flush();
      }
    },
  };
}

test.each([30, 250])(
  'a store of %i clusters is one alert in a chat, and a program gets each cluster',
  async (count) => {
    const { show, restart, chat, program, notificationLog } = startScheduler();
    for (const share of [0.1, 0.5]) await show(25, region(count * share));
    await show(100, region(count));
    restart();
    for (const share of [1, 0.5, 0.1, 0]) await show(70, region(count * share));
    expect(chat()).toEqual(['WARNING', 'ENDED'].map((word) => `${word} ${count} clusters with the store s3://eu`));
    expect(program.map(({ problem }) => `${problem!.key} ${problem!.state}`).toSorted()).toEqual(
      region(count)
        .flatMap(({ cluster }) => [`${cluster}/storing open`, `${cluster}/storing ended`])
        .toSorted(),
    );
    expect(new Set(program.map(({ problem }) => problem!.group))).toEqual(new Set(['store/s3://eu']));
    expect(notificationLog.alerts.size).toBe(0);
  },
);

test('clusters that join or leave an alert are collected, but another store does not wait', async () => {
  const { show, chat, program } = startScheduler();
  const other = failing('far', { bucket: 's3://us' });
  await show(70, region(2));
  for (const count of [3, 5]) await show(70, [...region(count), other]);
  expect(chat()).toEqual(['WARNING 2 clusters with the store s3://eu', 'WARNING far']);
  expect(program).toHaveLength(6);
  await show(100, [...region(5), other]);
  await show(310, [...region(1), other]);
  expect(chat().slice(2)).toEqual(['WARNING 3', 'ENDED 4'].map((start) => `${start} clusters with the store s3://eu`));
});

test('a warning does not hold back a critical problem of its store', async () => {
  const { show, chat } = startScheduler();
  await show(190, [failing('idle', { of: 'gc' })]);
  await show(65, [failing('idle', { of: 'gc' }), overdue(failing('busy'))]);
  expect(chat()).toEqual(['WARNING idle', 'CRITICAL busy']);
});

test('a store that stays away is one warning and one page, although its clusters reach the limit one by one', async () => {
  const { show, chat, pager } = startScheduler();
  await show(250, region(30));
  for (const count of [1, 10, 30]) {
    await show(
      10,
      region(30).map((one, at) => (at < count ? overdue(one) : one)),
    );
  }
  await show(30, region(30).map(overdue));
  expect(chat().map((text) => text!.split(' ')[0])).toEqual(['WARNING', 'CRITICAL']);
  await show(600, region(30).map(overdue));
  expect(pager()).toMatchObject({ pages: 2, open: 1 });
});

test('problems that only read alike share a message, but each must last by itself', async () => {
  const { show, chat } = startScheduler();
  const dead = (...names: string[]) => names.map((name) => findingOf(name, { id: 'etcd-unreachable', facts: {} }));
  await show(20, dead('a', 'b'));
  await show(15, dead('a', 'b', 'restarting'));
  await show(60, dead('a', 'b'));
  await show(30, dead('a', 'b', 'prod'));
  expect(chat()).toEqual(['WARNING 2 clusters', 'WARNING prod']);
});

test('a store is one incident in a pager until its last cluster recovers, and another store is another', async () => {
  const { show, restart, pager } = startScheduler();
  for (const count of [30, 250]) await show(70, region(count));
  restart();
  await show(400, region(250).slice(-1));
  expect(pager()).toEqual({ pages: 1, open: 1, calls: 2 });
  await show(140, [failing('c0', { bucket: 's3://us' })]);
  expect(pager()).toMatchObject({ pages: 2, open: 1 });
  await show(140, []);
  expect(pager().open).toBe(0);
});

test.each([1, 3])('a worsening of %i clusters pages once more, and ends the earlier incident', async (count) => {
  const { show, pager } = startScheduler();
  const ofFulls = region(count).map(({ cluster }) =>
    findingOf(cluster!, {
      id: 'backup-fails',
      facts: { failure: { of: 'full', code: 'STORE_UNREACHABLE', message: '' } },
    }),
  );
  await show(400, ofFulls);
  expect(pager()).toMatchObject({ pages: 1, open: 1 });
  await show(400, region(count));
  expect(pager()).toMatchObject({ pages: 2, open: 1 });
  await show(140, []);
  expect(pager()).toMatchObject({ pages: 2, open: 0 });
});

test('dead etcds are separate incidents in a pager', async () => {
  const { show, pager } = startScheduler();
  await show(
    70,
    ['a', 'b'].map((name) => findingOf(name, { id: 'etcd-unreachable', facts: {} })),
  );
  expect(pager().open).toBe(2);
});
