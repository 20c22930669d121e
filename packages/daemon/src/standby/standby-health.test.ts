import type { HealthFacts } from '@etcd-ops/health';
import { ManualClock } from '@etcd-ops/core/testing';
import { expect, test, vi } from 'vitest';
import { StandbyHealth } from './standby-health.ts';

test('scrapes share a reading, which is soon repeated only if it failed or found a false invariant', async () => {
  const clock = new ManualClock();
  const readFacts = vi
    .fn<() => Promise<HealthFacts>>()
    .mockResolvedValueOnce({ found: [{ id: 'record-missing', facts: {} }] })
    .mockRejectedValueOnce(new Error('The store is away'))
    .mockResolvedValue({});
  const health = new StandbyHealth(readFacts, clock);
  const seen = [];
  for (const stepMs of [0, 60_000, 60_000, 540_000, 60_000]) {
    clock.skip(stepMs);
    const [view] = await Promise.all([health.read(), health.read()]);
    seen.push(`${readFacts.mock.calls.length} ${view?.invariants.records}`);
  }
  expect(seen).toEqual(['1 no', '2 undefined', '3 unknown', '3 unknown', '4 unknown']);
});
