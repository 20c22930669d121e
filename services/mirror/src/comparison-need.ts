import type { Logger } from '@etcd-ops/service-kit';
import type { MirrorLeases } from './mirror-leases.ts';
import type { RangeGuard } from './range-guard.ts';
import { RequestsChanged } from './state-copier.ts';

/**
 * How long a promotion waits for a pending resync, which makes the target equal to the source. A resync reads the backups, which usually
 * lag some seconds behind the changes that the mirror has applied.
 */
const PROMOTION_WAIT_MS = 2 * 60_000;

/**
 * Tracks whether the mirror must resync, that is, compare its whole range with the source and write the differences. A resync is due after
 * writes by other clients, after leases expired at the target, or when the user requests a repair.
 */
export class ComparisonNeed {
  readonly #guard: RangeGuard;
  readonly #leases: MirrorLeases;
  readonly #logger: Logger;
  /** Whether a resync is due. */
  isDue = false;
  /** When a promotion first began to wait for the resync. */
  #waitBeganMs: number | undefined;

  constructor(guard: RangeGuard, leases: MirrorLeases, logger: Logger) {
    this.#guard = guard;
    this.#leases = leases;
    this.#logger = logger;
  }

  /**
   * Returns whether a promotion has waited long enough for the resync. It is called repeatedly during the wait. The resync needs backups up
   * to the mirror's current revision. If the source is lost, those backups may never arrive, so the wait is limited.
   */
  isOverdue(nowMs: number): boolean {
    this.#waitBeganMs ??= nowMs;
    return nowMs - this.#waitBeganMs >= PROMOTION_WAIT_MS;
  }

  /**
   * Checks whether other clients wrote to the range, or leases expired, while the mirror was not running.
   * @param head The target's revision when the checkpoint was read.
   */
  async begin(head: number, options: { replace: boolean }): Promise<void> {
    try {
      if ((await this.#guard.begin(head, options)) === 'changed') this.isDue = true;
    } catch (error) {
      // Another process runs the same mirror, and has written in the meantime.
      if (!(error instanceof RequestsChanged)) throw error;
      await this.reload();
    }
    this.noteLostLeases();
  }

  /** Makes a resync due if leases have expired at the target, which has deleted their keys. */
  noteLostLeases(): void {
    if (!this.#leases.takeLost()) return;
    this.#logger.warn('mirror-leases-lost');
    this.isDue = true;
  }

  /**
   * Checks whether another client wrote to the mirrored range at the target. MUST be called while no transaction is in flight.
   * @param upTo The target revision up to which to check. Writes are detected by a watch on the target. With `isPatient`, the check waits
   * longer for that watch to reach `upTo`.
   */
  async judge(upTo?: number, { isPatient = false } = {}): Promise<void> {
    const { isDue } = this;
    const found =
      upTo === undefined ? await this.#guard.judge({ isDue }) : await this.#guard.judgeUpTo(upTo, { isDue, isPatient });
    if (found === 'changed') this.isDue = true;
  }

  /** Reads the mirror's checkpoint and the user's commands from the target again. */
  async reload(): Promise<void> {
    if ((await this.#guard.reload()) === 'changed') this.isDue = true;
    // Another process of this mirror has written in the meantime. Take over renewing the etcd leases that it created at the target, because
    // they would expire after that process exits.
    if (this.#guard.takeTakeover()) await this.#leases.load();
  }
}
