import type { ClusterProblem, Selection } from '@etcd-ops/http-api';
import type { Route } from '../base/route.ts';

/**
 * Returns two console routes for a deletion alarm. One shows the keys just before the deletion, and the other previews undoing the
 * deletion.
 */
export function deletionRoutes(
  cluster: string,
  { id, accident, what, name, revision, timeline }: NonNullable<ClusterProblem['deletion']>,
): { keys: Route; undelete: Route } {
  const before = { cluster, at: `${revision}@${timeline}` };
  const where: Selection = what === 'namespace' ? { namespace: name } : { prefix: name };
  // If the deletion belongs to an accident, the link undoes the whole accident. If the deletion stands alone and removed a namespace, the
  // link selects that namespace by name instead of using the deletion's id.
  const deletion = accident ?? (what === 'namespace' ? undefined : id);
  const undone: Selection = deletion === undefined ? where : { deletion };
  // For a deleted CRD such as `widgets.example.com`, search for `/widgets`. That matches both the CRD and the key prefix of its objects.
  const shown = what === 'definition' ? { find: `/${name.split('.')[0]}` } : { select: JSON.stringify(where) };
  return {
    keys: { page: 'keys', ...before, ...shown },
    undelete: { page: 'undelete', ...before, select: JSON.stringify(undone) },
  };
}
