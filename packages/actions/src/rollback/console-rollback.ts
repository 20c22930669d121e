import type {
  RollbackOrder,
  RollbackPlanRequest,
  RollbackSummary,
  UndeleteDone,
  UndeleteLine,
} from '@etcd-ops/http-api';
import type { MomentPlace } from '../browse/reads.ts';
import { planOutdated } from '../undelete/confirm-plan.ts';
import { reportProgress, requestOfPage } from '../undelete/console-undelete.ts';
import type { PlanSeal } from '../undelete/plan-seal.ts';
import { namerOf, summarizeOutcome } from '../browse/undelete/summarize-plan.ts';
import type { OnUndeleteProgress } from '../undelete/undelete-result.ts';
import { applyRollback } from './write-changes.ts';
import { confirmedRollback, planRollback } from './plan-changes.ts';
import { rollbackCommand, undoRequestOf } from './rollback-command.ts';
import type { RollbackContext, RollbackRequest } from './rollback-request.ts';
import type { RollbackResult } from './rollback-result.ts';
import { unequalOf } from './rollback-shortfall.ts';

const CHANGES_MAX = 100;
const EXAMPLES_MAX = 12;

/** How a console has rollbacks made: in its own process, or by the restorers of a fleet. */
export interface RollbackDoor {
  /** Plans a request, and with the confirmation of a plan writes it. */
  run(
    request: RollbackRequest,
    write?: { confirmation: string; onProgress: OnUndeleteProgress },
  ): Promise<{ result: RollbackResult; confirmation: string }>;
  seal: PlanSeal;
  /** With which a command reaches the backups and the cluster. */
  flags: readonly string[];
}

/** The `run` of a door that reaches the backups and the cluster itself. */
export async function runRollback(
  request: RollbackRequest,
  write: Parameters<RollbackDoor['run']>[1],
  context: RollbackContext,
): ReturnType<RollbackDoor['run']> {
  const plan = await planRollback(request, context);
  if (write === undefined) return plan;
  const confirmed = await confirmedRollback(plan, write.confirmation, context);
  const onProgress: RollbackContext['onProgress'] = (progress) => {
    if (progress.phase === 'write') write.onProgress(progress);
  };
  return { result: await applyRollback(confirmed, { ...context, onProgress }), confirmation: plan.confirmation };
}

function rollbackOfPage(
  place: MomentPlace,
  { select, release, keep, lastChange, ...choices }: RollbackPlanRequest,
): RollbackRequest {
  const atMoment = requestOfPage(place, { select, overwrite: false, ...choices });
  const { revision: _revision, timeline: _timeline, ...timeless } = atMoment;
  return {
    ...(lastChange === true ? { ...timeless, lastChange } : atMoment),
    ...(release && { release }),
    ...(keep?.length && { keep }),
  };
}

/** Sums up a plan for the pages. `withDiffs`: the user may read values. */
export async function planRollbackForPage(
  door: RollbackDoor,
  { place, body, withDiffs }: { place: MomentPlace; body: RollbackPlanRequest; withDiffs: boolean },
): Promise<RollbackSummary> {
  const request = rollbackOfPage(place, body);
  const { result, confirmation } = await door.run({ ...request, diffs: withDiffs ? CHANGES_MAX : 0 });
  const { changes, confirm = [], terminating, notFound, registryPrefixes } = result;
  const shortNameOf = await namerOf(result);
  const hasOneNamespace = 'namespace' in body.select;
  const nameOf = ({ key, namespace }: { key: string; namespace?: string | undefined }): string =>
    namespace === undefined || hasOneNamespace ? shortNameOf(key) : `${shortNameOf(key)} -n ${namespace}`;
  const sample = (entries: readonly { key: string }[]) => ({
    keys: entries.length,
    examples: entries.slice(0, EXAMPLES_MAX).map(nameOf),
  });
  const { create = [], revert = [], delete: deleted = [] } = Object.groupBy(changes, ({ action }) => action);
  return {
    counts: { create: create.length, revert: revert.length, delete: deleted.length },
    revision: result.revision,
    equal: result.present,
    changes: [deleted, revert, create]
      .flatMap((ofAction) => ofAction.slice(0, CHANGES_MAX))
      .map((one) => ({ name: nameOf(one), action: one.action, ...(one.diff && { diff: one.diff }) })),
    leased: changes.filter(({ leased }) => leased === true).length,
    confirm: confirm.map((kind) => ({ kind, ...sample(changes.filter(({ guard }) => guard === kind)) })),
    leftOut: [...Map.groupBy(result.leftOut, ({ reason }) => reason)].map(([reason, entries]) => ({
      reason,
      ...sample(entries),
    })),
    ...(terminating && { terminating }),
    ...(notFound && { notFound }),
    continues: result.continues !== undefined,
    unpinnable: result.unpinnable === true,
    command: rollbackCommand({ ...request, ...(registryPrefixes && { registryPrefix: registryPrefixes }) }, door.flags),
    plan: door.seal.close(confirmation),
  };
}

/**
 * Writes a rollback, if the cluster still gives the plan that was confirmed.
 * @throws EtcdOpsError UNDELETE_INCOMPLETE for a confirmation of another process; as `confirmedRollback` and `applyRollback`.
 */
export async function rollBackForPage(
  door: RollbackDoor,
  { place, body, onProgress }: { place: MomentPlace; body: RollbackOrder; onProgress: (line: UndeleteLine) => void },
): Promise<UndeleteDone> {
  const { plan, allowDelete, ...planned } = body;
  const confirmation = door.seal.open(plan);
  if (confirmation === undefined) throw planOutdated();
  const request = { ...rollbackOfPage(place, planned), ...(allowDelete && { allowDelete }) };
  // Begins the answer, and with it the audit: the pin may have to wait for the next delta.
  onProgress({ state: 'opening' });
  const { result } = await door.run(request, {
    confirmation,
    onProgress: (progress) => reportProgress(progress, onProgress),
  });
  const undo = undoRequestOf(request, result);
  return {
    ...summarizeOutcome({ ...result, returns: [] }),
    missing: unequalOf(result).length,
    remaining: result.remaining?.map(({ key }) => key) ?? [],
    ...(undo && { undo: { moment: `${undo.revision}@${undo.timeline}`, command: rollbackCommand(undo, door.flags) } }),
  };
}
