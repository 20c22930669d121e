import {
  NamedKeys,
  namesObjects,
  noKey,
  selectKeys,
  wrongKeys,
  type KeysRequest,
  type SelectContext,
} from '@etcd-ops/actions/selection';
import type { KeySelection } from '@etcd-ops/core';
import type { EncryptionAtRestOptions } from '../options/kubernetes-options.ts';
import { say } from '../output/say.ts';
import { openDecryption } from './open-decryption.ts';
import type { SettledWords, WordOptions } from './selection-words.ts';

export interface WantedKeys extends KeySelection {
  /** The kinds of the request, with the short names of custom resources written out. */
  kinds: string[] | undefined;
  /** The keys that its selector has matched. */
  labelled: ReadonlySet<string> | undefined;
  /**
   * Prints a hint for a key, object or namespace that is found nowhere. Call it after reading.
   * @throws SelectionError for the wrong registry prefix.
   */
  explainMissing: (read: { isEmpty: boolean }) => Promise<void>;
}

interface Takes {
  /** A second key, before which the range ends. */
  end?: boolean;
  /** No selection at all, for every key. */
  nothing?: boolean;
}

/**
 * Returns the request of a command line.
 * @throws SelectionError for too few or too many keys.
 */
export function requestOf({ options, keys }: SettledWords<WordOptions>, takes: Takes = {}): KeysRequest {
  const { prefix, fromKey, namespace, kind, objectName, selector, registryPrefix } = options;
  const [key, end] = keys;
  const stray = keys[takes.end === true ? 2 : 1];
  if (stray !== undefined) {
    throw wrongKeys({
      en: `The key "${key}" is selected, but "${stray}" is given as well`,
      zh: `已指定 key "${key}"，又多给了 "${stray}"`,
    });
  }
  const request = { key, end, fromKey, prefix, namespace, kind, objectName, selector, registryPrefix };
  if (takes.nothing !== true && (key ?? prefix) === undefined && !namesObjects(request)) throw noKey();
  return request;
}

/**
 * Returns the keys that a request selects in what this process reads.
 * @throws SelectionError
 */
export async function wantedKeys(
  request: KeysRequest,
  options: EncryptionAtRestOptions,
  { sources, labels }: SelectContext,
): Promise<WantedKeys> {
  const decryption = request.selector === undefined ? undefined : await openDecryption(options);
  const decrypt = decryption && ((key: Buffer, value: Uint8Array): Uint8Array => decryption.value(key, value));
  const selected = await selectKeys(request, { sources, labels: { ...labels, decrypt } });
  const named = await NamedKeys.of(request, selected);
  return {
    ...named.selection,
    kinds: selected.objects?.kinds?.slice(),
    labelled: selected.objects?.keys,
    explainMissing: async (read) => {
      for (const note of await named.explainMissing(sources, read)) say(note);
    },
  };
}
