import type { KeyRange, Moment } from '@etcd-ops/core';
import { treeQuerySchema, type TreePage } from '../schemas/moments.ts';
import { expect, test } from 'vitest';
import { MomentTrees } from './moment-trees.ts';

const PODS = 40_000;
const pods = Array.from({ length: PODS }, (_, index) => `/registry/pods/big/${index}`);

function momentOf(names: readonly string[], onRead: () => void): Moment {
  const keys = names.toSorted();
  const text = (bound: Uint8Array | undefined, none: string): string =>
    bound === undefined ? none : Buffer.from(bound).toString('latin1');
  return {
    facts: { timeline: 1 },
    async *keys({ from, to }: KeyRange) {
      const [low, high] = [text(from, ''), text(to, '\uFFFF')];
      for (const key of keys.filter((one) => one >= low && one < high)) {
        onRead();
        yield { key: Buffer.from(key), modRevision: 1, storedBytes: 0 };
      }
    },
  } as unknown as Moment;
}

test.for([
  ['key', ['/registry/', 'gone', 'new/']],
  ['object', ['big', 'later', 'small']],
] as const)('lists large folders by %s before it counts them, and keeps the counts', async ([by, names]) => {
  let reads = 0;
  const moments = [
    momentOf([...pods, '/registry/pods/small/a', 'gone'], () => reads++),
    momentOf([...pods, '/registry/pods/later/a', 'new/a'], () => reads++),
  ] as const;
  const trees = new MomentTrees();
  const page = async (more: object): Promise<TreePage> =>
    await trees.page('both', moments, treeQuerySchema.parse({ by, ...more }));
  const quick = await page({ counts: 'if-quick' });
  expect(reads).toBeLessThan(PODS);
  expect(quick).toMatchObject({ isUncounted: true, items: names.map((name) => ({ name })) });
  // Single keys have their marks at once.
  expect(quick.items.map(({ keys, gone }) => keys + gone)).toEqual(by === 'key' ? [0, 2, 0] : [0, 0, 0]);

  const counted = await page({});
  expect(counted.items.map(({ name }) => name)).toEqual(names);
  expect(counted.items[0]!.keys).toBe(by === 'key' ? PODS + 1 : PODS);
  reads = 0;
  expect(await page({ counts: 'if-quick' })).toEqual(counted);
  expect(reads).toBe(0);
});

test('counts small folders at once', async () => {
  const moments = [momentOf(['a/1', 'a/2', 'b'], () => undefined), undefined] as const;
  const page = await new MomentTrees().page('one', moments, treeQuerySchema.parse({ counts: 'if-quick' }));
  expect(page).toEqual({ items: [expect.objectContaining({ name: 'a/', keys: 2 }), expect.anything()] });
});
