import { ONLY_VOLUMES } from '@etcd-ops/bus';
import { planOutdated } from './confirm-plan.ts';
import type {
  ApprovedRequest,
  LoadedPlan,
  RemoteUndoContext,
  UndoContext,
  UndoPlan,
  UndoRequest,
  UndoResult,
  UndoSteps,
} from './undo-plan.ts';
import { hasVolumeWork, keepVolumes, returnVolumes } from './volumes/keep-volumes.ts';
import { assertOwnCluster } from './write-to-etcd.ts';

/** An approved plan. It has a `write` method only if it was made in this process and is still in memory. */
type Approved<Request, Result> = ApprovedRequest<Request> | LoadedPlan<Request, Result>;

/**
 * Runs the sequence that undelete and rollback share: plan, protect volumes, write, and restore the volumes' reclaim policies. To "keep" a
 * volume is to set its policy to Retain, so that Kubernetes does not erase its disk. Each step runs in this process, or in a restorer
 * service over NATS if the context has `restorers`.
 */
export class UndoSequence<Request extends UndoRequest, Result extends UndoResult, Local extends UndoContext<Result>> {
  readonly #steps: UndoSteps<Request, Result, Local>;

  constructor(steps: UndoSteps<Request, Result, Local>) {
    this.#steps = steps;
  }

  /** Compares the backups with the cluster. It writes nothing. */
  async plan(request: Request, context: Local | RemoteUndoContext<Result>): Promise<UndoPlan<Request, Result>> {
    this.#steps.check(request);
    return await (isRemote(context) ? this.#steps.askRestorers(request, context) : this.#planHere(request, context));
  }

  /** Sets the reclaim policy of the volumes at risk to Retain, and restores no keys. This is safe even if the plan is out of date. */
  async keepVolumesOnly(
    approved: Approved<Request, Result>,
    context: Local | RemoteUndoContext<Result>,
  ): Promise<UndoPlan<Request, Result>> {
    const { request } = approved;
    if (isRemote(context)) return await this.#steps.askRestorers(request, context, ONLY_VOLUMES);
    const plan = 'write' in approved ? approved : await this.#planHere(request, context);
    assertOwnCluster({ request, result: plan.result });
    const access = this.#steps.volumes(context);
    return await audited({ ...plan, request }, context, () => keepVolumes(plan.result, request, { access }));
  }

  /**
   * Applies a plan. The caller may have added confirmations to the request since it was planned. If this process does not have the plan in
   * memory, the plan is made again, and is applied only if it equals the approved plan.
   */
  async apply(
    approved: Approved<Request, Result>,
    context: Local | RemoteUndoContext<Result>,
  ): Promise<UndoPlan<Request, Result>> {
    const { request, confirmation } = approved;
    this.#steps.check(request);
    // Requests over NATS and HTTP send this special confirmation to ask only for the protection of volumes.
    if (confirmation === ONLY_VOLUMES) return await this.keepVolumesOnly(approved, context);
    // An `atOnce` plan did not wait for the backups to catch up. It serves only to protect volumes, and its keys must not be written.
    if (request.atOnce === true) throw planOutdated();
    if (isRemote(context)) return await this.#steps.askRestorers(request, context, confirmation);
    const current = 'write' in approved ? approved : await this.#planHere(request, context);
    this.#assertMayBegin(request, current.result);
    // `asApproved` fails if a newly made plan differs from the one that the user approved.
    const plan = { ...(current === approved ? current : await current.asApproved(confirmation)), request };
    return await audited(plan, context, () => this.#write(plan, context));
  }

  #planHere(request: Request, context: Local): Promise<LoadedPlan<Request, Result>> {
    return this.#steps.plan(request, { ...context, skipsWait: request.atOnce });
  }

  /**
   * Checks that writing may begin. Protecting volumes is urgent, so it is allowed even if the keys cannot be written yet because of a
   * terminating namespace.
   */
  #assertMayBegin(request: Request, result: Result): void {
    if (result.terminating !== undefined && hasVolumeWork(result)) assertOwnCluster({ request, result });
    else this.#steps.assertAllowed({ request, result });
  }

  async #write(plan: LoadedPlan<Request, Result>, context: Local): Promise<Result> {
    const disks = { access: this.#steps.volumes(context), signal: context.signal };
    const { volumes, pendingDeletions } = await keepVolumes(plan.result, plan.request, disks);
    // `#assertMayBegin` may have allowed only the protection of volumes, so check again before the keys are written.
    this.#steps.assertAllowed(plan);
    const written = await plan.write();
    // `returnVolumes` restores the original reclaim policies.
    return await returnVolumes(
      { ...written, ...(volumes && { volumes }), ...(pendingDeletions && { pendingDeletions }) },
      disks,
    );
  }
}

/** Runs `write`, through the context's audit hook if there is one, and returns the plan with the outcome as its result. */
async function audited<Request, Result>(
  { request, confirmation, moment, result }: UndoPlan<Request, Result>,
  { audit }: UndoContext<Result>,
  write: () => Promise<Result>,
): Promise<UndoPlan<Request, Result>> {
  return { request, confirmation, moment, result: await (audit?.(result, write) ?? write()) };
}

export function isRemote<Result>(context: UndoContext<Result>): context is RemoteUndoContext<Result> {
  return 'restorers' in context;
}
