import { setTimeout as delay } from 'node:timers/promises';
import { monotonicMs } from '@etcd-ops/core';
import type { Bus } from '../connection.ts';
import type { Failure } from '../messages/failure.ts';
import type { Task } from '../messages/tasks/task.ts';
import { taskDurable, TASKS_STREAM } from '../names.ts';
import type { TaskDelivery } from './task-delivery.ts';
import type { TaskEvent } from './task-events.ts';
import { isRequested } from './task-needs.ts';
import type { TaskRecords } from './task-records.ts';
import type { SlotClaim, TaskSlots } from './task-slots.ts';

export interface WaitOptions {
  bus: Bus;
  delivery: TaskDelivery;
  records: TaskRecords;
  slots: Pick<TaskSlots, 'waiting'>;
  /** Aborted when the worker shuts down. */
  stop: AbortSignal;
  cancel: AbortSignal;
  now: () => number;
  onEvent: (event: TaskEvent) => void;
}

/** The interval at which a waiting task is checked. A wait that is shorter than this is neither recorded nor logged. */
const POLL_MS = 1_000;
/** A worker refreshes the record of a waiting task at this interval. An older record means that the worker has died. */
export const WAIT_RECORD_MS = 30_000;
/** How long a user's request may wait for an unreachable store. The request must not take effect long after the user has given up. */
const REQUEST_OUTAGE_MS_MAX = 3_600_000;
/**
 * How often a worker checks whether it can hand a waiting task to another worker. The interval grows each time the queue redelivers the
 * task. A worker makes this check for at most ten tasks a second.
 */
const OFFER_MS = { perDelivery: 1_000, max: 30_000, perWaiting: 100 };

/**
 * Waits until this worker has a slot, and keeps the task unacknowledged meanwhile. From time to time, the function hands the task back to
 * the queue if another worker is asking for tasks. The function records why the task is waiting, and marks this delivery of the task as
 * `released`. A `released` delivery does not count against the task's limit of attempts, even if this worker dies.
 * @returns `returned` if the task was handed back to the queue. Returns a failure if a user's request has waited too long for an
 * unreachable backup store.
 */
export async function awaitSlot(
  task: Task,
  claim: SlotClaim,
  options: WaitOptions,
): Promise<'granted' | 'cancelled' | 'returned' | Failure> {
  const { bus, delivery, records, slots, stop, cancel, now, onEvent } = options;
  const { disconnects } = bus;
  const granted = new AbortController();
  void claim.granted.then(() => granted.abort());
  const signal = AbortSignal.any([granted.signal, stop, cancel]);
  // What was last recorded about the wait. `sinceMs` is wall-clock time, and `atMs` is the monotonic time of the write.
  let recorded: { reason: string; isFault: boolean; sinceMs: number; atMs: number } | undefined;
  let lastOfferMs = monotonicMs();
  try {
    for (;;) {
      await delay(POLL_MS, undefined, { signal }).catch(() => {});
      if (cancel.aborted) return 'cancelled';
      const { obstacle } = claim;
      // Stop waiting if the NATS connection broke. Another worker may have received the task by now, or NATS may have lost the task.
      if (stop.aborted || bus.disconnects !== disconnects) break;
      // Without an obstacle, the slot is granted.
      if (obstacle === undefined) {
        if (recorded !== undefined) await records.endWaiting(task, now());
        return 'granted';
      }
      const { reason, message, failure } = obstacle;
      const isFault = failure !== undefined;
      if (reason !== recorded?.reason) onEvent({ type: 'waiting', task, reason, message });
      // Write the record when the cause of the wait has changed, or when the record is due for a refresh.
      if (
        reason !== recorded?.reason ||
        isFault !== recorded.isFault ||
        monotonicMs() - recorded.atMs >= WAIT_RECORD_MS
      ) {
        // Record that the task is waiting. If this NATS call fails, the next iteration retries it. Without the record, handing the task
        // back to the queue would count as a failed attempt.
        const since = await records
          .recordWaiting(task, obstacle, { isFirst: recorded === undefined, nowMs: now() })
          .catch(() => undefined);
        if (since === undefined) continue;
        recorded = { reason, isFault, sinceMs: Date.parse(since), atMs: monotonicMs() };
      }
      if (failure !== undefined && isRequested(task) && now() - recorded.sinceMs > REQUEST_OUTAGE_MS_MAX) {
        return failure;
      }
      // While an outage blocks the task (`failure`), it is offered to other workers only at the longest interval.
      const offerPauseMs =
        failure === undefined ? Math.min(delivery.deliveries * OFFER_MS.perDelivery, OFFER_MS.max) : OFFER_MS.max;
      if (monotonicMs() - lastOfferMs < Math.max(offerPauseMs, slots.waiting * OFFER_MS.perWaiting)) continue;
      lastOfferMs = monotonicMs();
      if ((await isOtherWorkerPulling(bus, task).catch(() => false)) && !signal.aborted) break;
    }
    // Hand the task back. A recorded wait has already counted this delivery as released.
    if (recorded === undefined) await records.countReleased(task, now());
    delivery.nak(0);
    return 'returned';
  } finally {
    onEvent({ type: 'waited', task });
  }
}

/** Checks whether another worker is waiting for tasks, by counting the open pull requests. Each worker has at most one. */
async function isOtherWorkerPulling(bus: Bus, { kind, pool }: Task): Promise<boolean> {
  const jsm = await bus.jsm();
  // One of the open pull requests is this worker's own.
  return (await jsm.consumers.info(TASKS_STREAM, taskDurable(kind, pool))).num_waiting > 1;
}
