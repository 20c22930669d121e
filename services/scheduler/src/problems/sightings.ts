import type { Notice } from '@etcd-ops/bus';
import { causeOf, explanationsOf, holdMs, OUTAGE_IDS } from './causes.ts';
import { FlapDetector } from './flapping.ts';
import { exceeds, noticeScope, problemScope, type Scope } from './impact.ts';
import type { Finding, Observation } from './observation.ts';

/** A problem has ended when it was seen to be absent for this long. One that returns sooner keeps its message. */
const CLEAR_MS = 15_000;
/** A problem that was smaller for this long is sent again when it grows. Changes that are not stored show within this time. */
const REDUCED_MS = 300_000;

export interface Sighting extends Finding {
  key: string;
  firstMs: number;
  lastMs: number;
  scope: Scope;
  /** It has lasted only as the sum of its episodes, of which the first began at this time. */
  flappingSinceMs?: number | undefined;
}

/** Remembers for how long this process has seen each cause, or its absence. */
export class Sightings {
  readonly #seen = new Map<string, Sighting>();
  readonly #flaps = new FlapDetector();
  #firing = new Map<string, Notice>();
  #unsettled = new Set<string>();
  #absentSinceMs = new Map<string, number>();
  #lastMs = 0;

  note(observation: Observation, open: readonly Notice[], nowMs: number): void {
    this.#lastMs = nowMs;
    const firing = new Map(open.map((notice) => [notice.key, notice]));
    this.#flaps.forget(new Set([...this.#firing.keys()].filter((key) => !firing.has(key))));
    this.#firing = firing;
    const present = Map.groupBy(observation.findings, causeOf);
    for (const [key, findings] of present) this.#notePresent(key, findings);
    for (const [key, { problem, lastMs }] of this.#seen) {
      // An election restarts the wait, whereas a service that keeps restarting counts as failing in between.
      if (!present.has(key) && (OUTAGE_IDS.includes(problem.id) || nowMs - lastMs >= CLEAR_MS)) this.#seen.delete(key);
    }
    const absent = open.filter((notice) => !present.has(notice.key) && observation.wouldShow(notice));
    this.#absentSinceMs = new Map(absent.map(({ key }) => [key, this.#absentSinceMs.get(key) ?? nowMs]));
    const isExplained = (one: Finding): boolean =>
      explanationsOf(one).some((key) => present.has(key) || firing.has(key));
    // The hold of a consequence begins when its cause has ended.
    for (const sighting of this.#seen.values()) if (isExplained(sighting)) sighting.firstMs = nowMs;
    this.#noteFlapping(this.present().filter((one) => !isExplained(one)));
  }

  #notePresent(key: string, findings: readonly Finding[]): void {
    const nowMs = this.#lastMs;
    const worst = findings
      .map((finding) => ({ ...finding, scope: problemScope(finding.problem) }))
      .reduce((one, other) => (other.scope.impact > one.scope.impact ? other : one));
    const { problem, scope } = worst;
    const [before, notice] = [this.#seen.get(key), this.#firing.get(key)];
    // A change against the open alert must last like a new problem.
    const trend = ({ impact }: Scope): number => (notice ? Math.sign(impact - noticeScope(notice).impact) : 0);
    // A rolling restart takes one member down after the other.
    const isSame = before?.scope.extent.join() === scope.extent.join() && trend(before.scope) === trend(scope);
    // A large fleet is judged seldom, so the watcher's time counts for what is urgent.
    const sinceMs = (OUTAGE_IDS.includes(problem.id) && Date.parse(problem.since ?? '')) || nowMs;
    this.#seen.set(key, { ...worst, key, firstMs: isSame ? before.firstMs : Math.min(sinceMs, nowMs), lastMs: nowMs });
  }

  #noteFlapping(sightings: readonly Sighting[]): void {
    this.#flaps.note(sightings, this.#lastMs);
    const firing = new Set(this.#firing.keys());
    for (const one of sightings) if (!hasLasted(one)) one.flappingSinceMs = this.#flaps.flappingSinceMs(one, firing);
    this.#unsettled = this.#flaps.unsettledKeys();
  }

  /** Returns the causes of the last observation, each with its worst problem. */
  present(): Sighting[] {
    return [...this.#seen.values()].filter(({ lastMs }) => lastMs === this.#lastMs);
  }

  has(key: string): boolean {
    return this.#seen.has(key);
  }

  /** Returns when a problem was first seen to be gone, once that has lasted. */
  endedMs(key: string): number | undefined {
    const sinceMs = this.#unsettled.has(key) ? undefined : this.#absentSinceMs.get(key);
    return sinceMs !== undefined && this.#lastMs - sinceMs >= CLEAR_MS ? sinceMs : undefined;
  }

  /** Returns the scope to which an open problem has shrunk, once that has lasted. */
  reducedScope(notice: Notice): Scope | undefined {
    const seen = this.#seen.get(notice.key);
    if (seen === undefined || this.#unsettled.has(notice.key) || seen.lastMs - seen.firstMs < REDUCED_MS) {
      return undefined;
    }
    const sent = noticeScope(notice);
    return exceeds(sent, seen.scope) && !exceeds(seen.scope, sent) ? seen.scope : undefined;
  }
}

export function hasLasted({ problem, firstMs, lastMs, flappingSinceMs }: Sighting): boolean {
  return flappingSinceMs !== undefined || lastMs - firstMs >= holdMs(problem);
}
