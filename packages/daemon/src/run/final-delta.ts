import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { dispatchTask, lastDone, lastDoneKey, positionKey, positions, streamFacts, type Bus } from '@etcd-ops/bus';
import { describeError } from '@etcd-ops/core';
import { whenAborted, type Logger, type Service } from '@etcd-ops/service-kit';

const FLUSH_TIMEOUT_MS = 15_000;
const POLL_PAUSE_MS = 50;

/**
 * On shutdown, makes a last delta of each cluster with all captured events. It is ordered between watcher and uploader: services stop in
 * reverse order, so the watcher has ended by then and the uploader still works. If it fails, nothing is lost: the events stay in the stream
 * and become a delta when the daemon starts again.
 */
export function createFinalDelta(options: { bus: Bus; clusters: () => string[]; logger: Logger }): Service {
  const { bus, clusters, logger } = options;
  return {
    name: 'final-delta',
    health: () => ({ live: true, ready: true, detail: 'waits for the end' }),
    async run(signal) {
      await whenAborted(signal);
      await Promise.all(clusters().map((cluster) => flushOne(bus, cluster, logger)));
    },
  };
}

async function flushOne(bus: Bus, cluster: string, logger: Logger): Promise<void> {
  try {
    await flush(bus, cluster);
    logger.info({ cluster }, 'The last delta is stored');
  } catch (error) {
    logger.warn(
      { cluster, reason: describeError(error) },
      'Could not create the last delta; its events stay in the stream',
    );
  }
}

/**
 * Requests a delta of all events now in the cluster's stream, and waits until the stored position reaches them or the task has ended. The
 * position alone is not enough, because events that need no storage, such as changes that a full snapshot has, do not advance it.
 */
export async function flush(bus: Bus, cluster: string): Promise<void> {
  const { lastSequence, messages } = await streamFacts(bus, cluster);
  if (messages === 0) return;
  const deadline = performance.now() + FLUSH_TIMEOUT_MS;
  const id = randomUUID();
  let asked = false;
  for (;;) {
    const position = (await positions(bus).get(positionKey(cluster)))?.value;
    if (position !== undefined && position.sequence >= lastSequence) return;
    const done = (await lastDone(bus).get(lastDoneKey('delta', cluster)))?.value;
    if (done?.taskId === id) {
      if (done.ok) return;
      throw new Error(`the delta failed: ${JSON.stringify(done.summary['failure'] ?? 'no reason is recorded')}`);
    }
    if (performance.now() > deadline) {
      throw new Error(`sequence ${lastSequence} was not stored within ${FLUSH_TIMEOUT_MS} ms`);
    }
    // While an earlier delta task runs, the request is refused and repeated.
    asked ||= (await requestDelta(bus, cluster, { id, cutSequence: lastSequence })) === 'accepted';
    await delay(POLL_PAUSE_MS);
  }
}

async function requestDelta(bus: Bus, cluster: string, task: { id: string; cutSequence: number }): Promise<string> {
  const createdAt = new Date().toISOString();
  return await dispatchTask(bus, { version: 1, ...task, kind: 'delta', cluster, cause: 'flush', createdAt });
}
