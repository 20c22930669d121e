import { systemClock } from '@etcd-ops/core';
import { createLogger } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { SourceTtls } from './source-ttls.ts';

test('waits for the TTLs of a backlog only once, and not for backups or leases that have ended', async () => {
  let nowMs = 0;
  const clock = { now: () => nowMs, sleep: (ms: number) => Promise.resolve(void (nowMs += ms)) };
  const learned: number[] = [];
  const ttls = new SourceTtls({
    leaseUnknownTtlSeconds: 60,
    clock,
    signal: new AbortController().signal,
    onLearned: (_, ttlSeconds) => learned.push(ttlSeconds),
    logger: createLogger({ level: 'fatal', name: 'mirror' }),
  });
  ttls.learn(1n, 0);
  ttls.learn(2n, 300);
  ttls.learn(2n, 0);
  expect([await ttls.of(1n, 0), await ttls.of(2n, 0), await ttls.of(3n), nowMs]).toEqual([60, 300, 60, 0]);
  for (const lease of [4n, 5n, 6n]) await ttls.of(lease, 0);
  expect({ nowMs, learned }).toEqual({ nowMs: 500, learned: [300] });
});

test('asks the running source again for a lease, and changes nothing without an answer', async () => {
  const answers = [300, undefined, new Error('no answer')];
  const learned: [bigint, number][] = [];
  const ttls = new SourceTtls({
    live: {
      leaseTtlSeconds: () => {
        const answer = answers.shift();
        return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
      },
    },
    onLearned: (lease, ttlSeconds) => learned.push([lease, ttlSeconds]),
    leaseUnknownTtlSeconds: 60,
    clock: systemClock,
    signal: new AbortController().signal,
    logger: createLogger({ level: 'fatal', name: 'mirror' }),
  });
  for (let times = 0; times < 3; times++) await ttls.check(7n);
  expect(answers).toEqual([]);
  expect(learned).toEqual([[7n, 300]]);
});
