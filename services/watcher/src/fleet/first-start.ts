import {
  captureStartKey,
  captureStarts,
  isNotPermitted,
  oldestWaitingMs,
  type Bus,
  type CaptureFacts,
} from '@etcd-ops/bus';
import { describeError } from '@etcd-ops/core';
import type { Clock, Logger } from '@etcd-ops/service-kit';

/**
 * Tracks when a cluster's capture first began to start, which is the time from which an upload counts as overdue. The time stays in NATS
 * until a capture has caught up with etcd. Otherwise each crash and each change of the owner would postpone the alert.
 */
export class FirstStart {
  readonly #cluster: string;
  readonly #context: { bus: Bus; clock: Clock; logger: Logger };
  #atMs: number | undefined;
  /** True if NATS may hold the time, so that it has to be deleted later. Only a denied request shows that it does not. */
  #mayBeSaved = false;
  /** etcd's revision when this capture first reported one. A busy cluster is always ahead of the capture, so the goal must be fixed. */
  #goalRevision: number | undefined;

  constructor(cluster: string, context: { bus: Bus; clock: Clock; logger: Logger }) {
    this.#cluster = cluster;
    this.#context = context;
  }

  /** The time to report. It is undefined if NATS cannot keep it, and the age of the last upload then decides alone. */
  get at(): string | undefined {
    return this.#atMs === undefined ? undefined : new Date(this.#atMs).toISOString();
  }

  /** Determines the start time, before this watcher acquires the cluster. It is never later than the oldest change in the backlog. */
  async read(): Promise<void> {
    const { bus, clock } = this.#context;
    try {
      const [saved, waitingMs = Infinity] = await Promise.all([
        captureStarts(bus).get(captureStartKey(this.#cluster)),
        oldestWaitingMs(bus, this.#cluster),
      ]);
      this.#atMs = Math.min(clock.now(), waitingMs, saved === undefined ? Infinity : Date.parse(saved.value.at));
    } catch (error) {
      this.#dropTime(error);
    }
  }

  /** Saves the time after this watcher has acquired the cluster. The NATS permissions of version 0.10 do not allow this. */
  async save(): Promise<void> {
    this.#goalRevision = undefined;
    this.#mayBeSaved = true;
    const { at } = this;
    if (at === undefined) return;
    await captureStarts(this.#context.bus)
      .put(captureStartKey(this.#cluster), { version: 1, at })
      .catch((error: unknown) => {
        this.#mayBeSaved = !isNotPermitted(error);
        this.#dropTime(error);
      });
  }

  /** Deletes the saved time once the capture has caught up. After a failure, the next call tries again. */
  async note({ watching, revision, headRevision }: CaptureFacts): Promise<void> {
    if (!this.#mayBeSaved || !watching || revision === undefined) return;
    // The goal stays at the first reported revision, unless etcd's revision has gone down since.
    this.#goalRevision = Math.min(this.#goalRevision ?? Infinity, headRevision ?? revision);
    if (revision < this.#goalRevision) return;
    this.#mayBeSaved = false;
    await captureStarts(this.#context.bus)
      .delete(captureStartKey(this.#cluster))
      .catch((error: unknown) => (this.#mayBeSaved = !isNotPermitted(error)));
  }

  #dropTime(error: unknown): void {
    this.#atMs = undefined;
    this.#context.logger.debug('start-not-recorded', { cluster: this.#cluster, reason: describeError(error) });
  }
}

/** Deletes the saved start of a capture that another daemon has carried on since. It never fails, because only an alert depends on it. */
export async function forgetFirstStart(bus: Bus, cluster: string, othersWroteUntilMs: number): Promise<void> {
  const [starts, key] = [captureStarts(bus), captureStartKey(cluster)];
  const saved = await starts.get(key).catch(() => undefined);
  if (saved === undefined || Date.parse(saved.value.at) > othersWroteUntilMs) return;
  await starts.delete(key).catch(() => undefined);
}
