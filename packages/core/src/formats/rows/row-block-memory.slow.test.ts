import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { bufferBytes } from '../../base/testing/buffer-bytes.ts';
import { RowBlockBuilder } from './row-block.ts';

test('a builder releases the memory of a large block after a small one', () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const retainedBytes = (): number => {
    // Unreachable buffers are freed in the background; the second collection waits for that.
    collect();
    collect();
    return bufferBytes();
  };
  const builders = Array.from({ length: 100 }, () => new RowBlockBuilder());
  const before = retainedBytes();
  const take = (valueBytes: number): void => {
    for (const builder of builders) {
      builder.append(1, 0, false, Buffer.alloc(valueBytes));
      builder.take();
    }
  };
  take(100);
  expect(retainedBytes() - before).toBeLessThan(builders.length * 2_000);
  take(100_000);
  take(100);
  expect(retainedBytes() - before).toBeLessThan(builders.length * 2_000);
});
