// The only way from a backup task into `deletions/`. No error of the deletion alarm passes this file, unless the task was cancelled.
// The modules are loaded on demand, because their Kubernetes tables would delay the start of the uploader. Loading can fail too.
import type { TaskSummary } from '@etcd-ops/bus';
import { cancelled, describeError, firstFailure } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import type { DeletionReview, ReviewOptions } from './deletions/deletion-review.ts';
import type { RestoredContext, RestoredFull } from './deletions/restored-alarms.ts';

const REASON_LENGTH_MAX = 300;

/** A `DeletionReview` whose failures are logged and reported in the task's summary, instead of failing the backup. */
export class GuardedReview {
  readonly #options: ReviewOptions;
  /** It is absent if it could not be loaded. */
  #review: DeletionReview | undefined;
  /** True if the scan of the current delta has failed. The delta is then not reviewed, because its summary would omit deletions. */
  #isScanIncomplete = false;
  #firstFailure: string | undefined;

  private constructor(options: ReviewOptions) {
    this.#options = options;
  }

  static async start(options: ReviewOptions): Promise<GuardedReview> {
    const guarded = new GuardedReview(options);
    try {
      const { DeletionReview } = await import('./deletions/deletion-review.ts');
      guarded.#review = new DeletionReview(options);
    } catch (error) {
      guarded.#noteFailure(error);
    }
    return guarded;
  }

  restart(): void {
    this.#isScanIncomplete = false;
    this.#scan((review) => review.restart());
  }

  addRows(...rows: Parameters<DeletionReview['addRows']>): void {
    this.#scan((review) => review.addRows(...rows));
  }

  async review(...delta: Parameters<DeletionReview['review']>): Promise<void> {
    try {
      if (!this.#isScanIncomplete) await this.#review?.review(...delta);
    } catch (error) {
      this.#noteFailure(error);
    }
    this.restart();
  }

  /** Returns the fields of the task's summary that come from the review. */
  async summarize(attempt: { isRepeated: boolean }): Promise<Pick<TaskSummary<'delta'>, 'alarms' | 'reviewFailure'>> {
    const alarms = (await this.#review?.alarms(attempt).catch((error: unknown) => this.#noteFailure(error))) ?? [];
    const reviewFailure = this.#firstFailure?.slice(0, REASON_LENGTH_MAX);
    return { ...(alarms.length > 0 && { alarms }), ...(reviewFailure !== undefined && { reviewFailure }) };
  }

  #scan(step: (review: DeletionReview) => void): void {
    if (this.#review === undefined || this.#isScanIncomplete) return;
    try {
      step(this.#review);
    } catch (error) {
      this.#isScanIncomplete = true;
      this.#noteFailure(error);
    }
  }

  #noteFailure(error: unknown): undefined {
    const { spec, context, signal } = this.#options;
    const reason = describeUnlessCancelled(error, signal);
    context.logger.warn('deletions-unseen', { cluster: spec.name, reason });
    this.#firstFailure ??= reason;
  }
}

/** Runs `endRestoredAlarms`. After a failure, the alarms stay open, and the next full snapshot tries again. */
export async function tryEndRestoredAlarms(
  full: RestoredFull,
  context: RestoredContext & { logger: Logger },
): Promise<void> {
  try {
    const { endRestoredAlarms } = await import('./deletions/restored-alarms.ts');
    await endRestoredAlarms(full, context);
  } catch (error) {
    const reason = describeUnlessCancelled(error, context.signal);
    context.logger.warn('alarms-unchecked', { cluster: full.cluster, reason });
  }
}

/** Describes a failure, or throws CANCELLED if the task was cancelled. The task's next attempt then repeats the work. */
function describeUnlessCancelled(thrown: unknown, signal: AbortSignal): string {
  if (signal.aborted) throw cancelled(signal.reason);
  return describeError(firstFailure(thrown));
}
