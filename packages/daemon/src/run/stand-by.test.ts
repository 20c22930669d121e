import { setImmediate } from 'node:timers/promises';
import { testLogger } from '@etcd-ops/service-kit/testing';
import { fleetId, type Bus } from '@etcd-ops/bus';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runWhenElected } from './stand-by.ts';
import { TakeoverCheck } from './takeover-check.ts';

const POLL_MS = 5;

test.for([
  ['has no record yet', 8, 8],
  ['writes', 3, 3],
  ['writes', 8, 12],
  ['writes', 99, undefined],
] as const)(
  'beside a daemon that %s, a senior appears at poll %i and stops it at %s',
  async ([state, seniorAt, expected], { signal }) => {
    await using dir = tempDir();
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
    onTestFinished(() => void vi.useRealTimers());
    using _free = vi.spyOn(TakeoverCheck.prototype, 'findActiveHost').mockResolvedValue(undefined);
    const bus = {
      disconnects: 0,
      jsm: async () => ({ streams: { info: async () => ({ state: {} }) } }),
    } as unknown as Bus;
    const own = state === 'writes' ? { writer: await fleetId(bus), record: { host: 'here' } } : undefined;
    let poll = 0;
    let stoppedAt: number | undefined;
    let polled = Promise.withResolvers<void>();
    await runWhenElected({
      cluster: { name: 'prod' } as never,
      stateDir: dir.path,
      http: { host: '127.0.0.1', port: 0 },
      logger: testLogger('daemon'),
      pollPeriodMs: POLL_MS,
      writers: {
        clockAheadMs: 0,
        list: async () => [],
        active: () => (poll < seniorAt ? own : { writer: 'senior', record: { host: 'there' } }),
      } as never,
      fenceFiles: { readRefusal: async () => polled.resolve() } as never,
      cancelOnSignal: () => ({ signal, [Symbol.dispose]: () => undefined }),
      start: async () => ({ bus, stop: async () => void (stoppedAt = poll) }) as never,
      async run() {
        for (poll = 1; poll <= 20; poll++) {
          polled = Promise.withResolvers();
          vi.advanceTimersByTime(POLL_MS);
          await polled.promise;
          await setImmediate();
        }
        return true;
      },
    });
    expect(stoppedAt).toBe(expected);
  },
);
