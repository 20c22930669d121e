import type { ByteReader } from './byte-reader.ts';

/**
 * Decodes a 64-bit varint that rarely changes, such as a lease id, and caches the last value. Comparing its bytes costs far less than
 * creating a bigint.
 */
export class RepeatedNumber {
  readonly #type: 'int64' | 'uint64';
  #value = 0n;
  #bytes: readonly number[] = [0];

  constructor(type: 'int64' | 'uint64') {
    this.#type = type;
  }

  read(reader: ByteReader): bigint {
    const { bytes, position: start } = reader;
    const known = this.#bytes;
    let equal = 0;
    while (equal < known.length && bytes[start + equal] === known[equal]) equal++;
    // If the next bytes equal the cached bytes, they encode the cached number. The number cannot be longer, because a varint's last byte
    // marks its end.
    if (equal === known.length && start + equal <= reader.end) {
      reader.position = start + equal;
    } else {
      this.#value = reader[this.#type]();
      this.#bytes = [...bytes.subarray(start, reader.position)];
    }
    return this.#value;
  }
}
