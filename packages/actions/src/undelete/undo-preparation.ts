import { isEtcdOpsError, monotonicMs, systemClock } from '@etcd-ops/core';
import { requestFields } from './undelete-request.ts';
import type { OnUndeleteProgress, UndeleteProgress } from './undelete-result.ts';
import type { LoadedPlan, RemoteUndoContext, UndoContext, UndoPlan, UndoRequest, UndoResult } from './undo-plan.ts';
import { isRemote, type UndoSequence } from './undo-sequence.ts';

/** The interval at which terminating PersistentVolumeClaims and namespaces are checked. */
const POLL_MS = 2_000;
/**
 * A namespace that has been terminating for this long counts as stuck, and no longer delays writes to other namespaces. Pods have 30
 * seconds to stop by default, so most namespaces are gone by then.
 */
const STUCK_AFTER_MS = 60_000;
/**
 * The default time to wait for pending deletions. If the user sets a longer wait, that value also replaces `STUCK_AFTER_MS`, because the
 * user then expects slow finalizers.
 */
const USUAL_WAIT_MS = 300_000;

/** The callbacks for asking and informing the user while an undelete or a rollback is prepared. Each may throw to cancel. */
export interface UndoDialog<Result> {
  /** How long to wait for PersistentVolumeClaims and namespaces that are still being deleted. */
  waitMs: number;
  /** Receives each plan before any action is taken on it. */
  review: (planned: Result) => Promise<void>;
  /** The prompts for protecting volumes. Without them, no volume is protected, and nothing is written before the plan is applied. */
  volumes?: VolumeDialog<Result> | undefined;
}

export interface VolumeDialog<Result> {
  /** Asks whether the volumes at risk may be set to Retain immediately, and returns the options that permit that write. */
  askToKeep: (planned: Result) => Promise<Pick<UndoRequest, 'cancelDeletion' | 'allowOtherCluster'>>;
  onKept: (outcome: Result) => void;
}

/**
 * Prepares an undelete or a rollback, and repeats the planning until the keys can be written. Writes must wait for terminating namespaces,
 * because Kubernetes would delete anything that is written into them. A volume's disk could be erased during that wait, so the reclaim
 * policy of each volume at risk is first set to Retain.
 */
export class UndoPreparation<
  Request extends UndoRequest,
  Result extends UndoResult,
  Local extends UndoContext<Result>,
> {
  readonly #sequence: UndoSequence<Request, Result, Local>;
  readonly #context: Local | RemoteUndoContext<Result>;
  readonly #dialog: UndoDialog<Result>;
  readonly #offeredVolumes = new Set<string>();
  readonly #announced = new Set<string>();

  constructor(
    sequence: UndoSequence<Request, Result, Local>,
    context: Local | RemoteUndoContext<Result>,
    dialog: UndoDialog<Result>,
  ) {
    this.#sequence = sequence;
    this.#context = context;
    this.#dialog = dialog;
  }

  async run(request: Request): Promise<UndoPlan<Request, Result>> {
    const deadlineMs = monotonicMs() + this.#dialog.waitMs;
    for (let plan = await this.#plan(request); ; plan = await this.#planAgain(plan)) {
      // Protecting a volume changes the cluster, so the plan is made again at once.
      if (await this.#keepVolumes(plan)) continue;
      if (monotonicMs() >= deadlineMs) return plan;
      if (!this.#awaitsClaims(plan.result) && !this.#awaitsNamespaces(plan.result)) return plan;
      await systemClock.sleep(POLL_MS, this.#context.signal);
    }
  }

  #plan(request: Request): Promise<UndoPlan<Request, Result>> {
    if (isRemote(this.#context)) return this.#planOnRestorer(request);
    return this.#sequence.plan(request, { ...this.#context, beforeWait: () => this.#keepVolumesEarly(request) });
  }

  /** A plan that was made in this process refreshes itself. A plan from the restorer service is requested again. */
  #planAgain(plan: UndoPlan<Request, Result> | LoadedPlan<Request, Result>): Promise<UndoPlan<Request, Result>> {
    return 'refresh' in plan ? plan.refresh() : this.#plan(plan.request);
  }

  /**
   * Asks the restorer service to make the plan. That service may wait for newer backups, and cannot be paused to protect volumes first. The
   * volumes are therefore protected while the service is waiting.
   */
  async #planOnRestorer(request: Request): Promise<UndoPlan<Request, Result>> {
    let earlyKeeping: Promise<boolean> | undefined;
    const onProgress: OnUndeleteProgress = (progress) => {
      this.#context.onProgress?.(progress);
      // The error is ignored here, because `earlyKeeping` is awaited below.
      if (progress.phase === 'await-backups') (earlyKeeping ??= this.#keepVolumesEarly(request)).catch(() => undefined);
    };
    const planning = this.#sequence.plan(request, { ...this.#context, onProgress });
    // Wait for the plan without throwing its error yet, because it is discarded if volumes were written in the meantime.
    await Promise.allSettled([planning]);
    const isOutdated = (await earlyKeeping) === true;
    return await (isOutdated ? this.#sequence.plan(request, this.#context) : planning);
  }

  /** Finds and protects the volumes at risk, without waiting for the backups to catch up. Returns whether anything was written. */
  async #keepVolumesEarly(request: Request): Promise<boolean> {
    if (this.#dialog.volumes === undefined) return false;
    const early = { ...request, atOnce: true };
    // Errors in the request are ignored here, because the plan that is made after the wait reports them.
    const plan = await this.#sequence.plan(early, this.#context).catch((error: unknown) => {
      if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    });
    return plan !== undefined && (await this.#keepVolumes({ ...plan, request: early }));
  }

  /** Offers to protect each volume at risk, once per volume. Returns whether anything was written. */
  async #keepVolumes(plan: UndoPlan<Request, Result>): Promise<boolean> {
    const { review, volumes: dialog } = this.#dialog;
    await review(plan.result);
    const endangered = plan.result.volumes?.flatMap(({ key, state }) => (state === 'endangered' ? key : [])) ?? [];
    if (dialog === undefined || !addAndFindNew(this.#offeredVolumes, endangered)) return false;
    const request = requestFields({ ...plan.request, ...(await dialog.askToKeep(plan.result)) }) as Request;
    dialog.onKept((await this.#sequence.keepVolumesOnly({ ...plan, request }, this.#context)).result);
    return true;
  }

  /** Returns whether to wait for terminating PersistentVolumeClaims, and reports that wait once. */
  #awaitsClaims({ pendingDeletions = [] }: Result): boolean {
    const awaitedCount = pendingDeletions.filter(({ action }) => action === 'await').length;
    if (awaitedCount > 0) this.#announce({ phase: 'await-claims', keys: awaitedCount });
    return awaitedCount > 0;
  }

  /** Decides whether to wait for terminating namespaces. A namespace that is stuck does not delay the others. */
  #awaitsNamespaces({ terminating, skipsTerminating, heldNamespaces = [], registryPrefixes }: Result): boolean {
    if (terminating === undefined) return false;
    const stuckAfterMs = this.#dialog.waitMs > USUAL_WAIT_MS ? this.#dialog.waitMs : STUCK_AFTER_MS;
    // Without `since`, the difference is NaN, so the namespace does not count as stuck.
    const isStuck = ({ since }: { since?: string }): boolean => Date.now() - Date.parse(since ?? '') >= stuckAfterMs;
    if (skipsTerminating === true && heldNamespaces.length > 0 && heldNamespaces.every(isStuck)) return false;
    this.#announce({ phase: 'await-namespaces', namespaces: terminating });
    // Report progress only when a new finalizer or a namespace's first status message appears. Changes in the list of blocking objects are
    // not reported, because that list keeps changing while a namespace is emptied.
    const causes = heldNamespaces.flatMap(({ holders, message }) => [
      ...holders.flatMap(({ finalizers }) => finalizers),
      ...(message === undefined ? [] : ['message']),
    ]);
    this.#announce({ phase: 'held-namespaces', heldNamespaces, ...(registryPrefixes && { registryPrefixes }) }, causes);
    return true;
  }

  /** Reports progress only if one of the `topics` has not been reported before. */
  #announce(progress: UndeleteProgress, topics: readonly string[] = [progress.phase]): void {
    if (addAndFindNew(this.#announced, topics)) this.#context.onProgress?.(progress);
  }
}

/** Adds items to a set, and returns whether any was new. */
function addAndFindNew(known: Set<string>, items: readonly string[]): boolean {
  const { size } = known;
  for (const item of items) known.add(item);
  return known.size > size;
}
