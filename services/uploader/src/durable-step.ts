import type { StartEvent } from '@etcd-ops/bus';
import { putDelta, putLeases, type ObjectStore, type Packing, type PinRecord } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import type { CutStep } from './delta-cutter.ts';
import { recordTimeline } from './repository-records.ts';

export interface StepOptions {
  store: ObjectStore;
  packing: Packing;
  logger: Logger;
  signal: AbortSignal;
}

const RELEASED_BYTES = Buffer.alloc(0);

/** Returns whether a start event begins a timeline, a separate history of revisions: at the first backup, or after etcd was restored. */
export function beginsTimeline({ cause }: StartEvent): boolean {
  return cause === 'first' || cause === 'fork';
}

export interface DurableStep {
  /** The step as it was stored. */
  step: CutStep;
  storedBytes: number;
}

/**
 * Stores one step of `cutDeltas` in the repository: a delta, lease records, or the start of a history.
 * @throws EtcdOpsError STORE_EXISTS when an object contradicts the step; STORE_..., CANCELLED.
 */
export async function makeDurable(step: CutStep, cluster: string, options: StepOptions): Promise<DurableStep> {
  if (step.kind === 'delta') return await storeDelta(step, cluster, options);
  if (step.kind === 'leases') {
    const { storedBytes } = await putLeases(options.store, step.key, step.object, options);
    return { step, storedBytes };
  }
  await recordStart(step, cluster, options);
  return { step, storedBytes: 0 };
}

/**
 * Stores a delta, and accepts an existing object with the same name and rows, even with fewer lease records. An uploader leaves one if it
 * crashes before saving its position, and refusing it would block an idle cluster until its next write.
 */
async function storeDelta(
  step: CutStep & { kind: 'delta' },
  cluster: string,
  { store, packing, logger, signal }: StepOptions,
): Promise<DurableStep> {
  const { recipients } = packing;
  const { outcome, key, storedBytes } = await putDelta(store, step.key, step.delta, {
    recipients,
    signal,
    settle: true,
  });
  // The step stays referenced until the next one is created, so its bytes are released here: otherwise two objects would be in memory at a
  // time.
  step.delta.bytes = RELEASED_BYTES;
  if (key !== step.key) {
    logger.error(
      { cluster, unreadable: step.key, key },
      "An unreadable object occupies this delta's key; storing the delta beside it",
    );
    return { step: { ...step, key }, storedBytes };
  }
  // With `same-rows`, the existing object may lack later lease records. The position then stops at the last message with rows.
  if (outcome !== 'same-rows') return { step, storedBytes };
  return { step: { ...step, position: { ...step.position, sequence: step.rowsSequence } }, storedBytes };
}

async function recordStart(
  step: CutStep & { kind: 'start' },
  cluster: string,
  { store, logger }: StepOptions,
): Promise<void> {
  const { timeline, clusterId, revision, observedMs, after } = step.start;
  if (!beginsTimeline(step.start)) return;
  const previousTimeline = step.previous?.timeline ?? timeline;
  const pin = await recordTimeline(store, {
    cluster,
    timeline,
    clusterId,
    revision,
    atMs: observedMs,
    ...(previousTimeline === timeline || after === undefined
      ? {}
      : { previous: { timeline: previousTimeline, revision: after } }),
  });
  if (pin !== undefined) reportPin(logger, pin);
}

/** Logs that a state is kept because its timeline ended. */
export function reportPin(logger: Logger, { cluster, id, timeline, revision }: PinRecord): void {
  logger.warn({ cluster, pin: id, timeline, revision }, 'Pinned the last state before the fork; unpin releases it');
}
