import { workingFor } from '@etcd-ops/core';
import { describeMoment } from '../reads/restorers.ts';
import { endAlarmsAfter } from '../undelete/end-alarms.ts';
import type { TargetCluster } from '../undelete/target-cluster.ts';
import { requestFields } from '../undelete/undelete-request.ts';
import type { ApprovedRequest, LoadedPlan, RemoteUndoContext, UndoPlan } from '../undelete/undo-plan.ts';
import { UndoPreparation, type UndoDialog } from '../undelete/undo-preparation.ts';
import { UndoSequence } from '../undelete/undo-sequence.ts';
import { volumesInEtcd, volumesThroughApi } from '../undelete/volumes/volume-access.ts';
import { rollbackApiOptions } from './api-server/api-options.ts';
import { ServedTarget } from './api-server/served-target.ts';
import { rollbackOverNats } from './ask-restorers.ts';
import { endOfBackups } from './await-backups.ts';
import { planChanges, withoutBusyChanges, type PlannedChanges } from './plan-changes.ts';
import {
  checkRollbackRequest,
  selectionFieldsOf,
  type ApiRollbackContext,
  type LocalRollbackContext,
  type RollbackRequest,
} from './rollback-request.ts';
import { rollbackFailure, type RollbackResult } from './rollback-result.ts';
import { assertAllowed, writeChanges } from './write-changes.ts';

type InProcessContext = (LocalRollbackContext & { cluster: TargetCluster }) | ApiRollbackContext;
/** A rollback runs in this process, against etcd or an API server, or else remotely in a restorer service that is reached over NATS. */
export type RollbackContext = InProcessContext | RemoteUndoContext<RollbackResult>;
export type RollbackPlan = UndoPlan<RollbackRequest, RollbackResult>;

/** The steps that a rollback shares with an undelete: check the request, plan, confirm and write. These are the rollback's own parts. */
const SEQUENCE = /* @__PURE__ */ new UndoSequence<RollbackRequest, RollbackResult, InProcessContext>({
  check: checkRollbackRequest,
  plan: (request, context) => (context.skipsWait === true ? planWithoutWaiting : planInProcess)(request, context),
  volumes: (context) =>
    'api' in context ? volumesThroughApi(context.api) : volumesInEtcd(context.cluster.store, context),
  askRestorers: rollbackOverNats,
  assertAllowed,
});

/**
 * Plans a rollback by comparing the selected keys at the target point in time with the cluster. It writes nothing.
 * @throws SelectionError; EtcdOpsError of the backups and of the cluster.
 */
export async function planRollback(request: RollbackRequest, context: RollbackContext): Promise<RollbackPlan> {
  return await workingFor('repair', () => SEQUENCE.plan(request, context));
}

/** Plans a rollback interactively. With the user's consent, it protects volumes at risk of deletion, and waits for pending deletions. */
export async function prepareRollback(
  request: RollbackRequest,
  context: RollbackContext,
  dialog: UndoDialog<RollbackResult>,
): Promise<RollbackPlan> {
  return await new UndoPreparation(SEQUENCE, context, dialog).run(request);
}

/**
 * Applies a rollback. It pins the backup of the current state, writes the planned changes, and reads the keys back to verify them. Use
 * `rollbackFailure` to check whether everything was rolled back.
 * @throws EtcdOpsError ROLLBACK_INCOMPLETE, USAGE or ETCD_WRONG_CLUSTER before anything is written; errors of etcd after some keys were
 * written.
 */
export async function applyRollback(
  plan: RollbackPlan | ApprovedRequest<RollbackRequest>,
  context: RollbackContext,
): Promise<RollbackPlan> {
  const applied = await workingFor('repair', () => SEQUENCE.apply(plan, context));
  const { result } = applied;
  // After a complete rollback in this process, clear the deletion alarms that it has undone.
  if ('cluster' in context && result.written !== undefined && rollbackFailure(result) === undefined) {
    await endAlarmsAfter({ written: result.changes, leftOut: result.leftOut }, context.backups, context.cluster);
  }
  return applied;
}

/**
 * Plans against the newest backup if the requested point in time is not backed up yet. The newest backup is only seconds older than that
 * point, so both are assumed to have the same PersistentVolumeClaims.
 */
async function planWithoutWaiting(
  request: RollbackRequest,
  context: InProcessContext,
): Promise<LoadedPlan<RollbackRequest, RollbackResult>> {
  const { revision, timeline } = endOfBackups((await context.backups.repository(true))!);
  const options = requestFields(request, ['registryPrefix', 'cancelDeletion', 'orphans', 'allowOtherCluster']);
  return await planInProcess({ ...selectionFieldsOf(request), ...options, revision, timeline }, context);
}

async function planInProcess(
  request: RollbackRequest,
  context: InProcessContext,
): Promise<LoadedPlan<RollbackRequest, RollbackResult>> {
  // An option that does not work through an API server is rejected before anything is read.
  if ('api' in context) rollbackApiOptions(request);
  const cluster = 'api' in context ? await ServedTarget.open(request, context) : context.cluster;
  const local = { ...context, cluster, memory: context.memory?.part() };
  const toLoadedPlan = (plan: PlannedChanges): LoadedPlan<RollbackRequest, RollbackResult> => ({
    request,
    result: plan.result,
    confirmation: plan.confirmation,
    moment: describeMoment(plan.saved.moment.facts),
    asApproved: async (approved) => toLoadedPlan(await withoutBusyChanges(plan, approved, local)),
    // The new plan replaces this one.
    refresh: () => planInProcess(request, context).finally(() => local.memory?.[Symbol.dispose]()),
    write: () => writeChanges(plan, local),
  });
  return toLoadedPlan(await planChanges(request, local));
}
