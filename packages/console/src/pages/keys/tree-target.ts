import type { Selection } from '@etcd-ops/http-api';
import { readableKeyPart } from './readable.ts';
import type { TreeRow } from './tree-data.ts';

/** The key, prefix or namespace that a URL selects in the key tree. */
export type TreeTarget = Exclude<Selection, { keys: unknown } | { deletion: string }>;

const USUAL_REGISTRY = /^\/(?:registry|kubernetes\.io|openshift\.io)\//;
/** The id of the folder with the cluster-scoped objects. */
const WITHOUT_NAMESPACE = JSON.stringify(['']);

/** Reads the target from the URL parameters `key` and `select`. The latter is JSON, such as `{"namespace":"shop"}`. */
export function targetOf({
  key,
  select,
}: {
  key?: string | undefined;
  select?: string | undefined;
}): TreeTarget | undefined {
  if (key !== undefined) return { key };
  try {
    const { namespace, prefix, key: singleKey, keys } = JSON.parse(select ?? '{}') as Record<string, unknown>;
    const first: unknown = singleKey ?? (Array.isArray(keys) ? keys[0] : undefined);
    if (typeof namespace === 'string') return { namespace };
    if (typeof prefix === 'string') return { prefix };
    return typeof first === 'string' ? { key: first } : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns the tree view, by Kubernetes object or by raw key, that is certain to contain the target. Returns undefined if the target could
 * be in either view.
 */
export function treeFor(target: TreeTarget): 'object' | 'key' | undefined {
  if ('namespace' in target) return 'object';
  return 'key' in target && USUAL_REGISTRY.test(target.key) ? undefined : 'key';
}

/** Returns the row of the folder that is the target or contains it. */
export function folderTowards<Row extends { data: Pick<TreeRow, 'node' | 'select'> }>(
  target: TreeTarget,
  rows: readonly Row[],
): Row | undefined {
  const folderOfNamespace = (name: string | undefined): Row | undefined =>
    rows.find(({ data: { select } }) => select !== undefined && 'namespace' in select && select.namespace === name);
  if ('namespace' in target) return folderOfNamespace(target.namespace);
  const path = readableKeyPart('key' in target ? target.key : target.prefix);
  // Prefer a folder whose prefix matches, then the folder of the key's namespace, and then that of the cluster-scoped objects.
  return (
    rows.findLast(
      ({ data: { select } }) =>
        select !== undefined && 'prefix' in select && path.startsWith(readableKeyPart(select.prefix)),
    ) ??
    // The key of a namespaced object ends in `<namespace>/<name>`.
    folderOfNamespace(path.split('/').at(-2)) ??
    rows.find(({ data }) => data.node === WITHOUT_NAMESPACE)
  );
}
