import type { KeyValue, Moment } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { searchValues, searchKeys } from './search-keys.ts';

const SECRET = '{"apiVersion":"v1","kind":"Secret","metadata":{"name":"db"},"data":{"password":"cMOkc3M="}}';
const VALUES = {
  '/registry/secrets/shop/db': SECRET,
  'backup/all': `{"apiVersion":"v1","kind":"List","items":[${SECRET}]}`,
  'backup/db': SECRET,
  notes: 'The Password is elsewhere',
  'secrets/db': 'password=text',
};

const moment = {
  async *range() {
    for (const [key, value] of Object.entries(VALUES)) {
      const facts = { createRevision: 2, modRevision: 2, version: 1, lease: 0n };
      yield { ...facts, key: Buffer.from(key), value: Buffer.from(value) } as KeyValue;
    }
  },
} as unknown as Moment;

test('finds a text in values, but no Secret without the right to them, wherever a copy is', async () => {
  const search = async (secrets: boolean): Promise<string[]> =>
    (await searchValues(moment, { text: 'PASSWORD', limit: 10, secrets })).keys;
  expect(await search(true)).toEqual(Object.keys(VALUES));
  // Any object may name the kind Secret, as an owner or a target, so such a value is found, but without its text.
  expect(await search(false)).toEqual(['backup/all', 'notes']);
});

test('shows the text around a match, but nothing of a Secret', async () => {
  const { excerpts } = await searchValues(moment, { text: 'PASSWORD', limit: 10, secrets: true });
  expect(excerpts).toEqual([{ key: 'notes', before: 'The ', match: 'Password', after: ' is elsewhere' }]);
});

test('finds keys with a line break, a mark of direction or a byte that is no text, also by these', async () => {
  const keys = [Buffer.from('jobs/one\ntwo'), Buffer.from('jobs/\u202Eexe'), Buffer.from('jobs/\u00FFraw', 'latin1')];
  const odd = {
    keys: async function* () {
      yield* keys.map((key) => ({ key }));
    },
  } as unknown as Moment;
  const count = async (text: string): Promise<number> => (await searchKeys(odd, { text, limit: 10 })).keys.length;
  expect(await count('JOBS/')).toBe(3);
  for (const text of ['two', String.raw`one\ntwo`, '⟨U+202E⟩e', 'raw', String.raw`/\xffr`]) {
    expect(await count(text), text).toBe(1);
  }
});
