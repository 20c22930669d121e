import { summarizeVolumes } from '@etcd-ops/actions/browse';
import { LISTED_KEYS_MAX } from '@etcd-ops/actions/browse/schemas';
import type { RollbackPlan } from '@etcd-ops/actions/rollback';
import { keyNamer, summarizeNeeds } from '@etcd-ops/actions/undelete';
import type { RollbackSummary } from '@etcd-ops/http-api';

/** The maximum number of changes that a summary lists for each kind of action. */
export const CHANGES_MAX = 100;
const EXAMPLES_MAX = 12;

/**
 * Condenses a planned rollback into counts and examples for the web console. `confirm` groups the deletions that need a separate
 * confirmation, such as those of PersistentVolumeClaims. `leftOut` lists the keys that the rollback skips, grouped by reason.
 */
export function summarizeRollback(
  { request, result }: RollbackPlan,
  listsAll = false,
): Omit<RollbackSummary, 'command' | 'plan'> {
  const { changes, confirm = [], notFound, otherCluster } = result;
  const shortName = keyNamer(result);
  const hasOneNamespace = request.namespace?.length === 1;
  const fullName = ({ key, namespace }: { key: string; namespace?: string | undefined }): string =>
    namespace === undefined || hasOneNamespace ? shortName(key) : `${shortName(key)} -n ${namespace}`;
  const sample = (entries: readonly { key: string }[]) => ({
    keys: entries.length,
    examples: entries.slice(0, listsAll ? LISTED_KEYS_MAX : EXAMPLES_MAX).map(fullName),
  });
  const { create = [], revert = [], delete: deleted = [] } = Object.groupBy(changes, ({ action }) => action);
  return {
    counts: { create: create.length, revert: revert.length, delete: deleted.length },
    revision: result.revision,
    equal: result.present,
    changes: [deleted, revert, create]
      .flatMap((ofAction) => ofAction.slice(0, listsAll ? LISTED_KEYS_MAX : CHANGES_MAX))
      .map((one) => ({
        key: one.key,
        name: fullName(one),
        action: one.action,
        ...(one.diff && { diff: one.diff }),
        ...(one.diffRevisions && { diffRevisions: one.diffRevisions }),
      })),
    leased: changes.filter(({ leased }) => leased === true).length,
    confirm: confirm.map((kind) => ({ kind, ...sample(changes.filter(({ guard }) => guard === kind)) })),
    leftOut: [...Map.groupBy(result.leftOut, ({ reason }) => reason)].map(([reason, entries]) => ({
      reason,
      ...sample(entries),
    })),
    ...summarizeNeeds(result),
    ...summarizeVolumes(result, shortName),
    ...(notFound && { notFound }),
    ...(otherCluster && { otherCluster }),
    continues: result.continues !== undefined,
    unpinnable: result.unpinnable === true,
  };
}
