import type { LiveChange, ShownValue } from '@etcd-ops/http-api';

/** How a value is edited: as its text, or as hexadecimal digits if it is binary. */
export interface Content {
  text: string;
  isHex: boolean;
}

/** Returns the editable content of a value, or undefined if the page does not have the whole value. */
export function contentOf(value: ShownValue): Content | undefined {
  if (value.isCut) return undefined;
  if (value.text !== undefined) return { text: value.text, isHex: false };
  if (value.hex.length < value.bytes * 2) return undefined;
  return { text: value.hex.replaceAll(/(..)/g, '$1 ').trim(), isHex: true };
}

/** Converts edited content into the value to write. Returns undefined if the hexadecimal digits do not form whole bytes. */
export function putOf({ text, isHex }: Content): LiveChange['put'] {
  if (!isHex) return { text };
  const digits = text.replaceAll(/\s/g, '');
  if (!/^(?:[0-9a-f]{2})*$/i.test(digits)) return undefined;
  const bytes = digits.match(/../g) ?? [];
  return { base64: btoa(String.fromCharCode(...bytes.map((byte) => Number.parseInt(byte, 16)))) };
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
