import { writeFile } from 'node:fs/promises';
import { judgeProblem, type HealthProblem, type JudgedProblem } from '@etcd-ops/health';
import { sampleProblems } from '@etcd-ops/health/testing';
import { clusterSpecSchema, notificationSchema, type NotifiedEvent } from '@etcd-ops/bus';
import { LocalStore, noticesKey, readInventory } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { EVENTS_MAX } from '../notify/channel-queue.ts';
import { Announcer } from './announcer.ts';
import { NotificationLog } from './notification-log.ts';
import { repositoryLog } from './repository-log.ts';

const STEP_MS = 5_000;
const BEGIN_MS = Date.parse('2026-11-20T06:00:00Z');
const NO_QUORUM: HealthProblem = { id: 'no-quorum', facts: { voters: 3, answering: 1, members: ['m2', 'm3'] } };
const DELETION: Extract<HealthProblem, { id: 'deletion' }> = {
  id: 'deletion',
  facts: { id: '1-8', at: '2026-11-20T06:00:00Z', what: 'keys', name: '/payroll/', keys: 40, timeline: 1, revision: 7 },
};
const down = (...members: string[]): HealthProblem => ({
  id: 'member-down',
  facts: { voters: 5, answering: 4, members, cutOff: [] },
});
const failing = (id: 'backup-fails' | 'task-fails' | 'not-stored', of: string, code: string): HealthProblem => ({
  id,
  facts: { failure: { of, code, message: 'It failed' } },
});
const FULL_FAILS = failing('backup-fails', 'full', 'STORE_FAILED');
const DELTA_FAILS = failing('backup-fails', 'delta', 'STORE_FAILED');
const GONE: HealthProblem = { id: 'repository-gone', facts: {} };
const UNREACHABLE: HealthProblem = { id: 'etcd-unreachable', facts: {} };

/** A problem with its own severity, or with that of the outcome which it explains. */
type Shown = HealthProblem | JudgedProblem;
const overdue = (problem: HealthProblem): Shown => ({ ...problem, severity: 'critical', isOverdue: true });
const findingOf = (problem: Shown) => ({
  cluster: 'prod',
  problem: 'severity' in problem ? problem : judgeProblem(problem, BEGIN_MS),
});

/** Daemons that share a repository, a clock and two receivers. */
function startWorld() {
  const scratch = tempDir();
  const store = new LocalStore(scratch.file('store'));
  const spec = clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: ['http://127.0.0.1:1'],
    store: { provider: 'Local', bucket: '/unused' },
  });
  const received = { webhook: [] as NotifiedEvent[], command: [] as NotifiedEvent[] };
  const away = new Set<string>();
  let nowMs = BEGIN_MS;
  const sender = {
    channels: Object.keys(received),
    findKinds: () => Promise.resolve({}),
    isReady: () => true,
    offer: (channel: string, compose: () => NotifiedEvent[]) => {
      if (!away.has(channel)) received[channel as 'webhook'].push(...compose());
      return Promise.resolve(!away.has(channel));
    },
  };
  return {
    away,
    received,
    scratch,
    store,
    sent: (channel: keyof typeof received = 'webhook') =>
      received[channel].map(({ problem }) => `${problem!.id} ${problem!.state}`),
    async start(host: string, changes: object = {}): Promise<Announcer> {
      const open = () => (away.has('store') ? Promise.reject(new Error('away')) : Promise.resolve(store));
      const notificationLog = new NotificationLog({
        shared: repositoryLog({ ...spec, ...changes }, open),
        file: scratch.file(host),
      });
      await notificationLog.load();
      const clock = { now: () => nowMs, sleep: () => Promise.resolve() };
      return new Announcer({ notificationLog, sender, what: 'failure', wording: { language: 'en' }, clock });
    },
    async show(daemons: Announcer[], seconds: number, problems: Shown[] | 'unknown'): Promise<void> {
      const findings = problems === 'unknown' ? [] : problems.map(findingOf);
      for (let passedMs = 0; passedMs < seconds * 1_000; passedMs += STEP_MS, nowMs += STEP_MS) {
        for (const one of daemons) {
          one.note({ findings, wouldShow: () => problems !== 'unknown', isCurrent: false, clusters: 1 });
        }
        await Promise.all(daemons.map((one) => one.step('term', new AbortController().signal)));
        await Promise.all(daemons.map((one) => one.flush()));
      }
    },
    [Symbol.asyncDispose]: () => scratch[Symbol.asyncDispose](),
  };
}

test.each(sampleProblems())('$id is sent once at its begin and once at its end', async (problem) => {
  await using world = startWorld();
  const daemons = [await world.start('a')];
  // An edit of all hosts gets half an hour.
  const isEdit = ['standby-differs', 'restart-needed'].includes(problem.id);
  await world.show(daemons, isEdit ? 1_900 : 1_000, [problem]);
  await world.show(daemons, 60, []);
  expect(world.sent()).toEqual([`${problem.id} open`, `${problem.id} ended`]);
  const [begin, end] = notificationSchema.shape.happenings.parse(world.received.webhook);
  expect(end!.problem).toEqual({ ...begin!.problem, state: 'ended' });
  expect(begin!.text).toContain(begin!.problem!.message);
  expect(begin!.text).toMatch(/\netcd-ops .*\nManual: docs\/operations\/\S+$/);
});

test('problems that do not fit into one call are sent with the next', async () => {
  await using world = startWorld();
  const problems = Array.from({ length: EVENTS_MAX + 5 }, (_, index) => ({
    ...DELETION,
    facts: { ...DELETION.facts, id: `1-${index}`, name: `/folder-${index}/` },
  }));
  await world.show([await world.start('a')], 700, problems);
  expect(world.sent()).toHaveLength(problems.length);
  expect(new Set(world.received.webhook.map(({ text }) => text)).size).toBe(problems.length);
});

test('three daemons send one message, and a fourth that takes over sends only the end', async () => {
  await using world = startWorld();
  await world.show(await Promise.all(['a', 'b', 'c'].map((host) => world.start(host))), 120, [NO_QUORUM]);
  const next = [await world.start('d')];
  await world.show(next, 120, 'unknown');
  await world.show(next, 120, [NO_QUORUM]);
  expect(world.sent()).toEqual(['no-quorum open']);
  await world.show(next, 30, []);
  expect(world.sent()).toEqual(['no-quorum open', 'no-quorum ended']);
  expect((await readInventory(world.store, 'prod')).foreign).toEqual([]);
});

test('elections and a rolling restart send nothing, and a second dead member is news', async () => {
  await using world = startWorld();
  const daemons = [await world.start('a')];
  for (const member of ['m1', 'm2', 'm3', 'm4']) {
    await world.show(daemons, 10, [NO_QUORUM]);
    await world.show(daemons, 5, [down(member)]);
  }
  for (const member of ['m1', 'm2', 'm3']) await world.show(daemons, 120, [down(member)]);
  expect(world.sent()).toEqual([]);
  for (const members of [['m3'], ['m3', 'm4'], ['m4']]) await world.show(daemons, 200, [down(...members)]);
  expect(world.sent()).toEqual(['member-down open', 'member-down open']);
});

test.each([
  { name: 'a quorum that is lost for 15 of every 20 s', kinds: [NO_QUORUM], bad: 15, good: 5, cycles: 5 },
  { name: 'a quorum that is lost for 10 s of each minute', kinds: [NO_QUORUM], bad: 10, good: 50, cycles: 7 },
  { name: 'an etcd that fails in two ways by turns', kinds: [NO_QUORUM, UNREACHABLE], bad: 15, good: 20, cycles: 5 },
  { name: 'a member in a crash loop', kinds: [down('m2')], bad: 90, good: 30, cycles: 4 },
  { name: 'a store that fails half of the time', kinds: [DELTA_FAILS], bad: 40, good: 40, cycles: 4 },
])('$name is one alert, which ends when the flapping does', async ({ kinds, bad, good, cycles }) => {
  await using world = startWorld();
  const daemons = [await world.start('a')];
  const states = () => world.received.webhook.map(({ problem }) => problem!.state);
  const flap = async (count: number): Promise<void> => {
    for (let cycle = 0; cycle < count; cycle++) {
      await world.show(daemons, bad, [kinds[cycle % kinds.length]!]);
      await world.show(daemons, good, []);
    }
  };
  await flap(cycles);
  expect(world.received.webhook).toMatchObject([{ text: expect.stringContaining('comes and goes') }]);
  await flap(40);
  expect(states()).toEqual(['open']);
  await world.show(daemons, 130, []);
  await flap(1);
  expect(states()).toEqual(['open', 'ended']);
});

test('an election every few minutes never adds up to an alert', async () => {
  await using world = startWorld();
  const daemons = [await world.start('a')];
  for (let election = 0; election < 30; election++) {
    await world.show(daemons, 5, [NO_QUORUM]);
    await world.show(daemons, 120, []);
  }
  expect(world.sent()).toEqual([]);
});

test('each worsening of an open failure is sent with an id of its own, unless it passes at once', async () => {
  await using world = startWorld();
  const daemons = [await world.start('a')];
  const notStored = failing('not-stored', 'full', 'STORE_FAILED');
  await world.show(daemons, 90, [FULL_FAILS]);
  await world.show(daemons, 10, [DELTA_FAILS]);
  await world.show(daemons, 90, [FULL_FAILS]);
  await world.show(daemons, 40, [FULL_FAILS, notStored]);
  await world.show([await world.start('b')], 40, [GONE]);
  expect(world.sent()).toEqual(['backup-fails open', 'not-stored open', 'repository-gone open']);
  expect(new Set(world.received.webhook.map(({ id }) => id)).size).toBe(3);
});

test.each([
  { name: 'deltas that fail', small: FULL_FAILS, large: DELTA_FAILS },
  { name: 'a second dead member', small: down('m1'), large: down('m1', 'm2') },
])('$name: a relapse is sent while the smaller problem has stayed open', async ({ small, large }) => {
  await using world = startWorld();
  const daemons = [await world.start('a')];
  for (const problem of [large, small, large]) await world.show(daemons, 400, [problem]);
  expect(world.sent()).toEqual([`${large.id} open`, `${large.id} open`]);
});

test('the event of a failed full does not stand for a lost repository', async () => {
  await using world = startWorld();
  const daemon = await world.start('a');
  daemon.noteEvent(findingOf(FULL_FAILS), ['webhook', 'command']);
  await world.show([daemon], 40, [GONE]);
  expect(world.sent()).toEqual(['repository-gone open']);
});

test('a store that is away makes one message, also over a restart, and another host sends its end', async () => {
  await using world = startWorld();
  world.away.add('store');
  await world.show([await world.start('a')], 90, [failing('backup-fails', 'delta', 'STORE_FAILED')]);
  const later = [failing('not-stored', 'delta', 'STORE_FAILED'), failing('task-fails', 'gc', 'STORE_FAILED')];
  const restarted = [await world.start('a')];
  await world.show(restarted, 900, later);
  world.away.clear();
  await world.show(restarted, 30, later);
  await world.show([await world.start('b')], 60, later.slice(1));
  expect(world.sent()).toEqual(['backup-fails open', 'backup-fails ended']);
});

test('a receiver that was away gets the open problem, and the other receiver gets no repetition', async () => {
  await using world = startWorld();
  world.away.add('webhook');
  await world.show([await world.start('a')], 300, [NO_QUORUM]);
  world.away.clear();
  await world.show([await world.start('b')], 60, [NO_QUORUM]);
  expect(world.sent()).toEqual(['no-quorum open']);
  expect(world.received.command).toEqual(world.received.webhook);
});

test('an event is the first message of its problem, for the receivers that took it', async () => {
  await using world = startWorld();
  const daemon = await world.start('a');
  daemon.noteEvent(findingOf(DELETION), ['webhook']);
  await world.show([daemon], 60, [DELETION]);
  await world.show([daemon], 30, []);
  expect([world.sent(), world.sent('command')]).toEqual([['deletion ended'], ['deletion open', 'deletion ended']]);
});

test('a task that an outage of etcd has failed is no message of its own', async () => {
  await using world = startWorld();
  const daemon = await world.start('a');
  const witness = failing('task-fails', 'witness', 'ETCD_UNREACHABLE');
  expect(daemon.covers(findingOf(witness))).toBe(true);
  expect(daemon.covers(findingOf(failing('task-fails', 'gc', 'STORE_DENIED')))).toBe(false);
  await world.show([daemon], 60, [NO_QUORUM]);
  await world.show([daemon], 300, [witness]);
  expect(world.sent()).toEqual(['no-quorum open', 'no-quorum ended']);
});

test('a store that refuses its keys is one alert, also when another task fails before a backup does', async () => {
  await using world = startWorld();
  const daemon = await world.start('a');
  const gc = failing('task-fails', 'gc', 'STORE_CREDENTIALS');
  expect(daemon.covers(findingOf(gc))).toBe(true);
  expect(daemon.covers(findingOf(failing('task-fails', 'copy', 'STORE_CREDENTIALS')))).toBe(false);
  await world.show([daemon], 30, [gc]);
  await world.show([daemon], 300, [gc, failing('backup-fails', 'delta', 'STORE_CREDENTIALS')]);
  expect(world.sent()).toEqual(['backup-fails open']);
});

test('damaged records silence nothing, and those of encrypted backups name no keys', async () => {
  await using world = startWorld();
  await writeFile(world.scratch.file('a'), '{"notices":[{');
  await world.store.put(noticesKey('prod', 7), Buffer.from([0xff, 0]));
  await world.show([await world.start('a', { encryption: {} })], 60, [DELETION]);
  const { name } = DELETION.facts as { name: string };
  expect(world.received.webhook.map(({ text }) => text)).toEqual([expect.stringContaining(name)]);
  expect((await world.store.get(noticesKey('prod', 9))).toString()).not.toContain(name);
});

test('two hosts without power make one critical message within a minute, although their quorum is only unknown', async () => {
  await using world = startWorld();
  const unknown: HealthProblem = { id: 'quorum-unknown', facts: { voters: 3, answering: 1, members: ['m2', 'm3'] } };
  const [daemons, late] = [[await world.start('a')], failing('not-stored', 'delta', 'ETCD_NO_LEADER')];
  await world.show(daemons, 25, [late, unknown]);
  await world.show(daemons, 35, [late, overdue(unknown)]);
  await world.show(daemons, 600, [overdue(late), overdue(unknown)]);
  expect(world.received.webhook).toMatchObject([{ problem: { id: 'quorum-unknown', severity: 'critical' } }]);
});

test('a warning is sent again at once when it becomes critical, also by the next daemon', async () => {
  await using world = startWorld();
  const severities = () => world.received.webhook.map(({ problem }) => problem!.severity);
  await world.show([await world.start('a')], 250, [DELTA_FAILS]);
  const next = [await world.start('b')];
  await world.show(next, 20, [DELTA_FAILS]);
  expect(severities()).toEqual(['warning']);
  const late = overdue(failing('not-stored', 'delta', 'STORE_FAILED'));
  await world.show(next, 10, [late]);
  expect(severities()).toEqual(['warning', 'critical']);
  await world.show(next, 600, [late]);
  await world.show(next, 30, []);
  expect(world.sent()).toEqual(['backup-fails open', 'not-stored open', 'not-stored ended']);
});

test('a cause that is only a warning does not mute a page', async () => {
  await using world = startWorld();
  const late = overdue(failing('not-stored', 'delta', 'ETCD_NO_LEADER'));
  await world.show([await world.start('a')], 10, [NO_QUORUM, late]);
  expect(world.sent()).toEqual(['not-stored open']);
});

const sample = (id: HealthProblem['id']): HealthProblem => sampleProblems().find((one) => one.id === id)!;

test.for([
  ['almost-full', 'refuses-writes', false],
  ['near-default-quota', 'refuses-writes', false],
  ['member-behind', 'member-down', false],
  ['copy-late', 'task-fails', false],
  ['not-proven', 'proof-failed', false],
  ['disk-low', 'disk-full', false],
  ['almost-full', 'member-down', true],
  ['retention-stands', 'task-fails', true],
] as const)('when %s is followed by %s, its all-clear is sent: %s', async ([first, second, isEnded]) => {
  await using world = startWorld();
  const daemons = [await world.start('a')];
  await world.show(daemons, 200, [sample(first)]);
  await world.show(daemons, 200, [sample(second)]);
  expect(world.sent()).toEqual([`${first} open`, ...(isEnded ? [`${first} ended`] : []), `${second} open`]);
  await world.show(daemons, 60, []);
  expect(world.sent()).toContain(`${first === 'disk-low' ? second : first} ended`);
});

test('only its own host ends the alert of a disk, also after a restart', async () => {
  await using world = startWorld();
  await world.show([await world.start('a')], 200, [sample('disk-low')]);
  await world.show([await world.start('b')], 200, []);
  expect(world.sent()).toEqual(['disk-low open']);
  await world.show([await world.start('a')], 60, []);
  expect(world.sent()).toEqual(['disk-low open', 'disk-low ended']);
});
