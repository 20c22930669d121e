import { crc32 as crc32OfZlib } from 'node:zlib';
import { CrcKernel, type CrcPolynomial } from './crc/crc-kernel.ts';

export const ISO_3309: CrcPolynomial = { reflected: 0xedb88320, multiple: [300, 155, 117, 89, 0] };

/** Below this size, zlib is faster. */
const LONG_BYTES = 32 * 1024;
/** WebAssembly is compiled only after this many bytes in long parts, when it is likely to pay. */
const KERNEL_BYTES_MIN = 4 * 1024 * 1024;
/** On ARM, zlib uses the processor's CRC instructions. */
const IS_KERNEL_FASTER = process.arch === 'x64';

let kernel: CrcKernel | undefined;
let bytesBefore = 0;

/** Returns what `zlib.crc32` returns, and takes less than half of its time for long input. */
export function crc32(bytes: Uint8Array, previous = 0): number {
  if (bytes.length < LONG_BYTES || !IS_KERNEL_FASTER) return crc32OfZlib(bytes, previous);
  if (kernel === undefined && (bytesBefore += bytes.length) >= KERNEL_BYTES_MIN) kernel = new CrcKernel(ISO_3309);
  return kernel?.canFold === true ? ~kernel.run(bytes, ~previous) >>> 0 : crc32OfZlib(bytes, previous);
}
