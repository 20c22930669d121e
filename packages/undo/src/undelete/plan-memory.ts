import { EtcdOpsError } from '@etcd-ops/core';

const MIB = 1024 ** 2;

/** The memory that one request has reserved for planning an undelete. Disposing of this object frees the memory for other requests. */
export interface PlanShare extends Disposable {
  /**
   * Reserves memory for this plan.
   * @throws EtcdOpsError LIMIT_EXCEEDED if this plan alone exceeds the budget, PLANS_BUSY if it does so together with other plans.
   */
  take: (bytes: number) => void;
}

/** A memory budget that the concurrent requests of a process share. Planning an undelete holds all selected keys and values in memory. */
export class PlanMemory {
  readonly #bytesMax: number;
  #taken = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  begin(): PlanShare {
    let own = 0;
    const free = (): void => {
      this.#taken -= own;
      own = 0;
    };
    return {
      take: (bytes) => {
        own += bytes;
        this.#taken += bytes;
        if (this.#taken <= this.#bytesMax) return;
        const error = own > this.#bytesMax ? tooLarge(this.#bytesMax) : busy(this.#bytesMax);
        // Free the memory at once, so that the rejected request does not cause other requests to fail.
        free();
        throw error;
      },
      [Symbol.dispose]: free,
    };
  }
}

/**
 * The memory that all requests in one process may use together for planning undeletes. The budget is small because the service that runs
 * restores may have only 768 MiB in total. That service must also hold the current values of the selected keys.
 */
export const SERVICE_PLANS = new PlanMemory(256 * MIB);

function tooLarge(bytesMax: number): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: {
      en: `The selected keys need more than ${bytesMax / MIB} MiB of memory, which is the most that an etcd-ops service may use to plan an undelete`,
      zh: `所选的 key 需要超过 ${bytesMax / MIB} MiB 的内存，即服务中单个计划的上限`,
    },
    remedy: {
      en: 'Choose a namespace or a longer prefix. Or run `etcd-ops undelete` without --nats on a host that can read the backups directly.',
      zh: '请选择一个命名空间或更长的前缀，或在能直接读取备份的地方运行 `etcd-ops undelete`（不带 --nats）。',
    },
  });
}

function busy(bytesMax: number): EtcdOpsError {
  return new EtcdOpsError('PLANS_BUSY', {
    message: `There is not enough memory to plan this undelete, because other requests are using too much of the shared ${bytesMax / MIB} MiB`,
  });
}
