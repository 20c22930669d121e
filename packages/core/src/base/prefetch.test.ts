import { setImmediate as nextTurn } from 'node:timers/promises';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { fetchAll, prefetch, READS_AHEAD } from './prefetch.ts';

test('values come in order and within the memory, and each one is used or discarded, however the loop ends', async () => {
  const item = fc.record({ bytes: fc.nat(150), turns: fc.nat(3), fails: fc.nat(30).map((one) => one === 7) });
  await fc.assert(
    fc.asyncProperty(fc.array(item, { maxLength: 30, size: 'max' }), fc.nat(40), async (items, stopAt) => {
      const [open, used] = [new Set<number>(), [] as number[]];
      let isOverLimit = false;
      const read = async ({ turns, fails }: (typeof items)[number], _: AbortSignal, index: number): Promise<number> => {
        const sizes = [...open.add(index)].map((one) => items[one]!.bytes).filter((bytes) => bytes > 0);
        isOverLimit ||= open.size > 5 || (sizes.length > 1 && sizes.reduce((sum, bytes) => sum + bytes) > 100);
        for (let turn = 0; turn < turns; turn++) await nextTurn();
        if (!fails) return index;
        open.delete(index);
        throw new Error(String(index));
      };
      const discard = async (index: number): Promise<void> => void open.delete(index);
      const values = prefetch(items, read, { readsAhead: 4, bytesMax: 100, bytesOf: ({ bytes }) => bytes, discard });
      const loop = async (): Promise<undefined> => {
        for await (const index of values) {
          used.push(index);
          open.delete(index);
          if (index === stopAt) break;
        }
      };
      const failure = await loop().catch((error: unknown) => Number((error as Error).message));
      const wanted = items.slice(0, stopAt + 1);
      expect(failure ?? -1).toBe(wanted.findIndex(({ fails }) => fails));
      expect(used).toEqual([...wanted.keys()].slice(0, failure));
      expect({ open: open.size, isOverLimit }).toEqual({ open: 0, isOverLimit: false });
    }),
  );
});

test('small items are read at once, and a failure aborts those ahead', async () => {
  let aborted = 0;
  const read = async (index: number, signal: AbortSignal): Promise<void> => {
    if (index === 0) throw new Error('the first');
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    aborted++;
  };
  await expect(fetchAll([...new Array(1_000).keys()], read)).rejects.toThrow('the first');
  expect(aborted).toBe(READS_AHEAD - 1);
});

test('after a cancellation no request starts, even if requests ignore the signal', async () => {
  const stop = new AbortController();
  const started: number[] = [];
  const read = async (index: number): Promise<void> => {
    started.push(index);
    await nextTurn();
    stop.abort();
  };
  const fetched = fetchAll([0, 1, 2, 3], read, { readsAhead: 2, signal: stop.signal });
  await expect(fetched).rejects.toMatchObject({ code: 'CANCELLED' });
  expect(started).toEqual([0, 1]);
});
