import { CLUSTER_STATES } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { FLEET_TEXTS } from './fleet-texts.ts';
import { matchesWords, provenWords, wordOf } from './state-words.ts';

test('a deletion is the word for a cluster that serves', () => {
  const deletion = { at: '', what: 'namespace', name: 'shop', keys: 9, timeline: 1, revision: 7, others: 1 } as const;
  expect(wordOf({ state: 'member-down', deletion }, FLEET_TEXTS.en)).toBe('Keys deleted');
  expect(wordOf({ state: 'no-quorum', deletion }, FLEET_TEXTS.en)).toBe('No quorum');
});

test('every state has a word of its own in both languages', () => {
  for (const { states } of Object.values(FLEET_TEXTS)) {
    expect(new Set(Object.values(states)).size).toBe(CLUSTER_STATES.length);
  }
});

test('only a proof that proved something has a time', () => {
  const at = new Date(2020, 11, 20, 2, 58).toISOString();
  const proofs = [{ verdict: 'ok' }, { verdict: 'open', revision: 7 }, { verdict: 'open' }, { verdict: 'failed' }];
  expect(proofs.map((proof) => provenWords({ at, ...proof }, FLEET_TEXTS.en, 'en'))).toEqual([
    '2020-12-20 02:58',
    '2020-12-20 02:58',
    'Inconclusive',
    'Failed',
  ]);
});

test.each([
  ['', true],
  ['SHOP', true],
  ['shop env=prod', true],
  ['prod, hz', true],
  ['env=lab', false],
  ['shop lab', false],
  ['quorum prod', true],
])('a filter for %j', (typed, expected) => {
  expect(matchesWords({ name: 'shop-hz', labels: { env: 'prod' } }, typed, 'No quorum')).toBe(expected);
});
