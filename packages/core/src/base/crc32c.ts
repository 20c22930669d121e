import { buildCrcTables, CrcKernel, type CrcPolynomial } from './crc/crc-kernel.ts';

/**
 * The polynomial of CRC-32C. `multiple` lists the exponents of a multiple of the polynomial that has few terms. The WebAssembly
 * implementation uses that multiple.
 */
export const CASTAGNOLI: CrcPolynomial = { reflected: 0x82f63b78, multiple: [209, 144, 54, 39, 14, 0] };

/** Inputs below this size are checksummed in JavaScript, because copying them into WebAssembly would cost more than it saves. */
const SHORT_BYTES = 16;
/** WebAssembly is compiled (20 ms of CPU) only after this many bytes in total, so short-lived processes never pay for it. */
const KERNEL_BYTES_MIN = 128 * 1024;

let tables: Uint32Array | undefined;
let kernel: CrcKernel | undefined;
let bytesChecksummed = 0;

/**
 * Calculates the CRC-32C (Castagnoli), which etcd uses in HashKV, the WAL and raft snapshot files. `previous` is the checksum of the
 * preceding bytes: crc32c(b, crc32c(a)) is the checksum of a followed by b. `crc32` has a different polynomial.
 */
export function crc32c(bytes: Uint8Array, previous = 0): number {
  tables ??= buildCrcTables(CASTAGNOLI);
  const state = ~previous;
  if (kernel === undefined) bytesChecksummed += bytes.length;
  const usesJavaScript = bytes.length < SHORT_BYTES || bytesChecksummed < KERNEL_BYTES_MIN;
  if (usesJavaScript) return ~shortRun(tables, bytes, state) >>> 0;
  kernel ??= new CrcKernel(CASTAGNOLI, tables);
  return ~kernel.run(bytes, state) >>> 0;
}

function shortRun(table: Uint32Array, bytes: Uint8Array, state: number): number {
  for (let index = 0; index < bytes.length; index++) {
    state = table[(state ^ bytes[index]!) & 0xff]! ^ (state >>> 8);
  }
  return state;
}
