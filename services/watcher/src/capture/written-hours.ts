const HOUR_MS = 3_600_000;
const HOURS = 24;

/** The revisions that were reached at the start (`from`) and the end (`to`) of one hour, which is counted from the epoch. */
interface HourlyRange {
  hour: number;
  timeline: number;
  from: number;
  to: number;
}

/** Counts the revisions that were written in each hour, for a chart in the console. Hours before the start of capture are unknown. */
export class WrittenHours {
  #hours: HourlyRange[] = [];

  note({ timeline, revision }: { timeline: number; revision: number }, nowMs: number): void {
    const hour = Math.floor(nowMs / HOUR_MS);
    const last = this.#hours.at(-1);
    if (last?.hour === hour && last.timeline === timeline) {
      last.to = Math.max(last.to, revision);
      return;
    }
    // Continue from the previous hour's last revision. The count restarts after a longer pause, and on a new timeline, whose revisions
    // cannot be compared with the old ones.
    const from = last?.timeline === timeline && last.hour === hour - 1 ? last.to : revision;
    this.#hours = [...this.#hours.filter((one) => one.hour > hour - HOURS), { hour, timeline, from, to: revision }];
  }

  /** Returns the revision counts of the last 24 hours, oldest first, with null for unknown hours. Returns undefined if no hour is known. */
  at(nowMs: number): (number | null)[] | undefined {
    if (this.#hours.length === 0) return undefined;
    const first = Math.floor(nowMs / HOUR_MS) - HOURS + 1;
    const counts = Array<number | null>(HOURS).fill(null);
    for (const { hour, from, to } of this.#hours) {
      const count = counts[hour - first];
      // `undefined` is an hour outside the last 24. An hour has several ranges if its timeline changed.
      if (count !== undefined) counts[hour - first] = (count ?? 0) + to - from;
    }
    return counts;
  }
}
