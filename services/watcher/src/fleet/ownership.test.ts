import { once } from 'node:events';
import { createLogger, systemClock } from '@etcd-ops/service-kit';
import { eventually } from '@etcd-ops/test-kit';
import { describe, expect, it } from 'vitest';
import { contendForOwnership, type OwnerKey } from './ownership.ts';

/** One key, as the bucket keeps it. */
function bucket() {
  const state = { holder: '', revision: 0, down: false, refused: 0 };
  const key = (holder: string): OwnerKey => {
    const check = () => {
      if (!state.down) return;
      state.refused++;
      throw new Error('no bus');
    };
    return {
      create: async () => (check(), state.holder === '' ? ((state.holder = holder), ++state.revision) : undefined),
      renew: async (revision) => (
        check(),
        state.holder === holder && state.revision === revision ? ++state.revision : undefined
      ),
      release: async (revision) => {
        if (state.revision === revision) state.holder = '';
      },
    };
  };
  return { state, key };
}

function contender(key: OwnerKey, { renewMs = 5 } = {}) {
  const stop = new AbortController();
  const log: string[] = [];
  const renews: (() => void)[] = [];
  const done = contendForOwnership({
    key,
    renewMs: () => renewMs,
    contendMs: 5,
    clock: systemClock,
    logger: createLogger({ level: 'silent', name: 'test' }),
    signal: stop.signal,
    async whileOwned(signal, renewNow) {
      log.push('began');
      renews.push(renewNow);
      await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
      log.push('ended');
    },
  });
  return { log, renewNow: () => renews.at(-1)?.(), stop: async () => (stop.abort(), await done) };
}

describe('contendForOwnership', () => {
  it('lets one watcher capture, and the next one follow after a release', async () => {
    const { state, key } = bucket();
    const first = contender(key('a'));
    await eventually(() => first.log.length === 1);
    const second = contender(key('b'));
    await eventually(() => state.revision > 5);
    expect(second.log).toEqual([]);
    await first.stop();
    expect(first.log).toEqual(['began', 'ended']);
    await eventually(() => second.log.length === 1);
    await second.stop();
    expect(state.holder).toBe('');
  });

  it('continues capturing while the bus is down and after its key has expired', async () => {
    const { state, key } = bucket();
    const owner = contender(key('a'));
    await eventually(() => state.revision > 1);
    state.down = true;
    state.holder = '';
    const { revision } = state;
    await eventually(() => state.refused > 3);
    expect(owner.log).toEqual(['began']);
    state.down = false;
    await eventually(() => state.holder === 'a' && state.revision > revision);
    expect(owner.log).toEqual(['began']);
    await owner.stop();
  });

  it('renews the key at once when its facts have changed, and stops as quickly', async () => {
    const { state, key } = bucket();
    const owner = contender(key('a'), { renewMs: 3_600_000 });
    await eventually(() => owner.log.length === 1);
    for (const revision of [2, 3]) {
      await eventually(() => state.revision === revision - 1);
      owner.renewNow();
      await eventually(() => state.revision === revision);
    }
    await owner.stop();
    expect(state.holder).toBe('');
  });

  it('ends when it sees another owner', async () => {
    const { state, key } = bucket();
    const owner = contender(key('a'));
    await eventually(() => state.revision > 1);
    state.holder = 'b';
    await eventually(() => owner.log.length === 2);
    await owner.stop();
    expect(state.holder).toBe('b');
  });

  it('ends its capture before it yields to a watcher with fewer clusters, and rests afterwards', async () => {
    const { state, key } = bucket();
    const stop = new AbortController();
    const log: string[] = [];
    const note = (step: string) => (): void => void log.push(`${step}, held by ${state.holder || 'nobody'}`);
    await contendForOwnership({
      key: key('a'),
      renewMs: () => 5,
      contendMs: 5,
      clock: {
        now: () => 0,
        sleep: async (ms) => {
          note(`slept ${ms} ms`)();
          if (state.holder === '') stop.abort();
        },
      },
      logger: createLogger({ level: 'silent', name: 'test' }),
      signal: stop.signal,
      whileOwned: (signal) => once(signal, 'abort').then(note('ended')),
      spread: {
        mayAcquire: () => true,
        acquired: note('acquired'),
        missed: note('missed'),
        released: note('released'),
        mustYield: () => true,
        delayMs: () => undefined,
        onFree: () => () => {},
      },
    });
    expect(log).toEqual([
      'acquired, held by a',
      'slept 5 ms, held by a',
      'ended, held by a',
      'released, held by nobody',
      'slept 1000 ms, held by nobody',
    ]);
  });

  it('waits for a notification where there is one, and otherwise for the given time', async () => {
    const { state, key } = bucket();
    state.holder = 'b';
    const stop = new AbortController();
    const rests: (number | undefined)[] = [undefined, 7, undefined];
    const slept: number[] = [];
    const listeners = new Set<() => void>();
    let asked = 0;
    const done = contendForOwnership({
      key: key('a'),
      renewMs: () => 5,
      contendMs: 5,
      random: () => 0,
      clock: {
        now: () => 0,
        sleep: async (ms, signal) => {
          slept.push(ms);
          if (ms > 1_000) await new Promise<void>((resolve) => signal?.addEventListener('abort', () => resolve()));
        },
      },
      logger: createLogger({ level: 'silent', name: 'test' }),
      signal: stop.signal,
      whileOwned: () => Promise.resolve(),
      spread: {
        mayAcquire: () => (asked++, true),
        acquired: () => {},
        missed: () => {},
        released: () => {},
        mustYield: () => false,
        delayMs: () => rests.shift(),
        onFree: (listener) => {
          listeners.add(listener);
          return () => listeners.delete(listener);
        },
      },
    });
    await eventually(() => slept.length === 1);
    expect(asked).toBe(1);
    for (const listener of listeners) listener();
    await eventually(() => slept.length === 3);
    expect(slept).toEqual([30_000, 7, 30_000]);
    expect(asked).toBe(3);
    stop.abort();
    await done;
    expect(listeners.size).toBe(0);
  });
});
