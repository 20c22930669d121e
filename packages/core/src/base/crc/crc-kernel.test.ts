import { crc32 as crc32OfZlib } from 'node:zlib';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { crc32, ISO_3309 } from '../crc32.ts';
import { CASTAGNOLI } from '../crc32c.ts';
import { Random } from '../random.ts';
import { buildCrcTables, CrcKernel, FOLDED_BYTES_MIN, WINDOW_BYTES, type CrcPolynomial } from './crc-kernel.ts';

const noise = new Random(32).bytes(4 * WINDOW_BYTES);
afterEach(() => vi.restoreAllMocks());

describe.each<[string, CrcPolynomial]>([
  ['CRC-32', ISO_3309],
  ['CRC-32C', CASTAGNOLI],
])('%s', (_name, polynomial) => {
  const table = buildCrcTables(polynomial);
  const span = polynomial.multiple[0] * 16;

  function expectByteByByte(kernel: CrcKernel, length: number): void {
    const bytes = noise.subarray(length % 7, (length % 7) + length);
    const before = Math.imul(length, 0x9e37_79b1);
    let state = before;
    for (const byte of bytes) state = table[(state ^ byte) & 0xff]! ^ (state >>> 8);
    expect(kernel.run(bytes, before), `${length} bytes`).toBe(state);
  }

  test.each([FOLDED_BYTES_MIN, WINDOW_BYTES, WINDOW_BYTES + span, WINDOW_BYTES + 2 * span, 3 * WINDOW_BYTES + span])(
    'folding gives the result of the table for every length around %i',
    (middle) => {
      const kernel = new CrcKernel(polynomial);
      expect(kernel.canFold).toBe(true);
      for (let length = middle - 70; length < middle + 140; length++) expectByteByByte(kernel, length);
    },
  );

  test('gives the same on a processor without vector instructions', () => {
    const { WebAssembly } = globalThis as unknown as { WebAssembly: { validate: () => boolean } };
    vi.spyOn(WebAssembly, 'validate').mockReturnValueOnce(false);
    const kernel = new CrcKernel(polynomial);
    expect(kernel.canFold).toBe(false);
    for (const length of [16, WINDOW_BYTES, WINDOW_BYTES + 1, 3 * WINDOW_BYTES + 17]) expectByteByByte(kernel, length);
  });
});

test('crc32 equals that of zlib, before and after it compiles WebAssembly', () => {
  const random = new Random(33);
  let [ours, theirs] = [0, 0];
  for (let bytes = 0; bytes < 16 * 2 ** 20;) {
    const part = noise.subarray(random.integer(0, noise.length));
    ours = crc32(part, ours);
    theirs = crc32OfZlib(part, theirs);
    expect(ours).toBe(theirs);
    bytes += part.length;
  }
});
