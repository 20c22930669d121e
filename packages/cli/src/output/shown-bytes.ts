import { asText } from '@etcd-ops/core';

/** Control characters, which can move the cursor or change the terminal's state, and marks that change the text direction. */
const UNSAFE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}\p{Cn}\p{Cs}]/u;
const ESCAPED_BYTES_MAX = 256;

/** Formats a string like Go's %q, which `etcdctl -w fields` uses. Source: strconv.Quote. */
export function quoted(bytes: Uint8Array): string {
  return `"${escaped(bytes, '"\\')}"`;
}

/** Formats a value for a terminal: text unchanged, binary data escaped, long values truncated. */
export function forTerminal(bytes: Uint8Array): string {
  const text = asText(bytes);
  if (text !== undefined) return text;
  const shown = escaped(bytes.subarray(0, ESCAPED_BYTES_MAX), '\\');
  return bytes.length <= ESCAPED_BYTES_MAX ? shown : `${shown}... (${bytes.length} bytes, binary)`;
}

const NAMED_ESCAPES: Readonly<Record<string, string>> = {
  '\u0007': String.raw`\a`,
  '\b': String.raw`\b`,
  '\f': String.raw`\f`,
  '\n': String.raw`\n`,
  '\r': String.raw`\r`,
  '\t': String.raw`\t`,
  '\v': String.raw`\v`,
};

/** Escapes invalid UTF-8 and unprintable characters ("runes" in Go). The characters in `alsoEscaped` get a backslash. */
function escaped(bytes: Uint8Array, alsoEscaped: string): string {
  const parts: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const length = runeLength(bytes, at);
    if (length === 0) {
      parts.push(String.raw`\x` + bytes[at]!.toString(16).padStart(2, '0'));
      at++;
      continue;
    }
    parts.push(escapedRune(Buffer.from(bytes.buffer, bytes.byteOffset + at, length).toString(), alsoEscaped));
    at += length;
  }
  return parts.join('');
}

function escapedRune(rune: string, alsoEscaped: string): string {
  if (alsoEscaped.includes(rune)) return `\\${rune}`;
  const named = NAMED_ESCAPES[rune];
  if (named !== undefined) return named;
  // The ordinary space is the only separator (\p{Z}) that is printed as it is.
  if (rune === ' ' || (!UNSAFE.test(rune) && !/\p{Z}/u.test(rune))) return rune;
  const code = rune.codePointAt(0)!;
  if (code < 0x80) return String.raw`\x` + code.toString(16).padStart(2, '0');
  return code < 0x1_0000
    ? String.raw`\u` + code.toString(16).padStart(4, '0')
    : String.raw`\U` + code.toString(16).padStart(8, '0');
}

/** Returns the length of the UTF-8 character at `at`; 0 when it is invalid. */
function runeLength(bytes: Uint8Array, at: number): number {
  // The first byte gives the length. The bytes 0x80 to 0xc1 and 0xf5 to 0xff cannot start a character.
  const first = bytes[at]!;
  const length =
    first < 0x80
      ? 1
      : first >= 0xc2 && first < 0xe0
        ? 2
        : first >= 0xe0 && first < 0xf0
          ? 3
          : first >= 0xf0 && first < 0xf5
            ? 4
            : 0;
  if (length < 2) return length;
  const rune = Buffer.from(bytes.buffer, bytes.byteOffset + at, Math.min(length, bytes.length - at));
  // Truncated and overlong sequences and surrogates decode to the replacement character.
  return rune.length === length && Buffer.from(rune.toString()).equals(rune) ? length : 0;
}
