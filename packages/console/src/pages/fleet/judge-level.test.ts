import { expect, test } from 'vitest';
import { judgeLevel } from './judge-level.ts';

const WELL = { urgency: 'fine', invariants: { chain: 'yes', history: 'yes', etcd: 'yes' } } as const;

test('a cluster without problems is healthy only if its backups and its etcd were checked recently', () => {
  expect(judgeLevel(WELL, false)).toBe('fine');
  expect(judgeLevel(WELL, true)).toBe('unknown');
  expect(judgeLevel({ ...WELL, isUnconfirmed: true }, false)).toBe('unknown');
  expect(judgeLevel({ ...WELL, invariants: { ...WELL.invariants, etcd: 'unknown' } }, false)).toBe('unknown');
  expect(judgeLevel({ urgency: 'fine' }, false)).toBe('unknown');
});

test.each(['bad', 'look'] as const)('the urgency %s takes precedence over an unknown state', (urgency) => {
  expect(judgeLevel({ urgency, invariants: { etcd: 'unknown' } }, true)).toBe(urgency);
});
