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
  return value?.stored === 'json' && value.kind === undefined ? ['json', 'yaml', 'text', 'hex'] : available;
}

/** Returns the exact text of a value, for copying. */
export function plainTextIn(value: ShownValue, form: Form): string {
  return value[form] ?? value.text ?? value.hex;
}

/** Returns a value for display. Hex is shown in rows of 16 bytes, with a space after each byte. */
export function textIn(value: ShownValue | undefined, form: Form): string {
  if (value === undefined) return '';
  const text = plainTextIn(value, form);
  return form === 'hex' ? text.replaceAll(/(..)/g, '$1 ').replaceAll(/((?:.. ){16})/g, '$1\n') : readable(text);
}

/** Returns the line that describes a value: its encoding, its size, its lease and how often it was written. */
export function factsOf(value: ShownValue, texts: Texts): string {
  const { stored, bytes, lease, isCut, encryption, version, createRevision } = value;
  const encoding = encryption === undefined ? texts.stored[stored] : texts.encryptedBy(encryption);
  const leaseText = lease === undefined ? texts.noLease : texts.lease(lease);
  const writes = version === 1 ? [] : [texts.written(version, createRevision)];
  const parts = [encoding, formatBytes(bytes), leaseText, ...writes];
  return `${parts.join(texts.comma)}${isCut ? `${texts.stop}${texts.cut}` : ''}`;
}
