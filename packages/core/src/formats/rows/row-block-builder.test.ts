import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { bufferBytes } from '../../base/testing/buffer-bytes.ts';
import { RowBlock, RowBlockBuilder } from './row-block.ts';

const rows = fc.array(fc.record({ tombstone: fc.boolean(), valueBytes: fc.nat({ max: 3_000 }) }), { maxLength: 40 });

test('a reused builder gives the same block as a new one', () => {
  fc.assert(
    fc.property(fc.array(rows, { minLength: 1, maxLength: 6 }), (blocks) => {
      const again = new RowBlockBuilder();
      for (const block of blocks) {
        const once = new RowBlockBuilder();
        for (const [index, { tombstone, valueBytes }] of block.entries()) {
          const value = Buffer.alloc(valueBytes, index + 1);
          for (const builder of [again, once]) builder.append(index + 1, 0, tombstone, value);
        }
        const bytes = again.take();
        expect(bytes.equals(once.take())).toBe(true);
        expect(RowBlock.parse(bytes).rowCount).toBe(block.length);
      }
    }),
  );
});

test('a builder releases the memory of a large block after a small one', () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const heldBytes = (): number => {
    // Unreachable buffers are freed in the background; the second collection waits for that.
    collect();
    collect();
    return bufferBytes();
  };
  const builders = Array.from({ length: 100 }, () => new RowBlockBuilder());
  const before = heldBytes();
  const take = (valueBytes: number): void => {
    for (const builder of builders) {
      builder.append(1, 0, false, Buffer.alloc(valueBytes));
      builder.take();
    }
  };
  take(100);
  expect(heldBytes() - before).toBeLessThan(builders.length * 2_000);
  take(100_000);
  take(100);
  expect(heldBytes() - before).toBeLessThan(builders.length * 2_000);
});
