import { crc32 as crc32OfZlib } from 'node:zlib';
import { CrcKernel, type CrcPolynomial } from './crc/crc-kernel.ts';

/** The polynomial of zlib's CRC-32. `multiple` has the exponents of a multiple with few terms, which the WebAssembly code uses. */
export const ISO_3309: CrcPolynomial = { reflected: 0xedb88320, multiple: [300, 155, 117, 89, 0] };

/** The minimum input size for the WebAssembly implementation. zlib is faster for smaller inputs. */
const LONG_BYTES = 32 * 1024;
/**
 * The WebAssembly implementation is compiled only after the process has checksummed this many bytes. Only inputs of at least `LONG_BYTES`
 * are counted. For less data, compiling would probably cost more time than it saves.
 */
const KERNEL_BYTES_MIN = 4 * 1024 * 1024;
/** The WebAssembly implementation beats zlib only on x64. On ARM, zlib uses the processor's CRC instructions. */
const IS_KERNEL_FASTER = process.arch === 'x64';

let kernel: CrcKernel | undefined;
let bytesChecksummed = 0;

/** Calculates the same checksum as `zlib.crc32`, in less than half the time for long inputs. */
export function crc32(bytes: Uint8Array, previous = 0): number {
  if (bytes.length < LONG_BYTES || !IS_KERNEL_FASTER) return crc32OfZlib(bytes, previous);
  if (kernel === undefined && (bytesChecksummed += bytes.length) >= KERNEL_BYTES_MIN) kernel = new CrcKernel(ISO_3309);
  // The kernel works on the raw state, so the CRC is inverted before and after.
  return kernel?.canFold === true ? ~kernel.run(bytes, ~previous) >>> 0 : crc32OfZlib(bytes, previous);
}

/** A cache of x^(8 * 2^n) at index n. Multiplying a CRC by that entry shifts it past 2^n following bytes. Bit 23 is x^8. */
const shifts = [1 << 23];

/** Returns the CRC-32 of two concatenated parts, given the CRC-32 of each part. */
export function joinCrc32(first: number, second: number, secondBytes: number): number {
  // Shift `first` past the second part, with one multiplication for each set bit of that part's length.
  for (
    let bit = 0, remainingBytes = secondBytes;
    remainingBytes > 0;
    bit++, remainingBytes = Math.floor(remainingBytes / 2)
  ) {
    const shift = (shifts[bit] ??= multiply(shifts[bit - 1]!, shifts[bit - 1]!));
    if (remainingBytes % 2 === 1) first = multiply(shift, first);
  }
  return (first ^ second) >>> 0;
}

/** Product of two polynomials over GF(2), modulo the CRC's polynomial; bit 31 is the coefficient of x^0. */
function multiply(left: number, right: number): number {
  let product = 0;
  for (let bit = 31; bit >= 0; bit--) {
    if ((left >>> bit) & 1) product ^= right;
    right = right & 1 ? (right >>> 1) ^ ISO_3309.reflected : right >>> 1;
  }
  return product >>> 0;
}
