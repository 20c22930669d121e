import type { Bus } from '@etcd-ops/bus';
import { createLogger, systemClock } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { Fleet } from './fleet.ts';

test('owner keys are renewed in a few groups, and never later than the interval', () => {
  let nowMs = 0;
  const logger = createLogger({ level: 'silent', name: 'test' });
  const options = { bus: {} as Bus, watcher: 'a', renewMs: 1_500, clock: systemClock, logger };
  const fleet = new Fleet({ ...options, monotonicMs: () => nowMs });
  const dueMs = new Set<number>();
  for (nowMs = 10; nowMs < 1_500; nowMs += 15) {
    const pauseMs = fleet.renewalPauseMs(100);
    expect(pauseMs).toBeGreaterThan(1_350);
    dueMs.add(nowMs + pauseMs);
  }
  expect(dueMs.size).toBe(10);
  for (nowMs = 0; nowMs < 1_500; nowMs++) expect(fleet.renewalPauseMs(100)).toBeLessThanOrEqual(1_500);
});
