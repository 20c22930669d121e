import type { JsonValue } from './stored-object.ts';

/** Maximum nesting depth, which no real object reaches. A limit is needed because callers process the result recursively. */
const DEPTH_MAX = 1_000;

interface NumberContext {
  source?: string;
}

/** Like JSON.parse, but whole numbers beyond 2^53 stay exact: they become bigint. @throws SyntaxError, RangeError. */
export function parseJson(bytes: Uint8Array): JsonValue {
  checkDepth(bytes);
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  // A `JSON.parse` reviver is slow, so use one only if the text may contain an integer beyond 2^53.
  if (!/\d{16}/.test(text)) return JSON.parse(text) as JsonValue;
  const keepExact = (_name: string, value: unknown, context?: NumberContext): unknown => {
    if (typeof value !== 'number' || Number.isSafeInteger(value)) return value;
    return /^-?\d+$/.test(context?.source ?? '') ? BigInt(context!.source!) : value;
  };
  return JSON.parse(text, keepExact) as JsonValue;
}

/** Refuses deeply nested JSON before recursive code can overflow the stack on it. */
function checkDepth(bytes: Uint8Array): void {
  let depth = 0;
  let isInString = false;
  for (let index = 0; index < bytes.length; index++) {
    const byte = bytes[index];
    if (isInString) {
      if (byte === BACKSLASH) index++;
      else if (byte === QUOTE) isInString = false;
    } else if (byte === QUOTE) isInString = true;
    // In ASCII, each closing bracket or brace is two after its opening one.
    else if (byte === BRACE || byte === BRACKET) {
      if (++depth > DEPTH_MAX) throw new RangeError(`it is nested more than ${DEPTH_MAX} deep`);
    } else if (byte === BRACE + 2 || byte === BRACKET + 2) depth--;
  }
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const BRACKET = 0x5b;
const BRACE = 0x7b;

/** Formats JSON, and writes a bigint as plain digits. `indent` works as in JSON.stringify. */
export function formatJson(value: JsonValue, indent = 0): string {
  try {
    return JSON.stringify(value, undefined, indent);
  } catch {
    // The value contains a bigint, which is rare. A replacer is used only in this case, because it is several times slower.
  }
  const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };
  return JSON.stringify(
    value,
    (_name, one: unknown) => (typeof one === 'bigint' ? rawJSON(one.toString()) : one),
    indent,
  );
}
