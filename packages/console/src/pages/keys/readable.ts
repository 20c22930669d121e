/** Matches invisible characters: direction marks, zero-width characters, and control characters other than tabs and line feeds. */
const HIDDEN = /(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** Makes invisible characters visible, so that a name or value cannot be disguised as another one. */
export function readable(text: string): string {
  return text.replaceAll(HIDDEN, markOf);
}

function markOf(character: string): string {
  return `⟨U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}⟩`;
}

const ALL_BYTES = /^(?:\\x[0-9a-f]{2})+$/i;
/** Matches the hex digits of one UTF-8 character (RFC 3629, section 4), or else of one byte. The decoder rejects invalid matches. */
const CHARACTER = /[cd].[89ab].|e.(?:[89ab].){2}|f[0-4](?:[89ab].){3}|../gi;
const DECODER = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Formats a key for display. It marks a space at either end, so that `/app/ ` differs from `/app/`. */
export function readableKey(key: string): string {
  return readableKeyPart(key).replaceAll(/^ | $/g, markOf);
}

/**
 * Formats a part of a key, so that it can be found in the formatted key. If a key contains any byte that is not valid text, the API escapes all of its bytes, as in `\x2f`. This
 * function turns the bytes that are valid text back into characters.
 */
export function readableKeyPart(key: string): string {
  const text = ALL_BYTES.test(key) ? key.replaceAll(/\\x/gi, '').replaceAll(CHARACTER, characterOf) : key;
  return readable(text)
    .replaceAll('\n', String.raw`\n`)
    .replaceAll('\t', String.raw`\t`);
}

function characterOf(digits: string): string {
  const asBytes = digits.replaceAll(/../g, String.raw`\x$&`);
  // Control characters other than tab and line feed stay escaped.
  if (/^(?:0[^9a]|1.|7f)$/i.test(digits)) return asBytes;
  try {
    return DECODER.decode(Uint8Array.from(digits.match(/../g)!, (byte) => parseInt(byte, 16)));
  } catch {
    return asBytes;
  }
}

/** Returns the last non-empty path segment of a key. */
export function lastNameOf(key: string): string {
  const name = readableKey(key);
  return name.split('/').findLast((part) => part !== '') ?? name;
}

/** Formats the name of a user or role. It also marks the spaces that a page would not show, so that `bob ` differs from `bob`. */
export function readableName(name: string): string {
  return readable(name).replaceAll(/^ | $| (?= )|[^\S ]/g, markOf);
}
