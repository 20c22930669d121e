import { ONLY_VOLUMES, type MomentDescription } from '@etcd-ops/bus';
import { systemClock } from '@etcd-ops/core';
import type { Restorers } from '../reads/restorers.ts';
import { planOutdated } from './confirm-plan.ts';
import type { Awaiting } from './missing-keys.ts';
import { requestFields, type UndeleteRequest } from './undelete-request.ts';
import type { OnUndeleteProgress, UndeleteResult } from './undelete-result.ts';
import { hasVolumeWork, keepVolumes, returnVolumes, type VolumeReport } from './volumes/keep-volumes.ts';
import type { VolumeAccess } from './volumes/volume-access.ts';
import { askMeanwhile, volumesFirst, type OnUrgentVolumes } from './volumes/volumes-first.ts';
import { assertOwnCluster } from './write-to-etcd.ts';

/** A namespace that is being deleted is checked this often. */
const NAMESPACE_PERIOD_MS = 2_000;
/** Other namespaces wait until its deletion is this old. Pods have 30 seconds to stop by default, so most namespaces are gone by then. */
const STUCK_AFTER_MS = 60_000;
/** A longer wait than this default replaces that minute, because its user expects slow finalizers. */
const USUAL_WAIT_MS = 300_000;

/** A request whose plan a user has approved, possibly in another process. */
export interface ApprovedRequest<Request> {
  request: Request;
  /** Identifies the plan that was shown. */
  confirmation: string;
}

/** The plan of an undelete or a rollback. After `apply`, its result also says what was written and read back. */
export interface UndoPlan<Request, Result> extends ApprovedRequest<Request> {
  result: Result;
  moment: MomentDescription;
  /** The restorers that made the plan have kubeconfigs of these names. */
  kubeTargets?: string[] | undefined;
}

/** A plan that this process has made, and whose values it still holds. */
export interface HeldPlan<Request, Result> extends UndoPlan<Request, Result> {
  /**
   * Returns the plan without keys that changed while the user was reading it, such as leader leases.
   * @throws EtcdOpsError when it differs from the approved plan in any other way.
   */
  asApproved: (confirmation: string) => Promise<HeldPlan<Request, Result>>;
  write: () => Promise<Result>;
}

export interface UndoContext<Result> {
  signal?: AbortSignal | undefined;
  onProgress?: OnUndeleteProgress | undefined;
  /** How long a plan waits for namespaces that are still being deleted. By default it does not wait. */
  namespaceWaitMs?: number | undefined;
  /** Is awaited with each plan, before its volumes are kept and before a namespace is waited for. It may throw to end the work. */
  onPlanned?: ((planned: Result) => Promise<void>) | undefined;
  /** Without it, volumes are kept only when the plan is written. */
  onUrgentVolumes?: OnUrgentVolumes<Result> | undefined;
  /** The sequence sets this for its steps; see `SearchContext`. */
  beforeWait?: (() => Promise<unknown>) | 'never' | undefined;
  /** Wraps the writing in this process, after all checks have passed, so that a service can record it. */
  audit?: ((planned: Result, write: () => Promise<Result>) => Promise<Result>) | undefined;
}

export type RemoteUndoContext<Result> = UndoContext<Result> & { restorers: Restorers };

/** The steps in which undelete and rollback differ. */
export interface UndoSteps<Request, Result, Local> {
  /** Refuses a request that contradicts itself. */
  check: (request: Request) => void;
  /** Returns a function that compares the backups with the cluster in this process. It is called again while a namespace is awaited. */
  planner: (request: Request, context: Local) => () => Promise<HeldPlan<Request, Result>>;
  /** Plans with what the backups have now, only to find the endangered volumes. */
  planAtOnce: (request: Request, context: Local) => Promise<HeldPlan<Request, Result>>;
  volumes: (context: Local) => VolumeAccess;
  /** Has a restorer plan the request, and with a confirmation write it. */
  askRestorers: (
    request: Request,
    context: RemoteUndoContext<Result>,
    confirmation?: string,
  ) => Promise<UndoPlan<Request, Result>>;
  /** Refuses to write a plan that needs a permission which the request does not give. */
  assertAllowed: (plan: { request: Request; result: Result }) => void;
}

type Waiting = Awaiting & Pick<UndeleteResult, 'otherCluster'> & VolumeReport;
type Permissions = Pick<UndeleteRequest, 'cancelDeletion' | 'orphans' | 'allowOtherCluster' | 'atOnce'>;

/**
 * Plans again until no selected namespace is being deleted, because Kubernetes would delete what is written into it. A namespace that is
 * stuck does not hold up the others.
 */
export async function planUndo<Request extends Permissions, Result extends Waiting, Local extends UndoContext<Result>>(
  steps: UndoSteps<Request, Result, Local>,
  request: Request,
  context: Local | RemoteUndoContext<Result>,
): Promise<UndoPlan<Request, Result>> {
  steps.check(request);
  const { namespaceWaitMs = 0, signal, onProgress } = context;
  const early = { ...request, atOnce: true };
  const planNow = volumesFirst<UndoPlan<Request, Result>>(
    {
      planner: (beforeWait) =>
        isRemote(context)
          ? () =>
              askMeanwhile((told) => steps.askRestorers(request, { ...context, onProgress: told }), beforeWait, context)
          : plannerOf(steps, request, { ...context, beforeWait }),
      planAtOnce: () => (isRemote(context) ? steps.askRestorers(early, context) : plannerOf(steps, early, context)()),
      keep: async (plan, permissions) =>
        (
          await applyUndo(
            steps,
            {
              ...plan,
              request: requestFields({ ...request, atOnce: plan.request.atOnce, ...permissions }) as Request,
              confirmation: ONLY_VOLUMES,
            },
            context,
          )
        ).result,
    },
    context,
  );
  const endsMs = Date.now() + namespaceWaitMs;
  let plan: UndoPlan<Request, Result> = await planNow();
  const stuckAfterMs = namespaceWaitMs > USUAL_WAIT_MS ? namespaceWaitMs : STUCK_AFTER_MS;
  const named = new Set<string>();
  for (let round = 0; plan.result.terminating !== undefined && Date.now() < endsMs; round++) {
    const { terminating: namespaces, skipsTerminating, heldNamespaces = [], registryPrefixes } = plan.result;
    const isStuck = ({ since }: { since?: string }): boolean => Date.now() - Date.parse(since ?? '') >= stuckAfterMs;
    if (skipsTerminating === true && heldNamespaces.length > 0 && heldNamespaces.every(isStuck)) break;
    if (round === 0) onProgress?.({ phase: 'await-namespaces', namespaces });
    // Holders come and go while a namespace is emptied, so only a new finalizer or the first message is worth a line.
    const known = named.size;
    for (const { holders, message } of heldNamespaces) {
      for (const cause of holders.flatMap(({ finalizers }) => finalizers)) named.add(cause);
      if (message !== undefined) named.add('');
    }
    if (named.size > known) {
      onProgress?.({ phase: 'held-namespaces', heldNamespaces, ...(registryPrefixes && { registryPrefixes }) });
    }
    await systemClock.sleep(NAMESPACE_PERIOD_MS, signal);
    plan = await planNow();
  }
  return plan;
}

/**
 * Writes a plan, whose request may have been given further permissions. A plan that this process does not hold is made again, and is written
 * only if it equals the approved one.
 */
export async function applyUndo<Request extends Permissions, Result extends Waiting, Local extends UndoContext<Result>>(
  steps: UndoSteps<Request, Result, Local>,
  approved: ApprovedRequest<Request> | HeldPlan<Request, Result>,
  context: Local | RemoteUndoContext<Result>,
): Promise<UndoPlan<Request, Result>> {
  const { request, confirmation } = approved;
  steps.check(request);
  if (request.atOnce === true && confirmation !== ONLY_VOLUMES) throw planOutdated();
  if (isRemote(context)) return await steps.askRestorers(request, context, confirmation);
  const current = 'write' in approved ? approved : await plannerOf(steps, request, context)();
  const volumes = { access: steps.volumes(context), signal: context.signal };
  const audited = async (planned: Result, write: () => Promise<Result>): Promise<UndoPlan<Request, Result>> => {
    const result = await (context.audit?.(planned, write) ?? write());
    return { request, confirmation: current.confirmation, moment: current.moment, result };
  };
  // Volumes cannot wait for a namespace, so they are kept also if the rest is refused because of it.
  const isUrgent = current.result.terminating !== undefined && hasVolumeWork(current.result);
  const assertAllowed = (): void => steps.assertAllowed({ request, result: current.result });
  if (confirmation === ONLY_VOLUMES || isUrgent) assertOwnCluster({ request, result: current.result });
  else assertAllowed();
  if (confirmation === ONLY_VOLUMES) {
    return await audited(current.result, () => keepVolumes(current.result, request, volumes));
  }
  const plan = current === approved ? current : await current.asApproved(confirmation);
  return await audited(plan.result, async () => {
    const { volumes: kept, pendingDeletions } = await keepVolumes(plan.result, request, volumes);
    assertAllowed();
    const written = {
      ...(await plan.write()),
      ...(kept && { volumes: kept }),
      ...(pendingDeletions && { pendingDeletions }),
    };
    return await returnVolumes(written, volumes);
  });
}

function plannerOf<Request extends Permissions, Result, Local>(
  steps: UndoSteps<Request, Result, Local>,
  request: Request,
  context: Local,
): () => Promise<HeldPlan<Request, Result>> {
  if (request.atOnce !== true) return steps.planner(request, context);
  return () => steps.planAtOnce(request, { ...context, beforeWait: 'never' });
}

function isRemote<Result>(context: UndoContext<Result>): context is RemoteUndoContext<Result> {
  return 'restorers' in context;
}
