import { expect, test } from 'vitest';
import { Tally } from '../../chaos/tally.ts';
import type { Listed } from './cluster-state.ts';
import { faultsOfUndelete } from './judge.ts';

const ROUND = '{"accident":"definition","keys":"none","exitCode":8,"isOwnerUnknown":true}';

function widget(name: string, owner: string): [string, Listed] {
  const path = `/apis/example.com/v1/namespaces/shop-1/widgets/${name}`;
  const metadata = { name, namespace: 'shop-1', uid: name, ownerReferences: [{ kind: 'Widget', uid: owner }] };
  return [path, { path, plural: 'widgets', object: { kind: 'Widget', metadata } } as never];
}

test.for([
  ['left-out', 'expected'],
  ['owned-1', 'expected'],
  ['another', 'failed'],
] as const)('a dependent of %s that is missing without a word counts as %s', ([owner, verdict]) => {
  const before = new Map([widget('left-out', 'another'), widget('owned-1', 'left-out'), widget('owned-2', owner)]);
  const leftOut = [{ key: '/registry/example.com/widgets/shop-1/left-out', reason: 'owner-unknown' }];
  const result = { exitCode: 8, stdout: JSON.stringify({ leftOut }) };
  const faults = faultsOfUndelete({ before, damaged: new Map(), after: new Map() }, result as never, ['owner-unknown']);
  expect(new Tally('kubernetes').count(ROUND, faults).split(' ')[0]).toBe(verdict);
});

test.for([
  [true, 'expected'],
  [false, 'failed'],
] as const)(
  'an object that vanishes after a foreground deletion, with isKeyMissing %s, counts as %s',
  ([isKeyMissing, verdict]) => {
    const round = JSON.stringify({ accident: 'foreground', keys: 'none', exitCode: 8, isKeyMissing });
    const fault = '/api/v1/namespaces/shop-1/secrets/password is left out without need: vanished';
    expect(new Tally('kubernetes').count(round, [fault]).split(' ')[0]).toBe(verdict);
  },
);
