import type { ShownValue } from '@etcd-ops/http-api';
import { formatBytes } from '@etcd-ops/texts';
import type { Texts } from '../base/texts-en.ts';
import { readable } from './readable.ts';

export type Form = 'yaml' | 'json' | 'text' | 'hex';

/** Returns the formats in which a value can be shown, the most readable first. */
export function formsOf(value: ShownValue | undefined): Form[] {
  const all: Form[] = ['yaml', 'json', 'text', 'hex'];
  const isText = value?.stored !== 'protobuf' && value?.stored !== 'encrypted';
  const available = all.filter((form) => value?.[form] !== undefined && (form !== 'text' || isText));
  // JSON that is not a Kubernetes object is more readable as JSON than as YAML.
  return value?.json !== undefined && value.stored === 'json' && value.kind === undefined
    ? [...new Set<Form>(['json', ...available])]
    : available;
}

/** Returns the exact text of a value, for copying. */
export function plainTextIn(value: ShownValue, form: Form): string {
  return value[form] ?? value.text ?? value.hex;
}

/** Returns a value for display. */
export function textIn(value: ShownValue | undefined, form: Form): string {
  if (value === undefined) return '';
  return form === 'hex' ? hexRows(value.hex) : readable(plainTextIn(value, form));
}

/** Formats hexadecimal digits in rows of 16 bytes. */
export function hexRows(hex: string): string {
  return (hex.match(/.{1,32}/g) ?? []).map((row) => row.match(/../g)!.join(' ')).join('\n');
}

/**
 * Returns the format in which to compare two values. It is `wanted`, unless one value does not have that format, or the format would make
 * different values look equal, as JSON does if only their white space differs.
 */
export function formToCompare(before: ShownValue | undefined, after: ShownValue | undefined, wanted: Form): Form {
  if (before === undefined || after === undefined || before.hex === after.hex) return wanted;
  const showsDifference = (form: Form): boolean =>
    [before, after].every((value) => formsOf(value).includes(form)) && textIn(before, form) !== textIn(after, form);
  return [wanted, 'text' as const].find(showsDifference) ?? 'hex';
}

/** Returns the line that describes a value: its encoding, its size, its lease and how often it was written. */
export function factsOf(value: ShownValue, texts: Texts): string {
  const { stored, bytes, lease, encryption, version, createRevision } = value;
  const encoding = encryption === undefined ? texts.stored[stored] : texts.encryptedBy(encryption);
  const leaseText = lease === undefined ? texts.noLease : texts.lease(lease);
  const writes = version === 1 ? [] : [texts.written(version, createRevision)];
  return [encoding, formatBytes(bytes), leaseText, ...writes].join(texts.comma);
}
