/**
 * Computes the CRC-64 of `x-oss-hash-crc64ecma` (ECMA-182, reflected), in decimal. Deliberately simple, because tests compare faster code
 * with it.
 */
export function ossCrc64(body: Uint8Array): string {
  let low = -1;
  let high = -1;
  for (let at = 0; at < body.length; at++) {
    const entry = ((low ^ body[at]!) & 0xff) * 2;
    low = ((low >>> 8) | (high << 24)) ^ TABLE[entry]!;
    high = (high >>> 8) ^ TABLE[entry + 1]!;
  }
  return ((BigInt(~high >>> 0) << 32n) | BigInt(~low >>> 0)).toString();
}

const TABLE = makeTable();

/** The low and high halves of 256 entries, alternating. */
function makeTable(): Int32Array {
  const table = new Int32Array(512);
  for (let index = 0; index < 256; index++) {
    let crc = BigInt(index);
    for (let bit = 0; bit < 8; bit++) crc = (crc & 1n) === 1n ? (crc >> 1n) ^ 0xc96c5795d7870f42n : crc >> 1n;
    table[index * 2] = Number(BigInt.asIntN(32, crc));
    table[index * 2 + 1] = Number(BigInt.asIntN(32, crc >> 32n));
  }
  return table;
}
