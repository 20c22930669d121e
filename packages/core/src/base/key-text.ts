/** Matches characters that can move the cursor, or change the terminal's state or the text direction, except line breaks and tabs. */
const UNSAFE_IN_TEXT = /(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}\p{Cn}\p{Cs}]/u;
const DECODER = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/** Matches a text that consists only of hex escapes, such as `\x2f\x61`. */
const HEX = /^(\\x[0-9a-f]{2})+$/i;

const BACKSLASH = 0x5c;
const SPACE = 0x20;
const TILDE = 0x7e;

/** Returns whether the bytes are printable ASCII, as nearly all keys are. This check is much cheaper than decoding. */
function isPlain(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at++) if (bytes[at]! < SPACE || bytes[at]! > TILDE) return false;
  return true;
}

/** Converts bytes to a string with one character per byte, so that they can be used as the key of a Map. */
export function latin1(bytes: Uint8Array = Buffer.alloc(0)): string {
  const buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return buffer.toString('latin1');
}

/** Decodes bytes as text; returns undefined for binary data and for control characters that a terminal would execute. */
export function asText(bytes: Uint8Array): string | undefined {
  if (isPlain(bytes)) return latin1(bytes);
  let text: string;
  try {
    text = DECODER.decode(bytes);
  } catch {
    return undefined;
  }
  return UNSAFE_IN_TEXT.test(text) ? undefined : text;
}

export function asBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64');
}

/** Formats bytes like `etcdctl get --hex`. */
export function asHex(bytes: Uint8Array): string {
  return Buffer.from(bytes)
    .toString('hex')
    .replaceAll(/../g, String.raw`\x$&`);
}

/**
 * Formats an etcd key on one line, so that it can be pasted into any etcd-ops command or request. The result is either plain text, or has
 * every byte written as a hex escape such as `\x2f`.
 */
export function keyText(key: Uint8Array): string {
  // A key that itself looks like hex escapes must be escaped, or `keyBytes` would decode it to another key.
  if (isPlain(key) && key[0] !== BACKSLASH) return latin1(key);
  const text = asText(key);
  return text === undefined || /[\n\t]/.test(text) || HEX.test(text) ? asHex(key) : text;
}

/** Formats a key that `latin1` has converted, as `keyText` does. */
export function latin1KeyText(key: string): string {
  return keyText(Buffer.from(key, 'latin1'));
}

/** Parses an etcd key that is plain text, or has hex escapes such as `\x2f` for all bytes, as `etcdctl get --hex` prints them. */
export function keyBytes(text: string): Buffer {
  return HEX.test(text) ? Buffer.from(text.replaceAll(/\\x/gi, ''), 'hex') : Buffer.from(text);
}
