import { expect, test } from 'vitest';
import { listSeen, StreamedValues, type SeenList } from './seen-list.ts';

const values = (count: number) => Array.from({ length: count }, (_, index) => ({ key: `k${index}`, revision: index }));

test('an entry lists each value once, and counts those beyond its limit', () => {
  const twice = [7, 5, 7].map((revision) => ({ key: 'a', revision }));
  expect(listSeen(twice)).toEqual({ seen: [{ key: 'a', revisions: [5, 7] }] });
  expect(listSeen(values(250)).unlisted).toBeUndefined();
  expect(listSeen(values(300))).toMatchObject({ seen: { length: 250 }, unlisted: { values: 50, from: 250, to: 299 } });
});

test('a busy stream lists its first thousand values, and accounts for all others in few entries', () => {
  const lists: SeenList[] = [];
  const stream = new StreamedValues((list) => lists.push(list));
  stream.add(values(100_000));
  stream.flush();
  stream.add([{ key: 'late', revision: 100_000 }]);
  stream.flush();
  expect(lists.flatMap(({ seen = [] }) => seen.map(({ key }) => key))).toEqual(values(1_000).map(({ key }) => key));
  expect(lists.flatMap(({ unlisted }) => unlisted ?? [])).toEqual([
    { values: 99_000, from: 1_000, to: 99_999 },
    { values: 1, from: 100_000, to: 100_000 },
  ]);
  expect(lists).toHaveLength(5);
});
