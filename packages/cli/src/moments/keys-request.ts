import { namesObjects, noKey, wrongKeys, type KeysRequest } from '@etcd-ops/actions/selection';
import type { SettledWords, WordOptions } from './selection-words.ts';

interface AcceptedSelections {
  /** Whether the command accepts a second key as the exclusive end of a range. */
  end?: boolean;
  /** Whether the command accepts an empty selection, which means every key. */
  nothing?: boolean;
}

/**
 * Converts the parsed arguments and flags of a command such as `get` into a selection of keys.
 * @throws SelectionError for too few or too many keys.
 */
export function requestOf({ options, keys }: SettledWords<WordOptions>, takes: AcceptedSelections = {}): KeysRequest {
  const { prefix, fromKey, namespace, kind, objectName, selector, registryPrefix } = options;
  const [key, end] = keys;
  const stray = keys[takes.end === true ? 2 : 1];
  if (stray !== undefined) {
    throw wrongKeys({
      en: `The key "${key}" is already given, so the extra argument "${stray}" is not allowed`,
      zh: `已指定 key "${key}"，又多给了 "${stray}"`,
    });
  }
  const request = { key, end, fromKey, prefix, namespace, kind, objectName, selector, registryPrefix };
  if (takes.nothing !== true && (key ?? prefix) === undefined && !namesObjects(request)) throw noKey();
  return request;
}
