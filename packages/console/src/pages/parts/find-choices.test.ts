import { expect, test } from 'vitest';
import { findChoices, type Choice } from './find-choices.ts';

const PAGES: Choice[] = [{ name: 'Restore', route: { page: 'restore', cluster: 'prod' } }];
const namesOf = (text: string, clusters: string[]): string[] =>
  findChoices(text, PAGES, clusters, (count) => `${count} more`).map(({ name }) => name);

test('finds pages and clusters by all words, in any case and order', () => {
  expect(namesOf('STORE', ['store-eu', 'pay'])).toEqual(['Restore', 'store-eu']);
  expect(namesOf(' eu  store ', ['store-eu', 'store-us'])).toEqual(['store-eu']);
});

test('lists few of many clusters, and always the one with exactly that name', () => {
  const clusters = [...Array.from({ length: 1_000 }, (_, index) => `pay-${index}`), 'pay'];
  expect(namesOf('pay', clusters)).toEqual(['pay', ...clusters.slice(0, 7), '993 more']);
  expect(findChoices('pay', [], clusters, String).at(-1)?.route).toEqual({ page: 'fleet', find: 'pay' });
});
