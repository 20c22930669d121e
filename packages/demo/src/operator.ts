import {
  callApi,
  clusterKey,
  doneSubject,
  flushEvents,
  owners,
  positionKey,
  positions,
  restoreAnswerSchema,
  snapshotAnswerSchema,
  taskResultSchema,
  type Bus,
  type TaskKind,
  type TaskResult,
} from '@etcd-ops/bus';
import { EtcdOpsError, pollUntil, readUntil, withTimeout } from '@etcd-ops/core';

const TASK_TIMEOUT_MS = 45_000;
const POLLING = { everyMs: 100, timeoutMs: TASK_TIMEOUT_MS };

/** Acts like an operator with the NATS CLI: it sends a request, gets a task id, and waits for the task's result on the audit stream. */
export class Operator {
  readonly #bus: Bus;
  readonly #cluster: string;

  constructor(bus: Bus, cluster: string) {
    this.#bus = bus;
    this.#cluster = cluster;
  }

  /** Takes a full snapshot, like `nats req etcdops.snapshot '{"kind":"full"}'`. */
  async takeFull(): Promise<TaskResult> {
    return await this.#runTask('full', async () => {
      const ask = () => callApi(this.#bus, 'snapshot', { cluster: this.#cluster }, { answer: snapshotAnswerSchema });
      // Retry while a scheduled full snapshot is running, because that snapshot may have begun before our writes.
      return (await readUntil(ask, ({ outcome }) => outcome === 'accepted', { ...POLLING, timeoutMs: Infinity })).id;
    });
  }

  /** Polls the status until the watcher has captured `revision`, and has read the TTLs of all known leases from etcd. */
  async leasesKnown(revision: number): Promise<void> {
    // The number of leases whose TTL the watcher is still asking etcd for. It is absent once all are known.
    let ttlsAsked: number | undefined;
    const areKnown = async (): Promise<boolean> => {
      const capture = (await owners(this.#bus).get(clusterKey(this.#cluster)))?.value.capture;
      ttlsAsked = capture?.ttlsAsked;
      return (capture?.revision ?? 0) >= revision && ttlsAsked === undefined;
    };
    if (await pollUntil(areKnown, POLLING)) return;
    throw new EtcdOpsError('ETCD_TIMEOUT', {
      message: `etcd-ops could not read the TTLs of ${ttlsAsked ?? 'all'} leases from etcd within ${TASK_TIMEOUT_MS} ms`,
    });
  }

  /** Requests deltas until `revision` is uploaded in `timeline`. The watcher may not have captured it by the first request. */
  async storeUpTo(timeline: number, revision: number): Promise<void> {
    const flush = async (): Promise<boolean> => {
      const flushFailure = await flushEvents(this.#bus, this.#cluster);
      const position = (await positions(this.#bus).get(positionKey(this.#cluster)))?.value;
      const isStored = position !== undefined && position.timeline >= timeline && position.revision >= revision;
      return isStored && flushFailure === undefined;
    };
    if (await pollUntil(flush, POLLING)) return;
    throw new EtcdOpsError('BUS_FAILED', {
      message: `Revision ${revision} was not uploaded to the backup store within ${TASK_TIMEOUT_MS} ms`,
    });
  }

  /** Requests a restore, like `nats req etcdops.restore`. The revision is not bumped, so that it can be compared with the original's. */
  async restore(request: {
    revision?: number;
    dataDir: string;
    initialCluster: string;
    token: string;
  }): Promise<TaskResult> {
    return await this.#runTask('restore', async () => {
      return (
        await callApi(
          this.#bus,
          'restore',
          { cluster: this.#cluster, bump: false, ...request },
          { answer: restoreAnswerSchema },
        )
      ).id;
    });
  }

  async #runTask(kind: TaskKind, ask: () => Promise<string>): Promise<TaskResult> {
    const results: TaskResult[] = [];
    // `wake` ends the current wait of the loop below when a result arrives.
    let wake = (): void => {};
    // Subscribe before the request: a quick task may finish before its id is known here.
    const subscription = this.#bus.nc.subscribe(doneSubject(kind, this.#cluster), {
      callback: (_, message) => {
        results.push(taskResultSchema.parse(message.json()));
        wake();
      },
    });
    try {
      const id = await ask();
      const deadline = performance.now() + TASK_TIMEOUT_MS;
      for (;;) {
        const result = results.find((candidate) => candidate.taskId === id);
        if (result !== undefined) return assertDone(result);
        const remainingMs = deadline - performance.now();
        if (remainingMs <= 0) {
          throw new EtcdOpsError('BUS_FAILED', {
            message: `The ${kind} task ${id} did not finish within ${TASK_TIMEOUT_MS} ms`,
          });
        }
        await withTimeout(new Promise<void>((resolve) => (wake = resolve)), remainingMs);
      }
    } finally {
      subscription.unsubscribe();
    }
  }
}

function assertDone(result: TaskResult): TaskResult {
  if (result.ok) return result;
  const { code, message } = result.failure ?? { code: 'unknown', message: 'no cause was recorded' };
  throw new EtcdOpsError('BUS_FAILED', {
    message: `The ${result.kind} task failed: ${code}: ${message}`,
    remedy: { en: 'See the log of the daemon for details.', zh: '详情请查看守护进程的日志。' },
  });
}
