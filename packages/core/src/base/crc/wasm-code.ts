/** Assembles WebAssembly from named opcodes, so that no binary is checked in. Source: WebAssembly Core Specification 2.0, section 5. */

export const LOCAL_GET = 0x20;
export const LOCAL_SET = 0x21;
export const I32_LOAD = 0x28;
export const I32_LOAD8_U = 0x2d;
const I32_ADD = 0x6a;
export const I32_AND = 0x71;
export const I32_XOR = 0x73;
export const I32_SHL = 0x74;
export const I32_SHR_U = 0x76;
export const V128_LOAD = [0xfd, 0x00];
export const V128_STORE = [0xfd, 0x0b];
export const V128_XOR = [0xfd, 0x51];

const I32 = 0x7f;
const VOID_BLOCK = 0x40;
const BLOCK = 0x02;
const LOOP = 0x03;
const END = 0x0b;
const BRANCH = 0x0c;
const BRANCH_IF = 0x0d;
const I32_CONST = 0x41;
const I32_GT_U = 0x4b;
const PAGE_BYTES = 65_536;

/** The indexes of the first two parameters of each function: a pointer into the memory, and the address at which that pointer must stop. */
export const POINTER = 0;
const LIMIT = 1;

/** A WebAssembly function that takes three i32 parameters and returns an i32. */
export interface WasmFunction {
  name: string;
  /** The number of i32 local variables that follow the parameters. */
  locals: number;
  code: number[];
}

export interface WasmInstance {
  memory: ArrayBuffer;
  functions: Record<string, ((pointer: number, limit: number, third: number) => number) | undefined>;
}

/** The parts of the `WebAssembly` global that this file uses. TypeScript declares that global only in its DOM library. */
interface WebAssemblyApi {
  validate: (bytes: Uint8Array) => boolean;
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object) => { exports: { memory: { buffer: ArrayBuffer } } & WasmInstance['functions'] };
}

/**
 * Builds and instantiates a module that exports these functions and its memory. Returns undefined if the processor cannot run the code: V8
 * has vector instructions only with SSE4.1, which some virtual CPUs hide.
 */
export function instantiate(functions: readonly WasmFunction[], memoryBytes: number): WasmInstance | undefined {
  const { validate, Module, Instance } = (globalThis as unknown as { WebAssembly: WebAssemblyApi }).WebAssembly;
  const pages = Math.ceil(memoryBytes / PAGE_BYTES);
  const bodies = functions.map(({ locals, code }) => [...vector([[...unsigned(locals), I32]]), ...code, END]);
  const names = functions.map(({ name }, index) => [...text(name), 0, index]);
  // The magic number and the version, then the sections for types (1), functions (3), memory (5), exports (7) and code (10).
  const bytes = Uint8Array.from([
    ...[0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
    ...section(1, vector([[0x60, ...vector([[I32], [I32], [I32]]), ...vector([[I32]])]])),
    ...section(3, vector(functions.map(() => [0]))),
    ...section(5, vector([[1, pages, pages]])),
    ...section(7, vector([[...text('memory'), 2, 0], ...names])),
    ...section(10, vector(bodies.map((body) => [...unsigned(body.length), ...body]))),
  ]);
  if (!validate(bytes)) return undefined;
  const { exports } = new Instance(new Module(bytes));
  return { memory: exports.memory.buffer, functions: exports };
}

/** Generates the loop `for (; pointer + step <= limit; pointer += step) body`. */
export function eachStep(step: number, body: readonly number[]): number[] {
  return [
    ...[BLOCK, VOID_BLOCK, LOOP, VOID_BLOCK],
    ...[LOCAL_GET, POINTER, ...constant(step), I32_ADD, LOCAL_GET, LIMIT, I32_GT_U, BRANCH_IF, 1],
    ...body,
    ...increment(POINTER, step),
    ...[BRANCH, 0, END, END],
  ];
}

export function increment(local: number, by: number): number[] {
  return [LOCAL_GET, local, ...constant(by), I32_ADD, LOCAL_SET, local];
}

/**
 * Generates the instruction that pushes a positive constant. The constant is encoded as signed LEB128, so the sign bit of its last byte
 * must stay clear.
 */
export function constant(value: number): number[] {
  const bytes = [I32_CONST];
  for (; value >= 0x40; value >>>= 7) bytes.push((value & 0x7f) | 0x80);
  return [...bytes, value];
}

/** Encodes the operand of a load or store instruction: no alignment hint, and an offset that is added to the address. */
export function at(offset: number): number[] {
  return [0, ...unsigned(offset)];
}

function section(id: number, content: number[]): number[] {
  return [id, ...unsigned(content.length), ...content];
}

function vector(items: readonly number[][]): number[] {
  return [...unsigned(items.length), ...items.flat()];
}

function text(value: string): number[] {
  return [...unsigned(value.length), ...Buffer.from(value, 'ascii')];
}

function unsigned(value: number): number[] {
  const bytes: number[] = [];
  for (; value >= 0x80; value >>>= 7) bytes.push((value & 0x7f) | 0x80);
  return [...bytes, value];
}
