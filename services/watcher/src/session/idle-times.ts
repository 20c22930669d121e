import type { CaptureFacts } from '@etcd-ops/bus';

type Position = Pick<CaptureFacts, 'timeline' | 'revision' | 'headRevision'>;

/**
 * The shortest pause between two writes to etcd that is reported as an idle period. A shorter pause need not be reported, because the last
 * delta is then recent enough to measure the backup lag from.
 */
const IDLE_MS_MIN = 60_000;

/**
 * Remembers when a cluster's last long idle period ended. Otherwise the first write after a quiet day would look like a day of backup lag.
 */
export class IdleTimes {
  /** The current revision, and the first and last time at which it was observed. */
  #unchanged: (Position & { fromMs: number; toMs: number }) | undefined;
  /** The last long idle period: etcd stayed at `revision` until the time `until`. */
  #lastIdlePeriod: CaptureFacts['idle'];

  /** Records how far capture has got. Returns the most recent long idle period in the cluster's current timeline. */
  note(position: Position, nowMs: number, deltaPeriodMs: number): CaptureFacts['idle'] {
    const { timeline, revision, headRevision = revision } = position;
    const unchanged = this.#unchanged;
    if (unchanged !== undefined && unchanged.timeline !== timeline) this.#lastIdlePeriod = undefined;
    else if (unchanged !== undefined && unchanged.revision === headRevision) {
      unchanged.toMs = nowMs;
      return this.#lastIdlePeriod;
    } else if (
      unchanged?.revision !== undefined &&
      unchanged.toMs - unchanged.fromMs >= Math.max(IDLE_MS_MIN, 2 * deltaPeriodMs)
    ) {
      this.#lastIdlePeriod = { revision: unchanged.revision, until: new Date(unchanged.toMs).toISOString() };
    }
    this.#unchanged = { ...position, fromMs: nowMs, toMs: nowMs };
    return this.#lastIdlePeriod;
  }
}
