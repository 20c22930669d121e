import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { isStoredNamespace, NAMESPACE_KEY } from '../../formats/kubernetes/registry-prefixes.ts';
import { scanKeyValue } from '../../formats/mvcc/key-value.ts';
import { rowsAbove } from '../../formats/mvcc/rows-above.ts';
import { REVISION_KEY_BYTES } from '../../formats/rows/revision.ts';
import { prefixRange } from '../moments/moment.ts';

/** Kubernetes creates its namespaces and roles first and seldom changes them, so they are among the oldest rows. */
const PROBED_BYTES = 2 * 1024 ** 2;

/** Returns the Kubernetes namespaces that are being deleted in a database. Reads only the first rows of one that is not of Kubernetes. */
export async function terminatingNamespaces(path: string, signal?: AbortSignal): Promise<string[]> {
  using file = BoltFile.open(path);
  if (!beginsWithObjects(file)) return [];
  // Loaded only now: the table of all kinds would slow down every other restore.
  const [{ hasDeletionTimestamp }, { visitRows }] = await Promise.all([
    import('../../formats/kubernetes/object-lifecycle.ts'),
    import('./stored-segments.ts'),
  ]);
  const names = new Map<string, string>();
  const span = { range: prefixRange(Buffer.from('/')), after: 0, to: Infinity, signal };
  await visitRows(rowsAbove(file, 0), span, ({ key, isTombstone, put }) => {
    const name = key.includes('/namespaces/') ? NAMESPACE_KEY.exec(key)?.[2] : undefined;
    if (name === undefined) return;
    if (!isTombstone && isStoredNamespace(put().value) && hasDeletionTimestamp(put().value)) names.set(key, name);
    else names.delete(key);
  });
  return [...names.values()].toSorted();
}

function beginsWithObjects(file: BoltFile): boolean {
  const [block] = rowsAbove(file, 0, { blockBytes: PROBED_BYTES });
  if (block === undefined) return false;
  for (let row = 0; row < block.rowCount; row++) {
    if (block.isTombstone(row)) continue;
    const { value } = scanKeyValue(
      block.data.subarray(block.offsets[row]! + REVISION_KEY_BYTES, block.offsets[row + 1]),
    );
    if (isStoredNamespace(value.subarray(0, 256))) return true;
  }
  return false;
}
