import type { DeletedList, ValueComparison } from '@etcd-ops/bus';
import { isEtcdOpsError, type Moment } from '@etcd-ops/core';
import { needsComparison } from '@etcd-ops/texts';
import { PLAN_MEMORY } from '@etcd-ops/undo/undelete';
import { compareValues } from '../undelete/compare-values.ts';
import type { SearchContext } from '../undelete/search-deletions.ts';
import type { UndeleteBackups } from '../undelete/undelete-backups.ts';
import { planUndelete } from '../undelete/undelete.ts';
import type { DeletedRequest } from './list-deleted.ts';

const COMPARED_MAX = 10;

interface CompareContext extends Pick<SearchContext, 'encryption' | 'signal'> {
  /** Gives access to the backups. The states that it opens are closed with `opened`. */
  backups: (opened: AsyncDisposableStack) => UndeleteBackups;
}

/**
 * Adds a `comparison` to the newest deletions and accidents whose keys may exist again. It plans their undelete against the newest backup,
 * which opens two states. A failure makes the outcome unknown, because the list is useful without it.
 * @throws EtcdOpsError CANCELLED.
 */
export async function compareDeletions(
  list: DeletedList,
  { compare = COMPARED_MAX, registryPrefix }: DeletedRequest,
  { backups: reach, ...context }: CompareContext,
): Promise<DeletedList> {
  await using opened = new AsyncDisposableStack();
  let newest: Promise<Moment> | undefined;
  const compareOne = async (deletion: string, timeline: number): Promise<ValueComparison> => {
    await using own = new AsyncDisposableStack();
    using memory = PLAN_MEMORY.begin();
    try {
      newest ??= reach(opened).open({ revision: list.revision, timeline: list.timeline });
      const target = { kind: 'backup' as const, moment: await newest };
      const request = { deletion, timeline, ...(registryPrefix && { registryPrefix }) };
      const plan = await planUndelete(request, { ...context, backups: reach(own), target, memory, allowsEmpty: true });
      return compareValues(plan.result);
    } catch (error) {
      if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
      return { outcome: 'unknown', missing: 0, different: 0, error: error.code };
    }
  };
  const candidates = list.deletions.filter(({ isRestorable, isRoutine }) => isRestorable && isRoutine !== true);
  const timelineById = new Map(
    candidates.flatMap((one) =>
      [one.accident ?? [], one]
        .flat()
        .filter(needsComparison)
        .map(({ id }) => [id, one.timeline ?? list.timeline] as const),
    ),
  );
  const comparisons = new Map<string, ValueComparison>();
  for (const [id, timeline] of [...timelineById].slice(0, compare)) comparisons.set(id, await compareOne(id, timeline));
  const compared = <One extends { id: string }>(one: One): One =>
    comparisons.has(one.id) ? { ...one, comparison: comparisons.get(one.id) } : one;
  return {
    ...list,
    deletions: list.deletions.map((one) => ({
      ...compared(one),
      ...(one.accident && { accident: compared(one.accident) }),
    })),
  };
}
