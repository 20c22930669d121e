import {
  dispatchTask,
  hasQueuedTask,
  lastDone,
  lastDoneKey,
  positionKey,
  positions,
  streamFacts,
  type Bus,
  type DispatchOutcome,
  type LastDone,
  type TaskInput,
  type TaskKind,
} from '@etcd-ops/bus';
import type { StreamState } from './decisions.ts';
import type { SchedulerMetrics } from './metrics.ts';

/** The scheduler's interface to NATS, which tests replace with a fake. */
export interface SchedulerPort {
  /** Queues a task. JetStream drops a second task with the same `messageId`. */
  dispatch(task: TaskInput, messageId: string): Promise<DispatchOutcome>;
  lastDone(kind: TaskKind, cluster: string, destination?: string): Promise<LastDone | undefined>;
  /** Returns whether a task of this kind is queued or running for the cluster. */
  isQueued(kind: TaskKind, cluster: string, destination?: string): Promise<boolean>;
  streamState(cluster: string): Promise<StreamState>;
  /** Returns whether the uploader service has processed the event stream up to the last message in `state`, so that no delta is needed. */
  isRecorded(cluster: string, state: StreamState): Promise<boolean>;
}

export function busPort(bus: Bus): SchedulerPort {
  const lastDoneBucket = lastDone(bus);
  const positionBucket = positions(bus);
  /** For each cluster, the newest stream message that is known to be uploaded, and the KV revision of the uploader's position then. */
  const recordedHeads = new Map<string, { sequence: number; storedAt: string; revision: number }>();
  return {
    dispatch: (task, messageId) => dispatchTask(bus, task, { messageId }),
    lastDone: async (kind, cluster, destination) =>
      (await lastDoneBucket.get(lastDoneKey(kind, cluster, destination)))?.value,
    isQueued: (kind, cluster, destination) =>
      hasQueuedTask(bus, { kind, cluster, ...(destination && { destination }) }),
    async streamState(cluster) {
      const facts = await streamFacts(bus, cluster);
      const headSequence = facts.messages === 0 ? 0 : facts.lastSequence;
      const { bytes, messages, bytesMax, lastStoredAt: storedAt } = facts;
      return { headSequence, bytes, messages, bytesMax, storedAt };
    },
    async isRecorded(cluster, { headSequence, storedAt = '' }) {
      const cached = recordedHeads.get(cluster);
      // Most clusters are idle, so skip the read if the stream's last message is unchanged and already known to be uploaded.
      if (cached?.sequence === headSequence && cached.storedAt === storedAt) return true;
      const position = await positionBucket.get(positionKey(cluster));
      // The same sequence number with a different timestamp means that NATS lost its last messages and reused the number. If the uploader
      // has recorded no progress since, its record still refers to the lost message, and the new message is not uploaded.
      if (cached?.sequence === headSequence && cached.revision === position?.revision) return false;
      // Require equality instead of "at least". A NATS server that lost its newest messages reuses their sequence numbers, so the stream's
      // last sequence may be below the recorded one.
      const isRecorded = position?.value.sequence === headSequence;
      if (isRecorded) recordedHeads.set(cluster, { sequence: headSequence, storedAt, revision: position.revision });
      else recordedHeads.delete(cluster);
      return isRecorded;
    },
  };
}

/** Wraps the port so that each read of a stream's state also updates the metrics. */
export function measuredPort(port: SchedulerPort, metrics: SchedulerMetrics): SchedulerPort {
  return {
    ...port,
    async streamState(cluster) {
      const state = await port.streamState(cluster);
      metrics.streamBytes.set({ cluster }, state.bytes);
      if (state.messages !== undefined) metrics.streamMessages.set({ cluster }, state.messages);
      if (state.bytesMax !== undefined) metrics.streamLimit.set({ cluster }, state.bytesMax);
      return state;
    },
  };
}
