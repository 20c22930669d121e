import { clusterSpecSchema, OWNER_TTL_MS, type Instance, type Task } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { createLogger } from '../logger.ts';
import { Peers, type PeersOptions } from './peers.ts';

const SPEC = clusterSpecSchema.parse({
  version: 1,
  name: 'prod',
  endpoints: ['etcd:1'],
  store: { provider: 'Local', bucket: '/b' },
});
const TASK: Task = {
  version: 1,
  id: 't',
  kind: 'gc',
  pool: 'any',
  cluster: 'prod',
  cause: 'request',
  createdAt: '2026-11-20T06:00:00Z',
};
const REFUSED = new EtcdOpsError('ETCD_TLS', { message: 'refused' });
const DOWN = new EtcdOpsError('ETCD_UNREACHABLE', { message: 'down' });

function createFleet() {
  const clock = new ManualClock();
  const bucket = new Map<string, { value: Instance; atMs: number }>();
  const start = (machine: string, error?: Error, pool = 'any') => {
    const state = { error, checks: 0, isCutOff: false, hasAll: true };
    const records: PeersOptions['records'] = {
      async put(key, value) {
        if (state.isCutOff) throw new Error('NATS is away');
        return bucket.set(key, { value, atMs: clock.now() }).size;
      },
      few: async () =>
        [...bucket]
          .filter(([, { atMs }]) => clock.now() - atMs < OWNER_TTL_MS)
          .map(([key, { value }]) => ({ key, value, revision: 1, unknown: [] })),
      delete: async (key) => bucket.delete(key),
    };
    const check = (): Promise<boolean>[] => {
      state.checks++;
      return [state.error === undefined ? Promise.resolve(state.hasAll) : Promise.reject(state.error)];
    };
    const logger = createLogger({ level: 'silent', name: 'test' });
    const peers = new Peers({ service: 'uploader', machine, records, specs: () => [SPEC], check, clock, logger });
    peers.noteQueue('gc', pool);
    void peers.run(new AbortController().signal);
    const leaves = (): boolean[] => [peers.avoids('prod'), peers.isForOthers(TASK), peers.givesUp('prod')];
    return { peers, state, leaves };
  };
  return { clock, start };
}
const [ALL, NOTHING] = [
  [true, true, true],
  [false, false, false],
];

test('a machine leaves its work for as long as it lacks a file, also through an outage', async () => {
  const { clock, start } = createFleet();
  const [first, second] = [start('one'), start('two', REFUSED)];
  await clock.advance(20_000);
  for (let step = 0; step < 100; step++) {
    if (step === 50) second.state.error = DOWN;
    expect([first.leaves(), second.leaves(), first.peers.isRestricted('prod')]).toEqual([NOTHING, ALL, true]);
    await clock.advance(3_000);
  }
  second.state.error = undefined;
  await clock.advance(30_000);
  expect([second.leaves(), first.peers.isRestricted('prod')]).toEqual([NOTHING, false]);
});

test('an idle machine notices an outdated file, and tries the work when the other is lost', async () => {
  const { clock, start } = createFleet();
  const [first, second] = [start('one'), start('two')];
  await clock.advance(10_000);
  second.state.error = REFUSED;
  await clock.advance(140_000);
  expect(second.leaves()).toEqual(ALL);
  expect([first.peers.standsBack, second.peers.standsBack]).toEqual([false, true]);
  first.state.isCutOff = true;
  await clock.advance(25_000);
  expect(second.leaves()).toEqual(NOTHING);
});

test('no running work goes to a peer that lacks a key on purpose', async () => {
  const { clock, start } = createFleet();
  const [first, second] = [start('one'), start('two', REFUSED)];
  first.state.hasAll = false;
  await clock.advance(60_000);
  expect([second.peers.avoids('prod'), second.peers.standsBack]).toEqual([true, false]);
});

test('running work stays when a certificate expires on all machines', async () => {
  const { clock, start } = createFleet();
  const [first, second] = [start('one'), start('two')];
  await clock.advance(30_000);
  first.state.error = second.state.error = REFUSED;
  first.peers.noteFailure('prod', REFUSED);
  for (let step = 0; step < 40; step++) {
    await clock.advance(1_000);
    expect([first.peers.standsBack, second.peers.standsBack]).toEqual([false, false]);
  }
  expect([first.leaves(), second.leaves()]).toEqual([NOTHING, NOTHING]);
});

test('instances under one name check only after a local failure, and a single one never', async () => {
  const { clock, start } = createFleet();
  const first = start('one', REFUSED);
  expect(await first.peers.handsOver(TASK, REFUSED)).toBe(false);
  await clock.advance(200_000);
  expect([first.state.checks, first.leaves()]).toEqual([0, NOTHING]);
  const second = start('one');
  await clock.advance(30_000);
  expect(first.leaves()).toEqual(ALL);
  first.state.error = undefined;
  await clock.advance(30_000);
  const { checks } = second.state;
  second.peers.noteFailure('prod', DOWN);
  await clock.advance(300_000);
  expect(second.state.checks).toBe(checks);
});

test('each instance of its pool tries a task once after a local failure that no check sees', async () => {
  const { clock, start } = createFleet();
  const [first, second] = [start('one'), start('two'), start('three', undefined, 'other')];
  expect(await first.peers.handsOver(TASK, DOWN)).toBe(false);
  expect(await first.peers.handsOver(TASK, REFUSED)).toBe(true);
  await clock.advance(30_000);
  expect([first.leaves(), second.leaves()]).toEqual([[false, true, false], NOTHING]);
  expect(first.peers.isForOthers({ ...TASK, id: 'next' })).toBe(false);
  expect(await second.peers.handsOver(TASK, REFUSED)).toBe(false);
});
