import { namesObjects, noKey, wrongKeys, type KeysRequest } from '@etcd-ops/actions/selection';
import type { SettledWords, WordOptions } from './selection-words.ts';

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
