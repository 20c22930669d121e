/**
 * Keeps undeletes, rollbacks and searches for deletions within the memory of their process. They hold several objects for each key, so each
 * reader reserves an estimate before it keeps a key. All requests of a process share one budget, which follows from its memory limit.
 *
 * A request that exceeds the budget goes on reading without keeping anything, so that its refusal can name a memory limit that is enough.
 * Its incomplete data never leaves the outermost `withinMemory`, which throws instead.
 */
import { EtcdOpsError, exposedGc } from '@etcd-ops/core';
import { budgetOf, limitsOfProcess, tooLarge, type Excess, type MemoryLimits } from './memory-limits.ts';

/** A refusal asks for this multiple of the counted memory, because some keys are counted only roughly. */
const HEADROOM = 1.2;

/** The reservations of all requests. `freed` is memory that may not have been garbage-collected yet. */
interface Pool {
  taken: number;
  freed: number;
}

interface Request {
  pool: Pool;
  limits: MemoryLimits;
  budget: number;
  /** The most that the request has asked for at one time, including what was refused. */
  peak: number;
  /** Set as soon as the request alone exceeds the budget. */
  excess?: Excess;
}

interface Measuring {
  excess?: Excess;
  /** Replaces `HEADROOM`, for a request that reads more after this step. */
  headroom?: number;
}

/** The memory that a request, or a step of it, has reserved. Disposing of this object frees the memory, including that of its parts. */
export class PlanShare implements Disposable {
  readonly #request: Request;
  readonly #parent: PlanShare | undefined;
  #asked = 0;
  #granted = 0;
  #isFreed = false;
  /** Set while `measure` runs its reader with this share. */
  #measures: Excess | undefined;

  constructor(request: Request, parent?: PlanShare) {
    this.#request = request;
    this.#parent = parent;
  }

  get budget(): number {
    return this.#request.budget;
  }

  /** What this share has asked for, including what was refused. */
  get bytes(): number {
    return this.#asked;
  }

  /** True if the request will be refused, and is only being counted. */
  get isOver(): boolean {
    return this.#request.excess !== undefined;
  }

  /** Returns a share for data that is dropped before the request ends. */
  part(): PlanShare {
    return new PlanShare(this.#request, this);
  }

  /**
   * Reserves memory. Within `measure`, it returns false if the request exceeds the budget, and the caller must not keep the data.
   * @throws EtcdOpsError PLANS_BUSY if other requests have taken the memory; LIMIT_EXCEEDED outside of `measure`.
   */
  take(bytes: number): boolean {
    const request = this.#request;
    const { pool, budget } = request;
    const root = this.#root();
    request.peak = Math.max(request.peak, root.#asked + bytes);
    if (request.peak > budget) {
      const measured = this.#measured();
      request.excess ??= measured ?? 'keys';
      if (measured === undefined) throw this.#refusal(HEADROOM);
      this.#add(bytes, 0);
      return false;
    }
    if (root.#isFreed || pool.taken + bytes > budget) {
      // Free the memory at once, so that the rejected request does not cause other requests to fail.
      root[Symbol.dispose]();
      throw busy(budget);
    }
    // V8 does not know the container's limit, and would keep the garbage of earlier requests beside the new data.
    if (pool.taken + pool.freed > budget && pool.freed > budget / 8) {
      exposedGc()();
      pool.freed = 0;
    }
    this.#add(bytes, bytes);
    return true;
  }

  /** Counts memory that must not be refused, such as the report of keys that are already written. Later requests get less. */
  hold(bytes: number): void {
    this.#add(0, bytes);
  }

  /** See {@link withinMemory}. */
  async measure<Result>(read: (memory: PlanShare) => Promise<Result>, options: Measuring): Promise<Result> {
    const { excess = 'keys', headroom = HEADROOM } = options;
    const isOutermost = this.#measured() === undefined;
    const memory = this.part();
    memory.#measures = excess;
    try {
      const result = await read(memory);
      if (!isOutermost || !this.isOver) return result;
    } catch (error) {
      // Incomplete data can cause any error, such as that no deletion was found.
      const isCancelled = error instanceof EtcdOpsError && error.code === 'CANCELLED';
      if (!isOutermost || !this.isOver || isCancelled) throw error;
    } finally {
      memory.#measures = undefined;
    }
    throw this.#refusal(headroom);
  }

  [Symbol.dispose](): void {
    const { pool } = this.#request;
    const takenBefore = pool.taken;
    this.#add(-this.#asked, -this.#granted);
    pool.freed += takenBefore - pool.taken;
    this.#isFreed = true;
  }

  #add(asked: number, granted: number): void {
    if (this.#isFreed) return;
    this.#asked += asked;
    this.#granted += granted;
    if (this.#parent === undefined) this.#request.pool.taken += granted;
    else this.#parent.#add(asked, granted);
  }

  #root(): PlanShare {
    return this.#parent === undefined ? this : this.#parent.#root();
  }

  #measured(): Excess | undefined {
    return this.#measures ?? (this.#parent === undefined ? undefined : this.#parent.#measured());
  }

  #refusal(headroom: number): EtcdOpsError {
    const { excess, peak, limits } = this.#request;
    return tooLarge(excess!, peak * headroom, limits);
  }
}

/** A memory budget that the concurrent requests of a process share. */
export class PlanMemory {
  readonly #pool: Pool = { taken: 0, freed: 0 };
  readonly #readLimits: () => MemoryLimits;

  constructor(readLimits: () => MemoryLimits) {
    this.#readLimits = readLimits;
  }

  get budget(): number {
    return budgetOf(this.#readLimits());
  }

  begin(): PlanShare {
    const limits = this.#readLimits();
    return new PlanShare({ pool: this.#pool, limits, budget: budgetOf(limits), peak: 0 });
  }
}

export const PLAN_MEMORY = /* @__PURE__ */ new PlanMemory(limitsOfProcess);

/**
 * Runs a reader that reserves memory, and that must write nothing. The reservations last as long as `share`. Without a share, they end when
 * the reader returns.
 * @throws EtcdOpsError LIMIT_EXCEEDED if the request alone exceeds the budget, PLANS_BUSY if it does so together with other requests.
 */
export async function withinMemory<Result>(
  share: PlanShare | undefined,
  read: (memory: PlanShare) => Promise<Result>,
  options: Measuring = {},
): Promise<Result> {
  using own = share === undefined ? PLAN_MEMORY.begin() : undefined;
  return await (share ?? own!).measure(read, options);
}

function busy(budget: number): EtcdOpsError {
  return new EtcdOpsError('PLANS_BUSY', {
    message: `There is not enough memory for this request, because other requests are using too much of the shared ${Math.floor(budget / 1024 ** 2)} MiB`,
  });
}
