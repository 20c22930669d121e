import { FaultyStore } from './faulty-store.ts';

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;

/** One revision of the cluster. There is only one object for each revision, so that sets can compare points by identity. */
export interface Point {
  timeline: number;
  revision: number;
  timeMs: number;
}

export type SiteName = 'main' | 'copy';

export interface Policy {
  keepLast: number;
  keepDaily?: number;
  pointInTimeWindowMs?: number;
}

/** A store, and what its users can expect from it according to the manual. This class does not use the planning code of etcd-ops. */
export class Site {
  readonly store = new FaultyStore();
  promised = new Set<Point>();
  /** What was restored at the last check. */
  restorable = new Set<Point>();
  /** The points that were lost through a deletion. */
  lost = new Set<Point>();
  /** The points, up to the newest full snapshot, that a completed garbage collection has recorded. Their loss must be detected. */
  recorded = new Set<Point>();
  readonly pins = new Map<string, Point>();
  /** The newest files of each host, and the time of the full snapshot that they are stored with. */
  readonly hostFiles = new Map<string, { text: string; fullMs: number }>();
  /** When the backups before a cutoff were last erased. */
  cutAtMs = 0;
  /** The timelines with a fault that no listing shows, and the first revision that it touches. */
  readonly spoiledFrom = new Map<number, number>();
  /** True if etcd-ops may report a problem, because there was a fault or an unfinished operation. */
  mayComplain = false;
  /** The full snapshots that were deleted outside etcd-ops. The retention rules still count them. */
  readonly lostFulls: Point[] = [];

  /** The promised points that were restored at the last check. */
  get fulfilled(): Point[] {
    return [...this.promised].filter((point) => this.restorable.has(point));
  }

  isSpoiled({ timeline, revision }: Point): boolean {
    return revision >= (this.spoiledFrom.get(timeline) ?? Infinity);
  }

  spoil(timeline: number, revision: number): void {
    this.spoiledFrom.set(timeline, Math.min(revision, this.spoiledFrom.get(timeline) ?? Infinity));
    this.mayComplain = true;
  }

  fullAt(manifestKey: string): Point {
    const text = this.store.objects.get(manifestKey)!.body.toString();
    const manifest = JSON.parse(text) as Point & { createdAt: string; seenAt?: string };
    return { ...manifest, timeMs: Date.parse(manifest.seenAt ?? manifest.createdAt) };
  }

  fulls(): Point[] {
    return this.store.keys(/\/full\/.*json$/).map((key) => this.fullAt(key));
  }

  /** Stops expecting the points that none of these retention policies guarantees. */
  applyPolicy(...policies: Policy[]): void {
    const tests = policies.map((policy) => this.#keptBy(policy));
    this.promised = new Set([...this.promised].filter((point) => tests.some((isKept) => isKept(point))));
  }

  /** Deletes all objects, and with them all that users may expect. */
  empty(): void {
    for (const known of [this.store.objects, this.promised, this.recorded, this.pins, this.hostFiles]) known.clear();
    this.lostFulls.length = 0;
    this.mayComplain = true;
  }

  #keptBy({ keepLast, keepDaily, pointInTimeWindowMs: windowMs }: Policy): (point: Point) => boolean {
    const fulls = [...this.fulls(), ...this.lostFulls].sort(compare);
    const days = new Map(fulls.map((full) => [Math.floor(full.timeMs / DAY_MS), full]));
    const kept = [...fulls.slice(-keepLast), ...(keepDaily === undefined ? [] : [...days.values()].slice(-keepDaily))];
    const withDeltas = windowMs === undefined ? kept : fulls.slice(-1);
    const pinned = new Set(this.pins.values());
    return (point) =>
      pinned.has(point) ||
      point.timeMs > Date.now() - (windowMs ?? 0) ||
      kept.some((full) => compare(full, point) === 0) ||
      withDeltas.some(({ timeline, revision }) => timeline === point.timeline && revision <= point.revision);
  }
}

export function compare(left: Point, right: Point): number {
  return left.timeline - right.timeline || left.revision - right.revision;
}
