import { setTimeout as delay } from 'node:timers/promises';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type CompareOptions, compareSides, type Difference, KeyMapping } from '@etcd-ops/etcd-client/mirror-records';
import { writeDifferences } from './copy-state.ts';

test('a comparison that fails ends only after its writes', async () => {
  async function* differences(): AsyncGenerator<Difference[]> {
    for (const key of ['a', 'b']) yield [{ key: Buffer.from(key), kind: 'missing', value: Buffer.alloc(1), lease: 0n }];
    throw new Error('unreachable');
  }
  const written: string[] = [];
  const write = async (batch: readonly Difference[]): Promise<void> => {
    await delay(20);
    written.push(...batch.map(({ key }) => key.toString()));
  };
  const writing = writeDifferences(differences(), { limits: { changes: 1, bytes: 1_000 }, pace: { atOnce: 4 }, write });
  await expect(writing).rejects.toThrow('unreachable');
  expect(written).toEqual(['a']);
});

test('names every difference once, in key order, however the keys are spread over pages', async () => {
  const side = fc.dictionary(
    fc.constantFrom(...Array.from({ length: 12 }, (_, index) => `key-${index}`)),
    fc.constantFrom('1', '2'),
  );
  await fc.assert(
    fc.asyncProperty(side, side, fc.integer({ min: 1, max: 4 }), async (source, target, pageKeys) => {
      const rowsOf = (state: Record<string, string>) =>
        Object.keys(state)
          .toSorted()
          .map((key) => ({ key: Buffer.from(key), value: Buffer.from(state[key]!), lease: 0n }));
      const there = rowsOf(target);
      const options = {
        moment: {
          range: async function* () {
            yield* rowsOf(source);
          },
        },
        keys: {
          scan: async function* () {
            for (let at = 0; at < there.length; at += pageKeys) yield there.slice(at, at + pageKeys);
          },
        },
        mapping: new KeyMapping('', ''),
      } as unknown as CompareOptions;
      const found: string[] = [];
      for await (const { key, kind } of compareSides(options)) found.push(`${key.toString()} ${kind}`);
      const expected = [...new Set([...Object.keys(source), ...Object.keys(target)])].toSorted().flatMap((key) => {
        if (source[key] === target[key]) return [];
        return [`${key} ${!(key in source) ? 'extra' : !(key in target) ? 'missing' : 'value'}`];
      });
      expect(found).toEqual(expected);
    }),
    { seed: 21 },
  );
});
