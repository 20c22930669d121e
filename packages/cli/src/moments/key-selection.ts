import { wrongKeys, type KeysRequest } from '@etcd-ops/actions';

export interface SelectionOptions {
  /** '' where the flag has no value. */
  prefix?: string;
  fromKey?: boolean;
}

/**
 * Replaces a --before-delete without a value by the deletion of the selected keys.
 * @throws UsageError
 */
export function withDeletion<Options extends { beforeDelete?: string; beforeDeletePrefix?: string }>(
  options: Options,
  { key, end, fromKey, prefix }: KeysRequest,
): Options {
  const { beforeDelete, ...rest } = options;
  if (beforeDelete !== '') return options;
  // `rest` has all required properties: the removed one is optional.
  if (key !== undefined && end === undefined && fromKey !== true) return { ...rest, beforeDelete: key } as Options;
  if (prefix !== undefined && prefix !== '') return { ...rest, beforeDeletePrefix: prefix } as Options;
  throw wrongKeys({
    en: '--before-delete needs the key or prefix whose deletion is meant',
    zh: '--before-delete 未说明指哪个 key 的删除',
  });
}
