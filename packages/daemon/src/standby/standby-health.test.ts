import type { HealthFacts } from '@etcd-ops/health';
import { ManualClock } from '@etcd-ops/core/testing';
import { expect, test, vi } from 'vitest';
import { StandbyHealth } from './standby-health.ts';

test('scrapes share a reading, which is soon repeated only if it failed or found a problem', async () => {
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
    seen.push(`${readFacts.mock.calls.length} ${view?.health.invariants.records}`);
  }
  expect(seen).toEqual(['1 no', '2 undefined', '3 unknown', '3 unknown', '4 unknown']);
});

test('an empty repository is critical only once the first backup is overdue', async () => {
  const clock = new ManualClock(Date.UTC(2027, 0));
  const backups = { gaps: [], damaged: [], lost: [], future: [], refusedDeletions: 0, alarmPins: [] };
  const health = new StandbyHealth(async () => ({ backups, lease: { seen: [] } }), clock);
  expect((await health.read())?.health.verdict).toBe('warning');
  clock.skip(300_000);
  expect((await health.read())?.health.verdict).toBe('critical');
});
