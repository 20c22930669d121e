import { EtcdOpsError, LocalStore } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import { useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { StoreBreaker } from './store-breaker.ts';
import { StoreBreakers } from './store-breakers.ts';
import { testLogger } from './testing/index.ts';

useRealTimeouts();

const REFUSED = new EtcdOpsError('STORE_UNREACHABLE', { message: 'refused' });
const DENIED = new EtcdOpsError('STORE_CREDENTIALS', { message: 'wrong key' });

function setUp(behaviour: { latencyMs?: number; error?: Error }) {
  const clock = new ManualClock();
  const store = { ...behaviour, probes: 0 };
  const changes: string[] = [];
  const breaker = new StoreBreaker({
    store: 'S3 one',
    async probe() {
      store.probes++;
      await clock.sleep(store.latencyMs ?? 0);
      if (store.error !== undefined) throw store.error;
    },
    onChange: (outage) => changes.push(outage === undefined ? 'closed' : 'open'),
    clock,
    signal: new AbortController().signal,
  });
  return { clock, store, breaker, changes };
}

test('one probe asks a refusing store for all its tasks, until it answers', async () => {
  const { clock, store, breaker, changes } = setUp({ error: REFUSED });
  for (let task = 0; task < 30; task++) breaker.noteRequest()(REFUSED);
  const confirmed = breaker.confirmOutage();
  await clock.advance(3_000);
  expect([await confirmed, breaker.outage(), store.probes]).toEqual([true, REFUSED, 2]);
  delete store.error;
  await clock.advance(60_000);
  expect([changes, store.probes, clock.sleeping]).toEqual([['open', 'closed'], 3, 0]);
});

test('wrong credentials are an answer', async () => {
  const { clock, breaker, changes } = setUp({ error: DENIED });
  breaker.noteRequest()(DENIED);
  breaker.noteRequest()(REFUSED);
  const confirmed = breaker.confirmOutage();
  await clock.advance(60_000);
  expect([await confirmed, changes]).toEqual([false, []]);
});

test('silence opens the breaker, but a store that is always slow does so only once', async () => {
  const { clock, breaker, changes } = setUp({ latencyMs: 15_000 });
  breaker.noteRequest();
  await clock.advance(10_000);
  expect(changes).toEqual(['open']);
  await clock.advance(100_000);
  expect(changes).toEqual(['open', 'closed']);
});

test('a process that was stopped for a minute does not blame the store', async () => {
  const { clock, breaker, changes } = setUp({ latencyMs: 3_000 });
  breaker.noteRequest();
  await clock.advance(2_500);
  clock.skip(60_000);
  await clock.advance(10_000);
  expect(changes).toEqual([]);
});

test('the probes end when no task waits for the store any more', async () => {
  const { clock, breaker } = setUp({ error: REFUSED });
  breaker.noteRequest()(REFUSED);
  await clock.advance(130_000);
  expect(clock.sleeping).toBe(0);
});

test('clusters share a breaker across prefixes, but not across credentials or buckets', () => {
  using breakers = new StoreBreakers({
    openStore: () => Promise.reject(DENIED),
    logger: testLogger('test'),
    clock: new ManualClock(),
  });
  const spec = { provider: 'S3' as const, bucket: 'one', credentials: { file: '/a.json' } };
  const others = [{ prefix: 'b' }, { credentials: { file: '/b.json' } }, { bucket: 'two' }];
  expect(others.map((other) => breakers.of({ ...spec, ...other }, 'b') === breakers.of(spec, 'a'))).toEqual([
    true,
    false,
    false,
  ]);
});

test('the outage of a shared store names no object of another cluster', async () => {
  const [clock, store] = [new ManualClock(), new LocalStore('/nonexistent')];
  store.stat = (key) => Promise.reject(new EtcdOpsError('STORE_UNREACHABLE', { message: `Reading ${key} failed` }));
  using breakers = new StoreBreakers({ openStore: async () => store, logger: testLogger('test'), clock });
  const spec = { provider: 'S3' as const, bucket: 'one' };
  breakers.of(spec, 'payroll').noteRequest()(REFUSED);
  await clock.advance(10_000);
  expect(breakers.of(spec, 'shop').outage()).toMatchObject({
    code: 'STORE_UNREACHABLE',
    message: 'S3 one is unavailable',
  });
});

test('a probe that a stop has ended is no answer', async () => {
  const { clock, breaker, changes } = setUp({
    latencyMs: 15_000,
    error: new EtcdOpsError('CANCELLED', { message: 'stop' }),
  });
  breaker.noteRequest();
  await clock.advance(100_000);
  expect(changes).toEqual(['open']);
});
