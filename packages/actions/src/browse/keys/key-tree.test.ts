import type { KeyRange, Moment } from '@etcd-ops/core';
import type { TreeItem } from '../schemas/moments.ts';
import { expect, test } from 'vitest';
import { keyTree } from './key-tree.ts';

function momentOf(names: readonly string[]): Moment {
  const keys = names.toSorted().map((name) => Buffer.from(name));
  return {
    facts: { timeline: 1 },
    async *keys({ from, to }: KeyRange) {
      for (const key of keys) {
        const isIn =
          (from === undefined || Buffer.compare(key, from) >= 0) && (to === undefined || Buffer.compare(key, to) < 0);
        if (isIn) yield { key, modRevision: 1, storedBytes: 0 };
      }
    },
  } as unknown as Moment;
}

test('keys that were added since come in pages, too, each once', async () => {
  const old = ['jobs/05', 'jobs/11/a', 'jobs/11/b', 'jobs/19'];
  const added = Array.from({ length: 20 }, (_, index) => `jobs/${String(index).padStart(2, '0')}x`);
  // Sorts before the folder's old keys, with which the next page begins.
  const inFolder = 'jobs/11/0';
  const [then, now] = [momentOf(old), momentOf([...old, ...added, inFolder])];
  const items: TreeItem[] = [];
  let after: Buffer | undefined;
  do {
    const page = await keyTree(then, { prefix: Buffer.from('jobs/'), after, limit: 1, now });
    expect(page.items.length).toBeLessThanOrEqual(2);
    items.push(...page.items);
    after = page.next === undefined ? undefined : Buffer.from(page.next, 'base64url');
  } while (after !== undefined);
  const names = ['05', '11/', '19', ...added.map((name) => name.slice('jobs/'.length))].toSorted();
  expect(items.map(({ name }) => name)).toEqual(names);
  expect(items.reduce((sum, { keys }) => sum + keys, 0)).toBe(old.length);
  expect(items.reduce((sum, one) => sum + one.added, 0)).toBe(added.length + 1);
});

test('a key that was restored is not changed, although it has a new revision', async () => {
  const at = (modRevision: number, values: Record<string, string>): Moment =>
    ({
      facts: { timeline: 1 },
      get: async (key: Buffer) => ({ value: Buffer.from(values[key.toString()]!) }),
      keys: async function* () {
        yield* Object.keys(values).map((key) => ({ key: Buffer.from(key), modRevision }));
      },
    }) as unknown as Moment;
  const now = at(9, { a: 'same', b: 'new' });
  const { items } = await keyTree(at(2, { a: 'same', b: 'old' }), {
    prefix: Buffer.alloc(0),
    after: undefined,
    limit: 9,
    now,
  });
  expect(items.map(({ changed }) => changed)).toEqual([0, 1]);
});
