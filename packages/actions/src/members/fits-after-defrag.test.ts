import { expect, test } from 'vitest';
import { fitsAfterDefrag } from './fits-after-defrag.ts';

const QUOTA_MB = 8;
const sized = (megabytes: number, inUse: number) => ({
  status: { dbBytes: megabytes * 1e6, dbInUseBytes: inUse * 1e6 },
  quotaShare: megabytes / QUOTA_MB,
});

test.each([
  { why: 'its own free pages', own: sized(11, 1), others: [], fits: true },
  {
    why: 'the others, while its freed pages still count as used',
    own: sized(11, 10),
    others: [sized(1, 1), {}],
    fits: true,
  },
  { why: 'a cluster that is full', own: sized(11, 10), others: [sized(8, 7.5)], fits: false },
  { why: 'others that do not answer', own: sized(11, 10), others: [{}], fits: false },
])('judges a member above its quota by $why', ({ own, others, fits }) => {
  expect(fitsAfterDefrag(own, [own, ...others])).toBe(fits);
});
