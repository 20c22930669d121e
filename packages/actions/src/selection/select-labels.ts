import type { KeySelection } from '@etcd-ops/core';
import { formatCount, shortened } from '@etcd-ops/texts';
import type { KeySource } from './key-sources.ts';
import { SelectionError } from './selection-error.ts';

export interface LabelContext {
  sources: readonly KeySource[];
  /** Which versions of a key are matched against the labels: `any` accepts a match in any version, and `last` only in the newest. */
  counts: 'any' | 'last';
  /** Decrypts a value that the API server has encrypted at rest. */
  decrypt?: ((key: Buffer, value: Uint8Array) => Uint8Array) | undefined;
}

/**
 * Returns the keys of the selected objects whose labels match, as latin1 text.
 * @throws SelectionError for an invalid selector. It is also thrown if the labels of an object cannot be read, because skipping that object
 * might omit a match.
 */
export async function labelledKeys(
  selector: string,
  selection: KeySelection,
  { sources, counts, decrypt = (_, value) => value }: LabelContext,
): Promise<Set<string>> {
  const { parseLabelSelector, readStoredObject } = await import('@etcd-ops/kubernetes/objects');
  const matches = parseLabelSelector(selector);
  if (matches === undefined) {
    throw new SelectionError(
      { en: `"${shortened(selector)}" is not a label selector`, zh: `"${shortened(selector)}" 不是有效的标签选择器` },
      {
        en: 'Use the syntax of kubectl: app=web,tier!=db or "env in (test,prod)".',
        zh: '写法同 kubectl：app=web,tier!=db 或 "env in (test,prod)"。',
      },
    );
  }
  const [labelled, encrypted] = [new Set<string>(), new Set<string>()];
  for (const source of sources) {
    for await (const { key, value } of source(selection)) {
      const name = key.toString('latin1');
      if (counts === 'any' && labelled.has(name)) continue;
      const bytes = (await value()) ?? new Uint8Array();
      const stored = readStoredObject(decrypt(key, bytes));
      // The versions come oldest first, so with `last`, each version replaces the verdict on the earlier ones.
      if (stored.form === 'encrypted') encrypted.add(name);
      else if (counts === 'last') encrypted.delete(name);
      const metadata = ('object' in stored ? stored.object['metadata'] : undefined) as { labels?: object } | undefined;
      if (metadata !== undefined && matches({ ...metadata?.labels })) labelled.add(name);
      else labelled.delete(name);
    }
  }
  const [first] = encrypted;
  if (first === undefined) return labelled;
  const count = formatCount(encrypted.size);
  throw new SelectionError(
    {
      en: `The labels of encrypted objects cannot be read, which affects ${count} of the selected objects, such as ${first}`,
      zh: `无法得知加密对象的标签：所选对象中有 ${count} 个，如 ${first}`,
    },
    (say) => ({
      en: `Pass the API server's encryption keys with --encryption-config, or select other kinds with ${say.option('kind')}.`,
      zh: '请用 --encryption-config 给出 API server 的密钥，或用 --kind 选择其他类型。',
    }),
  );
}
