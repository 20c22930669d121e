import type { LiveChange, ShownValue } from '@etcd-ops/http-api';
import { hexRows } from '../keys/value-forms.ts';

/** How a value is edited: as its text, or as hexadecimal digits if it is binary. */
export interface Content {
  text: string;
  isHex: boolean;
}

export function contentOf({ text, hex }: ShownValue): Content {
  return text === undefined ? { text: hexRows(hex), isHex: true } : { text, isHex: false };
}

/** Converts edited content into the value to write. Returns undefined if the hexadecimal digits do not form whole bytes. */
export function putOf({ text, isHex }: Content): LiveChange['put'] {
  if (!isHex) return { text };
  const digits = text.replaceAll(/\s/g, '');
  if (digits.length % 2 === 1 || /[^0-9a-f]/i.test(digits)) return undefined;
  const bytes = digits.match(/../g) ?? [];
  return { base64: btoa(bytes.map((byte) => String.fromCharCode(Number.parseInt(byte, 16))).join('')) };
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
