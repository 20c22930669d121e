import { currentPace, EtcdOpsError, monotonicMs, ResponseTimer, startWorkTimer, stretched } from '@etcd-ops/core';

/**
 * How long a snapshot may stall before it is aborted. An open snapshot harms etcd in two ways. etcd cannot reuse free pages, and it blocks
 * all writes if it has to defragment or grow its database file.
 */
const STALL_MS = 20_000;
/** I/O throttling may pause the download of a snapshot only if the download is on course to finish within this fraction of its timeout. */
const PACED_SHARE = 0.5;
/**
 * The fraction of a snapshot that counts as already downloaded at the start. Without it, a download would at first always seem behind
 * schedule, and would not be throttled.
 */
const HEAD_START = 0.1;

/**
 * Aborts a snapshot that takes too long or is stalled. It also limits I/O throttling, so that throttling causes neither a timeout nor a
 * stall.
 */
export class SnapshotLimits implements Disposable {
  readonly #exceeded = new AbortController();
  /** Aborted when a limit is exceeded. The signal's reason is the error to report. */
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

  /**
   * Yields the snapshot's blocks, and measures how long the consumer takes to process each block. The wait for etcd is not measured here,
   * because the etcd client detects an unresponsive member by itself.
   */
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
        en: `The snapshot of ${this.#cluster} was aborted, because no data could be written to the spool directory's disk for ${stretched(STALL_MS) / 1_000} s`,
        zh: `暂存目录所在的磁盘 ${stretched(STALL_MS) / 1_000} 秒未能写入数据，已中止 ${this.#cluster} 的快照`,
      },
      remedy: {
        en: 'Check the disk of the spool directory, where snapshots are kept until they are uploaded.',
        zh: '请检查暂存目录所在的磁盘。',
      },
    });
  }
}
