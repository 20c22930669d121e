/** Invisible characters: marks of text direction or without width, and control characters other than tabs and line breaks. */
const HIDDEN = /(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** Makes invisible characters visible, so that a name or value cannot imitate another one. */
export function readable(text: string): string {
  return text.replaceAll(HIDDEN, (mark) => `⟨U+${mark.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}⟩`);
}

const ALL_BYTES = /^(?:\\x[0-9a-f]{2})+$/i;
/** One character of UTF-8 in hexadecimal digits, or else one byte. Source: RFC 3629, section 4; the decoder refuses the rest. */
const CHARACTER = /[cd].[89ab].|e.(?:[89ab].){2}|f[0-4](?:[89ab].){3}|../gi;
const DECODER = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Formats a key for display. If one byte is not text, the API escapes all of them, as in `\x2f`. Only the invalid ones stay escaped. */
export function readableKey(key: string): string {
  const text = ALL_BYTES.test(key) ? key.replaceAll(/\\x/gi, '').replaceAll(CHARACTER, characterOf) : key;
  return readable(text)
    .replaceAll('\n', String.raw`\n`)
    .replaceAll('\t', String.raw`\t`);
}

function characterOf(digits: string): string {
  const asBytes = digits.replaceAll(/../g, String.raw`\x$&`);
  if (/^(?:0[^9a]|1.|7f)$/i.test(digits)) return asBytes;
  try {
    return DECODER.decode(Uint8Array.from(digits.match(/../g)!, (byte) => parseInt(byte, 16)));
  } catch {
    return asBytes;
  }
}

/** Returns the last part of a key's name that is not empty. */
export function lastNameOf(key: string): string {
  const name = readableKey(key);
  return name.split('/').findLast((part) => part !== '') ?? name;
}
