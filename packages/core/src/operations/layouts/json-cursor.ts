import { EtcdOpsError } from '../../base/errors.ts';

/** Thrown when the available bytes end inside a value and more may follow. */
export const NEED_MORE = new Error('more bytes are needed');

const DEPTH_MAX = 16;
const INTEGER_DIGITS_MAX = 19;
const [QUOTE, BACKSLASH, MINUS, COLON, COMMA] = [0x22, 0x5c, 0x2d, 0x3a, 0x2c];
const [OPEN_BRACE, CLOSE_BRACE, OPEN_BRACKET, CLOSE_BRACKET] = [0x7b, 0x7d, 0x5b, 0x5d];

/**
 * Reads JSON from bytes, value by value, without creating objects: 64-bit numbers stay exact, and unused fields are skipped. Supports
 * integers only; the depth is limited.
 * @throws NEED_MORE at the end of the bytes; EtcdOpsError DELTA_DAMAGED naming the byte where the JSON is invalid.
 */
export class JsonCursor {
  position: number;
  readonly bytes: Buffer;
  /** The offset of `bytes` in the whole document. It is used in error messages. */
  readonly #base: number;

  constructor(bytes: Buffer, position: number, base: number) {
    this.bytes = bytes;
    this.position = position;
    this.#base = base;
  }

  /** Returns the next byte that is not white space, without consuming it. */
  peek(): number {
    for (;;) {
      const byte = this.bytes[this.position];
      if (byte === undefined) throw NEED_MORE;
      if (byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09) return byte;
      this.position++;
    }
  }

  expect(byte: number): void {
    if (this.peek() !== byte) throw this.damaged(`'${String.fromCharCode(byte)}' is missing`);
    this.position++;
  }

  /** Calls `read` for each field; `read` must consume the value. Null counts as an object without fields. */
  object(read: (name: string) => void): void {
    if (this.#takeNull()) return;
    this.expect(OPEN_BRACE);
    if (this.peek() === CLOSE_BRACE) {
      this.position++;
      return;
    }
    for (;;) {
      const name = this.text();
      this.expect(COLON);
      read(name);
      if (!this.#takeSeparator(CLOSE_BRACE)) return;
    }
  }

  /** Reads a string; '' for null. */
  text(): string {
    if (this.#takeNull()) return '';
    const [start, end] = this.#scanString();
    const raw = this.bytes.toString('utf8', start, end);
    if (!raw.includes('\\')) return raw;
    try {
      return JSON.parse(`"${raw}"`) as string;
    } catch (cause) {
      throw this.damaged('a string has an invalid escape', cause);
    }
  }

  /** Reads a base64 string into a new buffer; empty for null. */
  base64(): Buffer {
    const text = this.text();
    const decoded = Buffer.from(text, 'base64');
    const padding = text.endsWith('==') ? 2 : text.endsWith('=') ? 1 : 0;
    // Node's base64 decoder silently skips invalid characters. Detect them by checking that the result has the expected length.
    if (text.length % 4 !== 0 || decoded.length !== (text.length / 4) * 3 - padding) {
      throw this.damaged('a field is not base64');
    }
    return decoded;
  }

  /** Reads a signed 64-bit number exactly; 0n for null. */
  int64(): bigint {
    if (this.#takeNull()) return 0n;
    const start = this.position;
    if (this.peek() === MINUS) this.position++;
    const firstDigit = this.position;
    for (;;) {
      const byte = this.bytes[this.position];
      if (byte === undefined) throw NEED_MORE;
      // The bytes 0x30 to 0x39 are the digits.
      if (byte < 0x30 || byte > 0x39) break;
      this.position++;
      if (this.position - firstDigit > INTEGER_DIGITS_MAX) throw this.damaged('a number has too many digits');
    }
    const nextByte = this.bytes[this.position];
    // A whole number ends at a separator or at white space, and not at `.` or `e`.
    const isWhole = nextByte === COMMA || nextByte === CLOSE_BRACE || nextByte === CLOSE_BRACKET || nextByte! <= 0x20;
    const hasLeadingZero = this.bytes[firstDigit] === 0x30 && this.position - firstDigit > 1;
    if (this.position === firstDigit || !isWhole || hasLeadingZero) throw this.damaged('a whole number was expected');
    const value = BigInt(this.bytes.toString('latin1', start, this.position));
    if (BigInt.asIntN(64, value) !== value) throw this.damaged(`${value} does not fit into 64 bits`);
    return value;
  }

  /** Reads a revision or a count: from 0 to 2^53. */
  count(): number {
    const value = this.int64();
    if (value < 0n || value > BigInt(Number.MAX_SAFE_INTEGER)) throw this.damaged(`${value} is out of range`);
    return Number(value);
  }

  /** Skips a value of any kind. */
  skip(depth = 0): void {
    if (depth > DEPTH_MAX) throw this.damaged('it is nested too deeply');
    const byte = this.peek();
    if (byte === QUOTE) this.#scanString();
    else if (byte === OPEN_BRACE) {
      this.object(() => this.skip(depth + 1));
    } else if (byte === OPEN_BRACKET) {
      this.position++;
      if (this.peek() === CLOSE_BRACKET) {
        this.position++;
        return;
      }
      do this.skip(depth + 1);
      while (this.#takeSeparator(CLOSE_BRACKET));
    } else this.#skipLiteral();
  }

  damaged(rule: string, cause?: unknown): EtcdOpsError {
    return new EtcdOpsError('DELTA_DAMAGED', { message: `JSON, byte ${this.#base + this.position}: ${rule}`, cause });
  }

  /** Reads the separator after a value. Returns true for a comma, and false for `close`. */
  #takeSeparator(close: number): boolean {
    const byte = this.peek();
    if (byte !== COMMA && byte !== close) throw this.damaged(`',' or '${String.fromCharCode(close)}' is missing`);
    this.position++;
    return byte === COMMA;
  }

  /** Reads a string, and returns the start and end offsets of its content. */
  #scanString(): [number, number] {
    this.expect(QUOTE);
    const start = this.position;
    for (let end = start; ; end++) {
      end = this.bytes.indexOf(QUOTE, end);
      if (end === -1) throw NEED_MORE;
      let backslashesStart = end;
      while (backslashesStart > start && this.bytes[backslashesStart - 1] === BACKSLASH) backslashesStart--;
      // A quote after an odd number of backslashes is escaped.
      if ((end - backslashesStart) % 2 === 1) continue;
      this.position = end + 1;
      return [start, end];
    }
  }

  /** Skips a number, `true`, `false` or `null`. */
  #skipLiteral(): void {
    const start = this.position;
    for (;;) {
      const byte = this.bytes[this.position];
      if (byte === undefined) throw NEED_MORE;
      if (byte === COMMA || byte === CLOSE_BRACE || byte === CLOSE_BRACKET || byte <= 0x20) break;
      if (++this.position - start > 64) throw this.damaged('a value is not valid JSON');
    }
    const text = this.bytes.toString('latin1', start, this.position);
    if (!/^(?:null|true|false|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?)$/.test(text)) {
      throw this.damaged('a value is not valid JSON');
    }
  }

  #takeNull(): boolean {
    // 0x6e is `n`, with which only `null` can begin.
    if (this.peek() !== 0x6e) return false;
    this.#skipLiteral();
    return true;
  }
}
