import type { Inventory } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { checkDeltas } from './repository-check.ts';

/** Has only what the check reads. `ranges` is such as `2-5 6-9`. */
function withDeltas(ranges: string): Inventory {
  const deltas = ranges.split(' ').map((key) => {
    const [first, last] = key.split('-').map(Number);
    return { key, first, last };
  });
  return { timelines: [{ timeline: 1, fulls: [{ revision: 1 }], deltas }] } as Inventory;
}

test.for([
  ['2-5 6-9', {}, true],
  ['2-5 2-9', {}, false],
  ['2-5 2-9 10-12', { mayRepeat: true }, true],
  ['2-5 4-9', { mayRepeat: true }, false],
  ['2-5 2-9 6-12', { mayRepeat: true }, false],
  ['2-5 4-9', { mayOverlap: true }, true],
  ['2-5 7-9', { mayOverlap: true }, false],
] as const)('the deltas %s with %o pass: %s', ([ranges, excuses, passes]) => {
  const check = () => checkDeltas(withDeltas(ranges), [], { mayOverlap: false, ...excuses });
  if (passes) expect(check).not.toThrow();
  else expect(check).toThrow(/repeats what another one holds|No delta holds/);
});
