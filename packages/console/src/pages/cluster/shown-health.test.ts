import { OUTCOME_IDS } from '@etcd-ops/texts';
import { expect, test } from 'vitest';
import { healthOfStatus, UNKNOWN_HEALTH, withOutdated, type ShownHealth } from './shown-health.ts';

const GOOD: ShownHealth = {
  verdict: 'good',
  outcomes: { current: 'good', restorable: 'good', etcd: 'good', intact: 'good' },
};

test('an outdated or missing answer is never good', () => {
  expect(withOutdated(GOOD, [])).toEqual(GOOD);
  expect(withOutdated(GOOD, ['etcd'])).toEqual({ verdict: 'unknown', outcomes: { ...GOOD.outcomes, etcd: 'unknown' } });
  expect(healthOfStatus(undefined)).toEqual(UNKNOWN_HEALTH);
});

test.for(['warning', 'critical'] as const)('an outdated %s stays visible', (level) => {
  const shown = withOutdated({ verdict: level, outcomes: { ...GOOD.outcomes, etcd: level } }, OUTCOME_IDS);
  expect(shown).toEqual({ verdict: level, outcomes: { ...UNKNOWN_HEALTH.outcomes, etcd: level } });
});
