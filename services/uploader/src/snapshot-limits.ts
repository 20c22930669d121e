import { currentPace, EtcdOpsError, monotonicMs, ResponseTimer, startWorkTimer, stretched } from '@etcd-ops/core';

/** While a snapshot is open, etcd cannot reuse pages, and a defragmentation or a growing file blocks all its writes. */
const STALL_MS = 20_000;
/** A snapshot rests only while it is on course to end within this share of its timeout. */
const PACED_SHARE = 0.5;
/** The progress with which a snapshot is credited at its start, so that it does not begin in a hurry. */
const HEAD_START = 0.1;

/** Ends a snapshot that takes too long or stands still, and keeps the pace of its job from causing that. */
export class SnapshotLimits implements Disposable {
  readonly #exceeded = new AbortController();
  /** Its reason is the error to report. */
  readonly signal = this.#exceeded.signal;
  readonly #cluster: string;
  #timeout: NodeJS.Timeout;
  #bytes = 0;

  constructor(cluster: string, { timeoutMs, dbBytes }: { timeoutMs: number; dbBytes: number }) {
    this.#cluster = cluster;
    const [beganMs, workedMs, pace] = [monotonicMs(), startWorkTimer(), currentPace()];
    const dueMs = (): number => timeoutMs * PACED_SHARE * (HEAD_START + this.#bytes / dbBytes);
    if (pace !== undefined) pace.isHurried = () => monotonicMs() - beganMs > dueMs();
    const expire = (): void => {
      const leftMs = timeoutMs - workedMs();
      const message = `The snapshot of ${cluster} took longer than ${timeoutMs} ms`;
      if (leftMs > 0) this.#timeout = setTimeout(expire, leftMs);
      else this.#exceeded.abort(new EtcdOpsError('ETCD_TIMEOUT', { message }));
    };
    this.#timeout = setTimeout(expire, timeoutMs);
  }

  /** Passes on the blocks, and times their reader. The client of etcd notices a silent member by itself. */
  async *watch(blocks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const block of blocks) {
      using _stall = new ResponseTimer(() => this.#exceeded.abort(this.#stalled()), STALL_MS);
      this.#bytes += block.length;
      yield block;
    }
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timeout);
  }

  #stalled(): EtcdOpsError {
    return new EtcdOpsError('SNAPSHOT_INCOMPLETE', {
      message: {
        en: `The snapshot of ${this.#cluster} was given up, because the disk of the spool took no data for ${stretched(STALL_MS) / 1_000} s`,
        zh: `暂存目录所在的磁盘 ${stretched(STALL_MS) / 1_000} 秒未能写入数据，已放弃 ${this.#cluster} 的快照`,
      },
      remedy: { en: 'Check that disk. The snapshot is taken again.', zh: '请检查该磁盘。快照会重新获取。' },
    });
  }
}
