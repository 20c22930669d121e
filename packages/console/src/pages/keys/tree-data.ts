import type { TreeItem, TreePage, TreeQuery } from '@etcd-ops/http-api';
import { ask } from '../base/api.ts';
import type { Texts } from '../base/texts-en.ts';

/** A row of the tree: a folder, a key, or a row that loads the rest of a long folder. */
export interface TreeRow extends Omit<TreeItem, 'keys'> {
  /** The count is undefined until the server has counted the folder. */
  keys: number | undefined;
  more?: { parent: string; after: string };
}

export interface TreeSource {
  /** The API path that serves the keys of a point in time, or of the running cluster. */
  path: string;
  /** The revision to read at. It applies only to the running cluster. */
  revision?: number | undefined;
  /** The point in time with which the keys are compared, if any. */
  since: string | undefined;
  by: 'object' | 'key';
  separator: string;
  onlyDifferences: boolean;
}

export const ROOT = 'root';
export const LOADING: TreeRow = { name: '…', keys: undefined, gone: 0, changed: 0, added: 0 };

export interface NamedRow {
  id: string;
  data: TreeRow;
}

/** One page of a folder: the id of the folder's row, and the pagination cursor. */
export interface TreePart {
  parent: string;
  after?: string;
}

/**
 * Reads a page of a folder.
 * @returns `isUncounted` is true if counting the keys of its folders would be slow, and needs another read with `counts: 'always'`.
 */
export async function loadRows(
  { path, revision, since, by, separator, onlyDifferences }: TreeSource,
  { parent, after, counts = onlyDifferences ? 'always' : 'if-quick' }: TreePart & Pick<TreeQuery, 'counts'>,
  texts: Texts,
): Promise<{ rows: NamedRow[]; isUncounted: boolean }> {
  // `node` is the API's name for a folder. The id of a folder's row is that name with a prefix.
  const node = parent === ROOT ? '' : parent.slice(FOLDER_ID_PREFIX.length);
  const query = { by, node, separator, since, after, revision, counts };
  const { items, next, isUncounted = false } = await ask<TreePage>(`${path}/tree`, query);
  const shown = onlyDifferences ? items.filter(({ gone, changed, added }) => gone + changed + added > 0) : items;
  const rows = shown.map((item): NamedRow => ({
    id: item.node === undefined ? `${KEY_ID_PREFIX}${item.key}` : `${FOLDER_ID_PREFIX}${item.node}`,
    data: {
      ...item,
      // The folder without a name contains the objects that have no namespace.
      name: item.name === '' ? texts.clusterWide : item.name,
      keys: isUncounted && item.node !== undefined ? undefined : item.keys,
    },
  }));
  if (next !== undefined) {
    rows.push({ id: `more/${parent}/${next}`, data: { ...LOADING, name: texts.more, more: { parent, after: next } } });
  }
  return { rows, isUncounted };
}

const FOLDER_ID_PREFIX = 'folder/';
const KEY_ID_PREFIX = 'key/';
