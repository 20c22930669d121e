import { UNSTORED_MS, type HealthProblem } from '@etcd-ops/health';
import type { LoggedAlert } from '@etcd-ops/bus';
import { alertKey, hasWorsened, inhibitingKeys, pendingMs, OUTAGE_IDS } from './causes.ts';
import { FlapDetector } from './flapping.ts';
import { exceeds, alertScope, problemScope, type Scope } from './impact.ts';
import type { Finding, Observation } from './observation.ts';

/** An alert is resolved once its problem has been absent for this long. If the problem returns sooner, the alert keeps firing. */
const CLEAR_MS = 15_000;
/**
 * How long a problem must stay less severe before its alert is downgraded. After the downgrade, the alert is sent again if the problem gets
 * worse again.
 */
const REDUCED_MS = 300_000;
/**
 * The smallest jump of the wall clock (a step) that the tracker recognises. A jump is detected as a change in the difference between the
 * wall clock and the monotonic clock. Smaller changes occur simply because the two clocks are read one after the other.
 */
const CLOCK_STEP_MS_MIN = 1_000;
const CLOCK_STEPS_KEPT = 8;

/** A pending or firing alert, with the times at which its problem was first and last observed. */
export interface ActiveAlert extends Finding {
  key: string;
  firstMs: number;
  lastMs: number;
  /** How severe the problem is (`impact`), and what it affects (`extent`), such as the names of members. */
  scope: Scope;
  /** When the problem first occurred. It is set if the alert fires only because several short occurrences add up. */
  flappingSinceMs?: number | undefined;
}

/** Tracks how long each problem has been present or absent, which decides when its alert fires and is resolved. */
export class AlertTracker {
  readonly #seen = new Map<string, ActiveAlert>();
  #flaps = new FlapDetector();
  #firing = new Map<string, LoggedAlert>();
  #flappingKeys = new Set<string>();
  #absentSinceMs = new Map<string, number>();
  #lastMs = 0;
  #wallAheadMs: number | undefined;
  /** The most recent jumps of the wall clock. A timestamp below a jump's `toMs` was taken before that jump. */
  #steps: { stepMs: number; toMs: number }[] = [];

  /**
   * Shifts the recorded times when the wall clock is stepped, so that a step neither fires nor delays an alert. The tracker records
   * wall-clock times, because notifications show them.
   */
  followClock(wallAheadMs: number): void {
    const stepMs = Math.round(wallAheadMs - (this.#wallAheadMs ?? wallAheadMs));
    this.#wallAheadMs = wallAheadMs;
    if (Math.abs(stepMs) < CLOCK_STEP_MS_MIN) return;
    this.#steps = [...this.#steps, { stepMs, toMs: this.#lastMs + stepMs }].slice(-CLOCK_STEPS_KEPT);
    for (const active of this.#seen.values()) {
      active.firstMs += stepMs;
      active.lastMs += stepMs;
    }
    for (const [key, sinceMs] of this.#absentSinceMs) this.#absentSinceMs.set(key, sinceMs + stepMs);
    this.#flaps = new FlapDetector();
  }

  /**
   * Records the current problems. `open` lists the firing alerts. A problem is treated as absent only if the data in which it would appear
   * could be read.
   */
  note(observation: Observation, open: readonly LoggedAlert[], nowMs: number): void {
    this.#lastMs = nowMs;
    const firing = new Map(open.map((alert) => [alert.key, alert]));
    this.#flaps.forget(new Set([...this.#firing.keys()].filter((key) => !firing.has(key))));
    this.#firing = firing;
    const present = Map.groupBy(observation.findings, alertKey);
    for (const [key, findings] of present) this.#notePresent(key, findings);
    for (const [key, { problem, lastMs }] of this.#seen) {
      // Drop the pending alert for an outage as soon as the outage ends, because it may have been only a leader election. Other pending
      // alerts are kept if their problem disappears briefly, as it does in a crash loop.
      if (!present.has(key) && (OUTAGE_IDS.includes(problem.id) || nowMs - lastMs >= CLEAR_MS)) this.#seen.delete(key);
    }
    const absent = open.filter(
      (alert) => !present.has(alert.key) && observation.wouldShow(alert) && !hasWorsened(alert, observation.findings),
    );
    this.#absentSinceMs = new Map(absent.map(({ key }) => [key, this.#absentSinceMs.get(key) ?? nowMs]));
    const isInhibited = (one: Finding): boolean =>
      one.isExpected === true ||
      this.#isLateByStep(one.problem) ||
      inhibitingKeys(one).some((key) => present.has(key) || firing.has(key));
    // An alert is suppressed while another alert reports its cause. Its wait before firing begins only when that cause is resolved.
    for (const active of this.#seen.values()) if (isInhibited(active)) active.firstMs = nowMs;
    this.#noteFlapping(this.present().filter((one) => !isInhibited(one)));
  }

  /**
   * Returns whether backups only look late because the wall clock has jumped. A new daemon uploads nothing while it waits to take over from
   * the previous daemon, and a jump of the clock makes that pause look long.
   */
  #isLateByStep(problem: HealthProblem): boolean {
    if (problem.id !== 'not-stored' || problem.facts.failure !== undefined) return false;
    const storedMs = Date.parse(problem.since ?? '');
    const movedMs = this.#steps.reduce(
      (ms, { stepMs, toMs }) => (ms < toMs ? Math.min(ms + stepMs, toMs) : ms),
      storedMs,
    );
    return movedMs > storedMs && this.#lastMs - movedMs <= UNSTORED_MS;
  }

  #notePresent(key: string, findings: readonly Finding[]): void {
    const nowMs = this.#lastMs;
    const worst = findings
      .map((finding) => ({ ...finding, scope: problemScope(finding.problem) }))
      .reduce((one, other) => (other.scope.impact > one.scope.impact ? other : one));
    const { problem, scope } = worst;
    const [before, alert] = [this.#seen.get(key), this.#firing.get(key)];
    // An alert fires only after its problem has lasted for some time. Restart that wait if the problem has become more or less severe than
    // its alert reported.
    const trend = ({ impact }: Scope): number => (alert ? Math.sign(impact - alertScope(alert).impact) : 0);
    // Also restart the wait before firing if different members are affected, because a rolling restart takes down one member after the
    // other.
    const isSame = before?.scope.extent.join() === scope.extent.join() && trend(before.scope) === trend(scope);
    // Measure an outage from the start time that the watcher reports, because a large fleet is observed only at long intervals.
    const sinceMs = (OUTAGE_IDS.includes(problem.id) && Date.parse(problem.since ?? '')) || nowMs;
    this.#seen.set(key, { ...worst, key, firstMs: isSame ? before.firstMs : Math.min(sinceMs, nowMs), lastMs: nowMs });
  }

  #noteFlapping(alerts: readonly ActiveAlert[]): void {
    this.#flaps.note(alerts, this.#lastMs);
    const firing = new Set(this.#firing.keys());
    for (const one of alerts) if (!isDueToFire(one)) one.flappingSinceMs = this.#flaps.flappingSinceMs(one, firing);
    this.#flappingKeys = this.#flaps.flappingKeys();
  }

  /** Returns the alerts whose problems were present in the last observation, each with its worst problem. */
  present(): ActiveAlert[] {
    return [...this.#seen.values()].filter(({ lastMs }) => lastMs === this.#lastMs);
  }

  has(key: string): boolean {
    return this.#seen.has(key);
  }

  /** Returns when a problem disappeared, once it has stayed absent long enough. */
  endedMs(key: string): number | undefined {
    const sinceMs = this.#flappingKeys.has(key) ? undefined : this.#absentSinceMs.get(key);
    return sinceMs !== undefined && this.#lastMs - sinceMs >= CLEAR_MS ? sinceMs : undefined;
  }

  /** Returns the lower severity or smaller extent of a firing alert's problem, once the improvement has lasted long enough. */
  reducedScope(alert: LoggedAlert): Scope | undefined {
    const seen = this.#seen.get(alert.key);
    if (seen === undefined || this.#flappingKeys.has(alert.key) || seen.lastMs - seen.firstMs < REDUCED_MS) {
      return undefined;
    }
    const sent = alertScope(alert);
    return exceeds(sent, seen.scope) && !exceeds(seen.scope, sent) ? seen.scope : undefined;
  }
}

export function isDueToFire({ problem, firstMs, lastMs, flappingSinceMs }: ActiveAlert): boolean {
  return flappingSinceMs !== undefined || lastMs - firstMs >= pendingMs(problem);
}
