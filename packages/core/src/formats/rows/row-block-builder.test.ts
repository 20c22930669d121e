import fc from 'fast-check';
import { expect, test } from 'vitest';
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
