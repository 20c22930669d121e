import type { LoggedAlert } from '@etcd-ops/bus';
import { alertKey, hasWorsened, inhibitingKeys, inhibits, pendingMs, OUTAGE_IDS } from './causes.ts';
import { FlapDetector } from './flapping.ts';
import { compareScopes, exceeds, alertScope, problemScope, type Scope } from './impact.ts';
import type { Finding, Observation } from './observation.ts';

/** An alert is resolved once its problem has been absent for this long. If the problem returns sooner, the alert keeps firing. */
const CLEAR_MS = 15_000;
/** How long a problem must stay less severe before its alert is downgraded. If it gets worse after that, the alert is sent again. */
const REDUCED_MS = 300_000;
/**
 * The smallest jump of the wall clock (a step) that the tracker recognises. A jump is detected as a change in the difference between the
 * wall clock and the monotonic clock. Smaller changes occur simply because the two clocks are read one after the other.
 */
const CLOCK_STEP_MS_MIN = 1_000;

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
  readonly #active = new Map<string, ActiveAlert>();
  #flaps = new FlapDetector();
  #firing = new Map<string, LoggedAlert>();
  #flappingKeys = new Set<string>();
  #absentSinceMs = new Map<string, number>();
  #observedAtMs = 0;
  /** How far the wall clock was ahead of the monotonic clock at the last observation. */
  #wallAheadMs: number | undefined;

  /**
   * Shifts the recorded times when the wall clock is stepped, so that a step neither fires nor delays an alert. The tracker records
   * wall-clock times, because notifications show them.
   */
  followClock(wallAheadMs: number): void {
    const stepMs = Math.round(wallAheadMs - (this.#wallAheadMs ?? wallAheadMs));
    this.#wallAheadMs = wallAheadMs;
    if (Math.abs(stepMs) < CLOCK_STEP_MS_MIN) return;
    for (const active of this.#active.values()) {
      active.firstMs += stepMs;
      active.lastMs += stepMs;
    }
    for (const [key, sinceMs] of this.#absentSinceMs) this.#absentSinceMs.set(key, sinceMs + stepMs);
    // The flap history has times from before the step, so it starts again.
    this.#flaps = new FlapDetector();
  }

  /**
   * Records the current problems. `open` lists the firing alerts. A problem is treated as absent only if the data in which it would appear
   * could be read.
   */
  note(observation: Observation, open: readonly LoggedAlert[], nowMs: number): void {
    this.#observedAtMs = nowMs;
    const firing = new Map(open.map((alert) => [alert.key, alert]));
    // Forget the flap history of the alerts that were resolved since the last observation.
    this.#flaps.forget(new Set([...this.#firing.keys()].filter((key) => !firing.has(key))));
    this.#firing = firing;
    const present = Map.groupBy(observation.findings, alertKey);
    for (const [key, findings] of present) this.#notePresent(key, findings);
    for (const [key, { problem, lastMs }] of this.#active) {
      // Drop the pending alert for an outage as soon as the outage ends, because it may have been only a leader election. Other pending
      // alerts are kept if their problem disappears briefly, as it does in a crash loop.
      if (!present.has(key) && (OUTAGE_IDS.includes(problem.id) || nowMs - lastMs >= CLEAR_MS)) {
        this.#active.delete(key);
      }
    }
    // A firing alert counts as absent only if its problem would have been seen, and has not turned into a worse one.
    const absent = open.filter(
      (alert) => !present.has(alert.key) && observation.wouldShow(alert) && !hasWorsened(alert, observation.findings),
    );
    this.#absentSinceMs = new Map(absent.map(({ key }) => [key, this.#absentSinceMs.get(key) ?? nowMs]));
    const isInhibited = (finding: Finding): boolean =>
      finding.isExpected === true ||
      inhibitingKeys(finding).some((key) =>
        [...(present.get(key) ?? []).map(({ problem }) => problem), firing.get(key) ?? []]
          .flat()
          .some((cause) => inhibits(cause, finding.problem)),
      );
    // An alert is suppressed while another alert reports its cause. Its wait before firing begins only when that cause is resolved.
    for (const active of this.#active.values()) if (isInhibited(active)) active.firstMs = nowMs;
    this.#noteFlapping(this.present().filter((active) => !isInhibited(active)));
  }

  #notePresent(key: string, findings: readonly Finding[]): void {
    const nowMs = this.#observedAtMs;
    const worst = findings
      .map((finding) => ({ ...finding, scope: problemScope(finding.problem) }))
      .reduce((left, right) => (compareScopes(right.scope, left.scope) > 0 ? right : left));
    const { problem, scope } = worst;
    const [previous, firingAlert] = [this.#active.get(key), this.#firing.get(key)];
    // An alert fires only after its problem has lasted for some time. Restart that wait if the problem has become more or less severe than
    // its alert reported.
    const impactTrend = (one: Scope): number =>
      firingAlert ? Math.sign(compareScopes(one, alertScope(firingAlert))) : 0;
    // Also restart the wait if different members are affected, because a rolling restart takes down one member after the other.
    const isUnchanged =
      previous?.scope.extent.join() === scope.extent.join() && impactTrend(previous.scope) === impactTrend(scope);
    // Measure an outage from the start time that the watcher reports, because a large fleet is observed only at long intervals.
    // A missing `since` parses as NaN, and so falls back to the current time.
    const sinceMs = (OUTAGE_IDS.includes(problem.id) && Date.parse(problem.since ?? '')) || nowMs;
    this.#active.set(key, {
      ...worst,
      key,
      firstMs: isUnchanged ? previous.firstMs : Math.min(sinceMs, nowMs),
      lastMs: nowMs,
    });
  }

  /** Marks the alerts that fire because they flap, and records which firing alerts must not be resolved yet. */
  #noteFlapping(alerts: readonly ActiveAlert[]): void {
    this.#flaps.note(alerts, this.#observedAtMs);
    const firing = new Set(this.#firing.keys());
    for (const active of alerts) {
      if (!isDueToFire(active)) active.flappingSinceMs = this.#flaps.flappingSinceMs(active, firing);
    }
    this.#flappingKeys = this.#flaps.flappingKeys();
  }

  /** Returns the alerts whose problems were present in the last observation, each with its worst problem. */
  present(): ActiveAlert[] {
    return [...this.#active.values()].filter(({ lastMs }) => lastMs === this.#observedAtMs);
  }

  has(key: string): boolean {
    return this.#active.has(key);
  }

  /** Returns when a problem disappeared, once it has stayed absent long enough. */
  endedMs(key: string): number | undefined {
    const sinceMs = this.#flappingKeys.has(key) ? undefined : this.#absentSinceMs.get(key);
    return sinceMs !== undefined && this.#observedAtMs - sinceMs >= CLEAR_MS ? sinceMs : undefined;
  }

  /** Returns the lower severity or smaller extent of a firing alert's problem, once the improvement has lasted long enough. */
  reducedScope(alert: LoggedAlert): Scope | undefined {
    const active = this.#active.get(alert.key);
    if (active === undefined || this.#flappingKeys.has(alert.key) || active.lastMs - active.firstMs < REDUCED_MS) {
      return undefined;
    }
    const sent = alertScope(alert);
    return exceeds(sent, active.scope) && !exceeds(active.scope, sent) ? active.scope : undefined;
  }
}

export function isDueToFire({ problem, firstMs, lastMs, flappingSinceMs }: ActiveAlert): boolean {
  return flappingSinceMs !== undefined || lastMs - firstMs >= pendingMs(problem);
}
