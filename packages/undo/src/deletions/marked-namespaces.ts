import { prefixRange, type RowBlock } from '@etcd-ops/core';
import { hasDeletionTimestamp, isStoredNamespace, NAMESPACE_KEY } from '@etcd-ops/kubernetes/objects';
import { visitRows } from './stored-segments.ts';

/** Replays MVCC rows up to revision `to`, and returns the names of the namespaces that have a deletionTimestamp at that revision. */
export async function markedNamespaces(
  rows: AsyncIterable<RowBlock> | Iterable<RowBlock>,
  to: number,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const names = new Map<string, string>();
  const span = { range: prefixRange(Buffer.from('/')), after: 0, to, signal };
  await visitRows(rows, span, ({ key, isTombstone, put }) => {
    const name = key.includes('/namespaces/') ? NAMESPACE_KEY.exec(key)?.[2] : undefined;
    if (name === undefined) return;
    if (!isTombstone && isStoredNamespace(put().value) && hasDeletionTimestamp(put().value)) names.set(key, name);
    else names.delete(key);
  });
  return [...names.values()].toSorted();
}
