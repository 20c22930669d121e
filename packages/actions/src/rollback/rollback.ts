import { describeMoment } from '../reads/restorers.ts';
import {
  applyUndo,
  planUndo,
  type ApprovedRequest,
  type HeldPlan,
  type RemoteUndoContext,
  type UndoPlan,
  type UndoSteps,
} from '../undelete/undo-sequence.ts';
import { rollbackOverNats } from './ask-restorers.ts';
import { planChanges, withoutBusyChanges, type PlannedChanges } from './plan-changes.ts';
import { checkRollbackRequest, type LocalRollbackContext, type RollbackRequest } from './rollback-request.ts';
import type { RollbackResult } from './rollback-result.ts';
import { assertAllowed, writeChanges } from './write-changes.ts';

export type RollbackContext = LocalRollbackContext | RemoteUndoContext<RollbackResult>;
export type RollbackPlan = UndoPlan<RollbackRequest, RollbackResult>;

const STEPS: UndoSteps<RollbackRequest, RollbackResult, LocalRollbackContext> = {
  check: checkRollbackRequest,
  planner: (request, context) => async () => hold(await planChanges(request, context), context),
  askRestorers: rollbackOverNats,
  assertAllowed,
};

/**
 * Compares the selected keys of a moment with the cluster. It writes nothing.
 * @throws SelectionError; EtcdOpsError of the backups and of the cluster.
 */
export async function planRollback(request: RollbackRequest, context: RollbackContext): Promise<RollbackPlan> {
  return await planUndo(STEPS, request, context);
}

/**
 * Pins the present, writes a plan, and reads the keys back. `rollbackFailure` tells whether the result is all that was asked for.
 * @throws EtcdOpsError ROLLBACK_INCOMPLETE, USAGE or ETCD_WRONG_CLUSTER before anything is written; errors of etcd with some keys written.
 */
export async function applyRollback(
  plan: RollbackPlan | ApprovedRequest<RollbackRequest>,
  context: RollbackContext,
): Promise<RollbackPlan> {
  return await applyUndo(STEPS, plan, context);
}

function hold(plan: PlannedChanges, context: LocalRollbackContext): HeldPlan<RollbackRequest, RollbackResult> {
  const { request, result, confirmation, saved } = plan;
  return {
    request,
    result,
    confirmation,
    moment: describeMoment(saved.moment.facts),
    asApproved: async (approved) => hold(await withoutBusyChanges(plan, approved, context), context),
    write: () => writeChanges(plan, context),
  };
}
