const TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let state = byte;
  for (let bit = 0; bit < 8; bit++) state = (state >>> 1) ^ (state & 1 ? 0x82f63b78 : 0);
  return state;
});

/** The checksum as Google writes it: CRC-32C, big-endian, in base64. It shares no code with the one that is tested. */
export function gcsCrc32c(body: Buffer): string {
  let state = -1;
  for (let at = 0; at < body.length; at++) state = TABLE[(state ^ body[at]!) & 0xff]! ^ (state >>> 8);
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(~state);
  return bytes.toString('base64');
}
