import { readSummary, type TaskResult } from '@etcd-ops/bus';

interface CopyProgress {
  /** Times of the oldest and newest object known to be stored, in milliseconds. */
  oldestMs: number;
  newestMs: number;
  /** For each copy destination, the tick of its newest successful copy. That copy includes everything uploaded earlier. */
  copiedMs: Map<string, number>;
}

/** Tracks how far the copies in additional stores lag behind. It is computed from the task history, which survives restarts. */
export class DestinationLags {
  readonly #clusters = new Map<string, CopyProgress>();

  clear(): void {
    this.#clusters.clear();
  }

  forget(cluster: string): void {
    this.#clusters.delete(cluster);
  }

  note({ kind, cluster, ok, tick, finishedAt, summary }: TaskResult): void {
    if (!ok) return;
    const progress = this.#clusters.get(cluster) ?? {
      oldestMs: Infinity,
      newestMs: 0,
      copiedMs: new Map<string, number>(),
    };
    if (kind === 'full' || kind === 'delta') {
      const ms = Date.parse(finishedAt);
      progress.oldestMs = Math.min(progress.oldestMs, ms);
      progress.newestMs = Math.max(progress.newestMs, ms);
      this.#clusters.set(cluster, progress);
      return;
    }
    if (kind !== 'copy' || tick === undefined) return;
    const { destination } = readSummary(kind, summary);
    if (destination === undefined) return;
    const { copiedMs } = progress;
    copiedMs.set(destination, Math.max(copiedMs.get(destination) ?? 0, Date.parse(tick)));
    this.#clusters.set(cluster, progress);
  }

  /** Returns the lag in seconds between the newest uploaded object and the newest copied object, or 0 if everything is copied. */
  seconds(cluster: string, destination: string): number {
    const progress = this.#clusters.get(cluster);
    if (progress === undefined) return 0;
    return Math.max(0, progress.newestMs - (progress.copiedMs.get(destination) ?? progress.oldestMs)) / 1_000;
  }
}
