import { progressSchema, progressSubject, type Bus } from '@etcd-ops/bus';
import { tryParseJson } from '@etcd-ops/core';

export interface FullProgress {
  update(phase: string, bytesDone: number, bytesTotal: number): void;
  /** Called when no further progress update is expected for now. */
  clear(): void;
}

/**
 * Forwards the progress of a cluster's full snapshot, which the uploader publishes on NATS, until the result is disposed. Lost or
 * unreadable messages are skipped.
 */
export function followProgress(bus: Bus, cluster: string, receiver: FullProgress): Disposable {
  const subject = progressSubject('full', cluster, 'any').replace(/(?<![^.])[^.]+$/, '*');
  const subscription = bus.nc.subscribe(subject, {
    callback: (error, message) => {
      if (error !== null) return;
      const progress = progressSchema.safeParse(tryParseJson(message.string())).data;
      if (progress !== undefined) receiver.update(progress.phase, progress.bytesDone, progress.bytesTotal ?? 0);
    },
  });
  return {
    [Symbol.dispose]() {
      subscription.unsubscribe();
      receiver.clear();
    },
  };
}
