import { CLUSTER_STATES, type ClusterState } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { FLEET_TEXTS } from './fleet-texts.ts';
import { matchesWords, provenWords, reasonOf, reasonsOf, wordOf } from './state-words.ts';

test('every state but fine has a word and a reason in both languages', () => {
  const failure = {
    of: 'delta',
    at: '2026-12-20T03:00:00Z',
    code: 'STORE_DENIED',
    title: 'No',
    detail: '',
    remedy: '',
  };
  const facts = { since: '2026-12-20T03:00:00Z', counts: [1, 3] as [number, number], failure };
  for (const texts of Object.values(FLEET_TEXTS)) {
    const told = (Object.keys(CLUSTER_STATES) as ClusterState[]).map((state) => [
      texts.states[state],
      reasonOf({ state, ...facts }, texts, 'en'),
    ]);
    expect(told.filter(([word, reason]) => word === '' || reason === undefined || reason === '')).toHaveLength(1);
    expect(new Set(told.map(([word]) => word)).size).toBe(told.length);
  }
  expect(reasonOf({ state: 'no-quorum', counts: [1, 3] }, FLEET_TEXTS.en, 'en')).toBe('1 of 3 members answers');
});

test('a deletion is the word for a cluster that serves, and hides no other trouble', () => {
  const at = new Date(2020, 11, 20, 2, 58).toISOString();
  const deletion = { at, what: 'namespace', name: 'shop', keys: 9, timeline: 1, revision: 7, others: 1 } as const;
  const texts = FLEET_TEXTS.en;
  expect(wordOf({ state: 'member-down', deletion }, texts)).toBe('Keys deleted');
  expect(wordOf({ state: 'no-quorum', deletion }, texts)).toBe('No quorum');
  expect(reasonsOf({ state: 'member-down', counts: [2, 3], deletion }, texts, 'en')).toEqual([
    'Deleted at 2020-12-20 02:58: namespace shop, and 1 more',
    '2 of 3 members answer',
  ]);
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
