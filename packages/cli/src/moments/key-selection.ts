import { keyAfter, keyBytes, prefixRange, type KeyRange } from '@etcd-ops/core';
import { type LocalizedText, UsageError } from '@etcd-ops/messages';

export interface SelectionOptions {
  /** '' where the flag has no value. */
  prefix?: string;
  fromKey?: boolean;
}

/** The keys that a command line selects, with the original key or prefix, which the search for a deletion needs. */
export interface KeySelection {
  range: KeyRange;
  key?: string;
  prefix?: string;
}

/**
 * Parses `KEY`, `KEY END`, `KEY --prefix`, `--prefix P` and `KEY --from-key` as etcdctl does.
 * @throws UsageError
 */
export function selectKeys(
  argument: string | undefined,
  end: string | undefined,
  { prefix, fromKey = false }: SelectionOptions,
): KeySelection {
  if (fromKey && (prefix !== undefined || end !== undefined)) {
    throw wrong({
      en: '--from-key goes up to the last key: it cannot be combined with --prefix or an end',
      zh: '--from-key 一直读到最后一个 key，不能同时给出 --prefix 或结束 key',
    });
  }
  if (prefix !== undefined) return selectPrefix(argument, end, prefix);
  if (argument === undefined || (argument === '' && end === undefined && !fromKey)) {
    throw wrong({ en: 'No key is named', zh: '没有给出 key' });
  }
  const from = keyBytes(argument);
  if (fromKey) return { range: { from } };
  if (end !== undefined) return { range: { from, to: keyBytes(end) } };
  return { range: { from, to: keyAfter(from) }, key: argument };
}

function selectPrefix(argument: string | undefined, end: string | undefined, prefix: string): KeySelection {
  const other = end ?? (prefix === '' ? undefined : argument);
  if (other !== undefined) {
    throw wrong({
      en: `--prefix already selects the keys, but "${other}" is given as well`,
      zh: `--prefix 已指明要读取的全部 key，又多给了 "${other}"`,
    });
  }
  const named = argument ?? prefix;
  return { range: prefixRange(keyBytes(named)), prefix: named };
}

/**
 * Replaces a --before-delete without a value by the deletion of the selected keys.
 * @throws UsageError
 */
export function withDeletion<Options extends { beforeDelete?: string; beforeDeletePrefix?: string }>(
  options: Options,
  { key, prefix }: Omit<KeySelection, 'range'>,
): Options {
  const { beforeDelete, ...rest } = options;
  if (beforeDelete !== '') return options;
  // `rest` has all required properties: the removed one is optional.
  if (key !== undefined) return { ...rest, beforeDelete: key } as Options;
  if (prefix !== undefined && prefix !== '') return { ...rest, beforeDeletePrefix: prefix } as Options;
  throw wrong({
    en: '--before-delete needs the key or prefix whose deletion is meant',
    zh: '--before-delete 未说明指哪个 key 的删除',
  });
}

function wrong(message: LocalizedText): UsageError {
  const remedy = {
    en: 'Write KEY, or --prefix P for all keys with that prefix; --prefix "" is every key.',
    zh: '请写 KEY；或用 --prefix P 读取以此开头的所有 key，--prefix "" 表示全部。',
  };
  return new UsageError([{ message, remedy }]);
}
