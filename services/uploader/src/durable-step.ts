import type { StartEvent } from '@etcd-ops/bus';
import { putDelta, putLeases, type Packing, type PinRecord } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import type { CutStep } from './delta-cutter.ts';
import { recordTimeline, type RepositoryOptions } from './repository-records.ts';

export interface StepOptions extends RepositoryOptions {
  packing: Packing;
  logger: Logger;
  signal: AbortSignal;
}

/** Replaces the bytes of a delta after its upload. */
const RELEASED_BYTES = Buffer.alloc(0);

/** Returns whether a start event begins a new timeline. That happens at the first backup, and after etcd was restored. */
export function beginsTimeline({ cause }: StartEvent): boolean {
  return cause === 'first' || cause === 'fork';
}

export interface DurableStep {
  /** The step as it was uploaded. */
  step: CutStep;
  storedBytes: number;
}

/** Uploads one step of `cutDeltas`: a delta, lease records or a start. Throws STORE_EXISTS if an existing object conflicts with it. */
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
 * Uploads a delta. If an object with the same name and rows already exists, it is accepted, even if it has fewer lease records. This
 * happens when an uploader crashes after the upload but before saving its position. Rejecting the object would block an idle cluster's
 * backups until the next write to etcd.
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
  // Release the delta's bytes now. The step stays referenced until the next step is created, so two deltas would otherwise be in memory at
  // once.
  step.delta.bytes = RELEASED_BYTES;
  // The delta got another key, because an unreadable object occupies the intended one.
  if (key !== step.key) {
    logger.error('delta-displaced', { cluster, unreadable: step.key, key });
    return { step: { ...step, key }, storedBytes };
  }
  // `same-rows` means that the store already had an object with the same rows, which may be missing later lease records. The upload
  // position then advances only to the last stream message with rows.
  if (outcome !== 'same-rows') return { step, storedBytes };
  return { step: { ...step, position: { ...step.position, sequence: step.rowsSequence } }, storedBytes };
}

async function recordStart(step: CutStep & { kind: 'start' }, cluster: string, options: StepOptions): Promise<void> {
  const { timeline, clusterId, revision, observedMs, after } = step.start;
  if (!beginsTimeline(step.start)) return;
  const previousTimeline = step.previous?.timeline ?? timeline;
  const pin = await recordTimeline(options, {
    cluster,
    timeline,
    clusterId,
    revision,
    atMs: observedMs,
    // With `previous`, the last state of the old timeline is pinned. `after` is the last revision that was captured on it.
    ...(previousTimeline === timeline || after === undefined
      ? {}
      : { previous: { timeline: previousTimeline, revision: after } }),
  });
  if (pin !== undefined) reportPin(options.logger, pin);
}

/** Logs that a timeline has ended, and that its final state was pinned. */
export function reportPin(logger: Logger, { cluster, id, timeline, revision }: PinRecord): void {
  logger.warn('last-state-pinned', { cluster, pin: id, timeline, revision });
}
