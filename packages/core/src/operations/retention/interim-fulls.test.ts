import { expect, test } from 'vitest';
import { restorableRanges } from '../../repository/planning/coverage.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { planRestore, without } from '../../repository/planning/plan-restore.ts';
import { inventoryOf, minute, type SampleFull } from '../../repository/testing/repository-samples.ts';
import { planRetention } from './plan-retention.ts';
import { retentionPolicyOf, type PolicySettings } from './policy.ts';

const fullAt = (revision: number, manifest = {}): SampleFull => ({ revision, compact: revision, manifest });
const ordinary = [100, 200, 300, 400].map((revision) => fullAt(revision));
const interim = [130, 160, 230, 260, 330, 360, 430, 460].map((revision) =>
  fullAt(revision, { interim: true, cause: 'compact' }),
);
const deltas = Array.from({ length: 38 }, (_, index) => ({ first: 101 + index * 10, last: 110 + index * 10 }));

function collect(fulls: readonly SampleFull[], settings: Partial<PolicySettings>): Inventory {
  const inventory = inventoryOf(fulls, deltas);
  const policy = retentionPolicyOf({ maxBackups: 2, ...settings });
  const { remove } = planRetention(inventory, policy, { nowMs: minute(600), orphanGraceMs: 0 });
  return without(inventory, new Set(remove.flatMap(({ keys }) => keys)));
}

test.each<[Partial<PolicySettings>, number[]]>([
  [{}, [300, 330, 360, 400, 430, 460]],
  [{ keepHourly: 3, deltaRetention: 'newest-chain' }, [200, 300, 400, 430, 460]],
  [{ maxBackups: 1, pointInTimeWindowMs: 150 * 60_000 }, [330, 360, 400, 430, 460]],
])('interim fulls shorten nothing that the policy %j keeps, and go with their deltas', (settings, kept) => {
  const left = collect([...ordinary, ...interim], settings);
  expect(left.timelines[0]!.fulls.map(({ revision }) => revision)).toEqual(kept);
  const windowStart = settings.pointInTimeWindowMs === undefined ? 0 : 330;
  for (const { from, to } of restorableRanges(collect(ordinary, settings))) {
    const isKept = (range: { from: number; to: number }) => range.from <= Math.max(from, windowStart) && range.to >= to;
    expect(restorableRanges(left).some(isKept)).toBe(true);
  }
});

test('a restore avoids an interim full that missed a change of users', () => {
  const base = fullAt(130, { interim: true, cause: 'compact', authRevision: 1 });
  const planned = (authRevision: number): number =>
    planRestore(inventoryOf([fullAt(120, { authRevision }), base], deltas), { kind: 'latest' }).full.revision;
  expect([planned(1), planned(2)]).toEqual([130, 120]);
});
