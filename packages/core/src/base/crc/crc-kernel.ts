import {
  at,
  constant,
  eachStep,
  I32_AND,
  I32_LOAD,
  I32_LOAD8_U,
  I32_SHL,
  I32_SHR_U,
  I32_XOR,
  increment,
  instantiate,
  LOCAL_GET,
  LOCAL_SET,
  POINTER,
  V128_LOAD,
  V128_STORE,
  V128_XOR,
  type WasmFunction,
  type WasmInstance,
} from './wasm-code.ts';

export interface CrcPolynomial {
  /** The polynomial in reflected bit order: bit 31 is the coefficient of x^0. */
  reflected: number;
  /** Exponents of a multiple of the polynomial that has few terms, the highest first. */
  multiple: readonly [number, ...number[]];
}

const TABLE_COUNT = 16;
const WORD_BYTES = 16;
const WORDS_PER_STEP = 4;
/** The input bytes per call of the WebAssembly module. They fit in the L1 cache, and so stay cached between copy and checksum. */
export const WINDOW_BYTES = 16 * 1024;
/** The offset of the input in the module's memory. The tables and the most recently folded words come before it. */
const WINDOW_START = 32 * 1024;
/**
 * The smallest input that is folded (see `CrcKernel`). Table lookups alone are faster for smaller inputs, because folding always leaves
 * about 4 KiB for table lookups.
 */
export const FOLDED_BYTES_MIN = 8 * 1024;

/** The index of the third parameter of the generated function `lookUp`, which holds the CRC state. */
const STATE = 2;
/** The index of the third parameter of `fold`, which points to the 128-bit words that precede the current word. */
const EARLIER = 2;
/** The index of the first of the four local variables in which `lookUp` keeps 16 input bytes. */
const FIRST_WORD = 3;

/** Builds the 16 lookup tables as one array. `tables[k][b]` is the CRC state after the byte b followed by k zero bytes. */
export function buildCrcTables({ reflected }: CrcPolynomial): Uint32Array {
  const tables = new Uint32Array(TABLE_COUNT * 256);
  for (let byte = 0; byte < 256; byte++) {
    let state = byte;
    for (let bit = 0; bit < 8; bit++) state = state & 1 ? (state >>> 1) ^ reflected : state >>> 1;
    tables[byte] = state;
  }
  for (let index = 256; index < tables.length; index++) {
    const previous = tables[index - 256]!;
    tables[index] = tables[previous & 0xff]! ^ (previous >>> 8);
  }
  return tables;
}

/**
 * Calculates a CRC in WebAssembly, which has no carry-less multiplication.
 *
 * Adding a multiple of the polynomial to a message does not change its CRC. Squaring a polynomial over GF(2) doubles its exponents, so a
 * multiple remains a multiple when its exponents count 128-bit words instead of bits. Adding that multiple clears one word and changes four
 * or five later words. So a few XORs fold the message into its last 200 or 300 words, and only those words need table lookups
 * (slicing-by-16).
 */
export class CrcKernel {
  readonly #functions: WasmInstance['functions'];
  readonly #memory: Uint8Array;
  readonly #words: Int32Array;
  /** The distance in bytes from the first to the last word that one folding step changes. */
  readonly #spanBytes: number;

  constructor(polynomial: CrcPolynomial, tables = buildCrcTables(polynomial)) {
    const [degree, ...exponents] = polynomial.multiple;
    const memoryBytes = WINDOW_START + WINDOW_BYTES;
    // `fold` needs vector instructions. Without them the first call returns undefined.
    const { memory, functions } =
      instantiate([lookUp(), fold(exponents)], memoryBytes) ?? instantiate([lookUp()], memoryBytes)!;
    this.#functions = functions;
    this.#memory = new Uint8Array(memory);
    this.#words = new Int32Array(memory);
    this.#words.set(tables);
    this.#spanBytes = degree * WORD_BYTES;
  }

  /** False on a processor without vector instructions. */
  get canFold(): boolean {
    return this.#functions['fold'] !== undefined;
  }

  /** Adds bytes to a CRC. It takes and returns the raw CRC state, without the final inversion. */
  run(bytes: Uint8Array, state: number): number {
    if (bytes.length >= FOLDED_BYTES_MIN && this.canFold) return this.#runFolded(bytes, state);
    for (let offset = 0; offset < bytes.length; offset += WINDOW_BYTES) {
      const part = bytes.length <= WINDOW_BYTES ? bytes : bytes.subarray(offset, offset + WINDOW_BYTES);
      this.#memory.set(part, WINDOW_START);
      state = this.#functions['lookUp']!(WINDOW_START, WINDOW_START + part.length, state);
    }
    return state;
  }

  #runFolded(bytes: Uint8Array, state: number): number {
    const memory = this.#memory;
    const foldWords = this.#functions['fold']!;
    const span = this.#spanBytes;
    const earlier = WINDOW_START - span;
    const step = WORDS_PER_STEP * WORD_BYTES;
    const foldedBytes = Math.floor((bytes.length - span) / step) * step;
    memory.fill(0, earlier, WINDOW_START);
    for (let offset = 0; offset < foldedBytes; offset += WINDOW_BYTES) {
      const length = Math.min(WINDOW_BYTES, foldedBytes - offset);
      memory.set(bytes.subarray(offset, offset + length), WINDOW_START);
      // Applying the initial state is equivalent to XORing it into the first four bytes.
      if (offset === 0) this.#words[WINDOW_START / 4]! ^= state;
      foldWords(WINDOW_START, WINDOW_START + length, earlier);
      // Move the last folded words in front of the window, where the next call reads them.
      memory.copyWithin(earlier, earlier + length, WINDOW_START + length);
    }
    // The final words of the input accumulate the folded data, but are not folded any further. They are therefore treated as zeros here.
    const tailStart = WINDOW_START + span + step;
    memory.fill(0, WINDOW_START, tailStart);
    memory.set(bytes.subarray(foldedBytes), tailStart);
    foldWords(tailStart, tailStart + span + step - 1, earlier);
    return this.#functions['lookUp']!(tailStart, tailStart + bytes.length - foldedBytes, 0);
  }
}

/** Generates the WebAssembly function that folds the input. It XORs each word with the earlier words at the distances in `exponents`. */
function fold(exponents: readonly number[]): WasmFunction {
  const body: number[] = [];
  for (let word = 0; word < WORDS_PER_STEP; word++) {
    body.push(LOCAL_GET, POINTER, LOCAL_GET, POINTER, ...V128_LOAD, ...at(word * WORD_BYTES));
    for (const exponent of exponents) {
      body.push(LOCAL_GET, EARLIER, ...V128_LOAD, ...at((word + exponent) * WORD_BYTES), ...V128_XOR);
    }
    body.push(...V128_STORE, ...at(word * WORD_BYTES));
  }
  const step = WORDS_PER_STEP * WORD_BYTES;
  return { name: 'fold', locals: 0, code: [...eachStep(step, [...body, ...increment(EARLIER, step)]), ...constant(0)] };
}

/** Generates the WebAssembly function that uses table lookups to add the bytes between the pointer and the limit to the CRC state. */
function lookUp(): WasmFunction {
  return {
    name: 'lookUp',
    locals: 4,
    code: [...eachStep(16, sixteenBytes()), ...eachStep(1, oneByte()), LOCAL_GET, STATE],
  };
}

/** Adds 16 bytes to the state with 16 independent table lookups. */
function sixteenBytes(): number[] {
  const loadWords: number[] = [];
  const lookups: number[] = [];
  for (let word = 0; word < 4; word++) {
    loadWords.push(LOCAL_GET, POINTER, I32_LOAD, ...at(word * 4));
    if (word === 0) loadWords.push(LOCAL_GET, STATE, I32_XOR);
    loadWords.push(LOCAL_SET, FIRST_WORD + word);
    for (let byte = 0; byte < 4; byte++) {
      const table = TABLE_COUNT - 1 - (word * 4 + byte);
      lookups.push(LOCAL_GET, FIRST_WORD + word, ...byteTimesFour(byte), I32_LOAD, ...at(table * 1024));
      if (word + byte > 0) lookups.push(I32_XOR);
    }
  }
  return [...loadWords, ...lookups, LOCAL_SET, STATE];
}

/** state = table0[(state ^ byte) & 255] ^ (state >>> 8) */
function oneByte(): number[] {
  return [
    ...[LOCAL_GET, STATE, LOCAL_GET, POINTER, I32_LOAD8_U, ...at(0), I32_XOR, ...byteTimesFour(0), I32_LOAD, ...at(0)],
    ...[LOCAL_GET, STATE, ...constant(8), I32_SHR_U, I32_XOR, LOCAL_SET, STATE],
  ];
}

/** Replaces the word on the stack by (byte n of it) * 4, the offset of a u32 in a table. */
function byteTimesFour(byte: number): number[] {
  const shift = byte === 0 ? [...constant(2), I32_SHL] : [...constant(byte * 8 - 2), I32_SHR_U];
  // 1020 is 0xff * 4.
  return [...shift, ...constant(1020), I32_AND];
}
