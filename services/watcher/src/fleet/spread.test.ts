import { expect, test } from 'vitest';
import { FairShare } from './fair-share.ts';
import { spreadOf } from './spread.ts';

test.for([
  ['all can serve it', 3, { avoids: false, isRestricted: false }, { takes: false, yields: true }],
  ['the other cannot serve it', 3, { avoids: false, isRestricted: true }, { takes: true, yields: false }],
  ['all can serve it', 0, { avoids: false, isRestricted: false }, { takes: true, yields: false }],
  ['only the other can serve it', 0, { avoids: true, isRestricted: false }, { takes: false, yields: false }],
] as const)('a cluster is placed when %s, and this watcher owns %i of 4', ([, owned, known, expected]) => {
  const share = new FairShare({ clusters: () => 4, watchers: () => 2, yieldPauseMs: 0, unownedMsMax: 8_000 });
  for (let index = 0; index < owned; index++) share.acquired(`cluster-${index}`);
  const spread = spreadOf('prod', {
    fleet: { waitMs: () => 0, onFree: () => () => undefined },
    peers: { avoids: () => known.avoids, isRestricted: () => known.isRestricted, givesUp: () => false },
    share,
    contendMs: 1_000,
  });
  expect({ takes: spread.mayAcquire(), yields: spread.mustYield() }).toEqual(expected);
});
