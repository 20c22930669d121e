import { LEFT_OUT } from '@etcd-ops/undo/undelete';
import { expect, test } from 'vitest';
import { isHarmless, undeleteFailure } from './missing-keys.ts';
import type { UndeleteResult } from './undelete-result.ts';

const key = '/registry/secrets/shop/a';
const VOLUME = { key, claim: 'claim', policy: 'Delete' };

test('only keys that exist, that controllers make, or that were not wanted may stay out of a success', () => {
  const harmless =
    'allocation changed ephemeral event finished generated held infrastructure kept lease not-copied protected';
  expect(
    Object.keys(LEFT_OUT)
      .filter((reason) => isHarmless({ reason }))
      .sort(),
  ).toEqual(harmless.split(' '));
});

test.for<[Partial<UndeleteResult>, fails: boolean]>([
  [{}, false],
  ...(['gone', 'taken', 'deleting'] as const).map((data): [Partial<UndeleteResult>, boolean] => [
    { claims: [{ key, data }] },
    true,
  ]),
  [{ claims: [{ key, data: 'empty' }] }, false],
  [{ replacedClaims: [{ key, volume: 'old', users: [], revision: 5 }] }, true],
  [{ volumes: [{ ...VOLUME, state: 'lost' }] }, true],
  [{ volumes: [{ ...VOLUME, state: 'kept', isBound: true }] }, false],
  [{ volumes: [{ ...VOLUME, state: 'kept', isBound: true, wasReleased: true }] }, true],
  [{ pendingDeletions: [{ key, action: 'missed' }] }, true],
  [{ pendingDeletions: [{ key, action: 'await' }] }, true],
  [{ pendingDeletions: [{ key, action: 'cancelled' }] }, false],
  [{ vanished: [{ key, reason: 'owner' }] }, true],
  [{ vanished: [{ key, reason: 'owner', generated: true }] }, false],
  [{ terminating: ['shop'], skipsTerminating: true }, true],
])('an outcome with %j is a failure: %s', ([outcome, fails]) => {
  expect(undeleteFailure({ revision: 5, present: 0, returns: [], leftOut: [], ...outcome }) !== undefined).toBe(fails);
});
