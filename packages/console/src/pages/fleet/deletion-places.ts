import type { ClusterProblem, Selection } from '@etcd-ops/http-api';
import type { Place } from '../base/place.ts';

/** Returns two routes for a deletion alarm: the keys just before the deletion, and the plan that undoes it. */
export function placesOfDeletion(
  cluster: string,
  { id, accident, what, name, revision, timeline }: NonNullable<ClusterProblem['deletion']>,
): { keys: Place; undelete: Place } {
  const before = { cluster, at: `${revision}@${timeline}` };
  const where: Selection = what === 'namespace' ? { namespace: name } : { prefix: name };
  // Undo the whole accident (a group of related deletions), if there is one. A single namespace is selected by name instead of by id.
  const deletion = accident ?? (what === 'namespace' ? undefined : id);
  const undone: Selection = deletion === undefined ? where : { deletion };
  // A CRD is named `widgets.example.com`, and its objects are in a folder `widgets`. The search finds both.
  const shown = what === 'definition' ? { find: `/${name.split('.')[0]}` } : { select: JSON.stringify(where) };
  return {
    keys: { page: 'keys', ...before, ...shown },
    undelete: { page: 'undelete', ...before, select: JSON.stringify(undone) },
  };
}
