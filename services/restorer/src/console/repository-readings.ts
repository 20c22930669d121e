import { setTimeout as delay } from 'node:timers/promises';
import { serverOf, type RepositoryReading } from '@etcd-ops/health';
import type { ClusterReport } from '@etcd-ops/bus';
import { endsWithin, monotonicMs, stretched, withTimeout } from '@etcd-ops/core';

/**
 * The interval between inspections of a repository. An inspection lists the newest objects in each folder, and is the only way to detect
 * changes that other programs make to a store. Each instance of the restorer inspects every repository, and so adds to the requests.
 */
const PERIOD_MS = 10 * 60_000;
/** In a large fleet, the inspection interval is this value times the number of clusters. For a thousand clusters, that is one hour. */
const PERIOD_MS_PER_CLUSTER = 3_600;
/** The shorter inspection interval for a repository with a problem, so that the status shows soon when the problem is fixed. */
const TROUBLED_PERIOD_MS = 60_000;
/** The problems that may last until retention deletes their backups. They do not shorten the inspection interval. */
export const LASTING = new Set(['gap']);
/** A repository that has received new deltas gets this many probes per inspection interval. */
const PROBES_IN_PERIOD = 12;
/**
 * The pause between two inspections. The pause `short` applies to the probes, and to the first inspection of each repository. First
 * inspections are urgent, because no heartbeat is sent to external monitoring until every repository has been inspected.
 */
const PAUSE_MS = { usual: 250, short: 25 };
/** Limits for `confirm`: the clusters per call, the timeout, and how long a result that arrived after the timeout stays usable. */
const CONFIRM = { clusters: 20, waitMs: 2_500, usableMs: 20_000 };
/** An inspection that takes longer than this continues in the background, while repositories in other stores are inspected. */
const SLOW_MS = 2_000;
/** The maximum number of stores that are inspected at the same time. */
const READINGS_MAX = 32;
/** How long `refresh` waits for an inspection. If the store is slower, the result goes into the next report. */
const REFRESH_WAIT_MS = 500;
/** The kinds of tasks that may create or resolve problems in a repository. */
const RELEVANT_TASKS = ['full', 'verify'];

/** The functions that inspect the repository of one cluster. They must not reject. */
export interface RepositorySource {
  /**
   * Inspects the whole repository. Returns undefined if the inspection gave no result.
   * @param recent The result of the previous inspection. It is passed if that result has a problem, and the problem is the only reason for
   * inspecting again early.
   */
  read(report: ClusterReport, recent: RepositoryReading | undefined): Promise<RepositoryReading | undefined>;
  /** Runs a probe. Returns true if the last inspection found nothing to repair, and the result of that inspection is still valid. */
  confirm(report: ClusterReport): Promise<boolean>;
}

interface RepositoryState {
  source: RepositorySource;
  reading?: RepositoryReading | undefined;
  /** The `taskFingerprint` at the last inspection. When the fingerprint changes, a new inspection is due. */
  tasks?: string | undefined;
  /** When the last inspection began. */
  readMs: number;
  /** When an inspection or a probe last listed the store. `revision` is the newest revision uploaded by then. */
  checkedMs: number;
  revision?: number | undefined;
  /** True if the store did not respond to `confirm` in time. The cached inspection result is not trusted until the store responds. */
  isOverdue?: boolean;
  running?: Promise<void> | undefined;
}

/** `read` inspects the whole repository, `repeat` does so ahead of schedule because of a problem, and `probe` is the cheap check. */
type Work = 'read' | 'repeat' | 'probe';

/** Schedules the inspections of all repositories, one at a time per store, and caches their results for the cluster reports. */
export class RepositoryReadings {
  readonly #createSource: () => RepositorySource;
  readonly #signal: AbortSignal;
  readonly #states = new Map<string, RepositoryState>();
  #due = new Map<string, { line: ClusterReport; work: Work; nowMs: number }>();
  readonly #busyStores = new Set<string>();
  #isRunningChecks = false;
  #periodMs = PERIOD_MS;
  /** A call of `confirm` that is still running, although its request has timed out. */
  #lateConfirm: { which: true | string; beganMs: number; ended: Promise<boolean> } | undefined;

  constructor(open: () => RepositorySource, signal: AbortSignal) {
    this.#createSource = open;
    this.#signal = signal;
  }

  /** The interval at which `refresh` runs a probe on the repository of a busy cluster. */
  get probePeriodMs(): number {
    return this.#periodMs / PROBES_IN_PERIOD;
  }

  /**
   * Starts the repository inspections that are due, given the reports of all clusters.
   * @param isShown False if no client has requested the reports, and only the background repairs need them. A probe then replaces the
   * periodic inspection.
   */
  async refresh(reports: readonly ClusterReport[], nowMs: number, isShown = true): Promise<void> {
    const names = new Set(reports.map(({ cluster }) => cluster));
    for (const cluster of this.#states.keys()) if (!names.has(cluster)) this.#states.delete(cluster);
    this.#periodMs = Math.max(PERIOD_MS, reports.length * PERIOD_MS_PER_CLUSTER);
    this.#due = new Map();
    for (const report of this.#oldestFirst(reports)) {
      const work = this.#dueWork(report, nowMs, isShown);
      if (work !== undefined) this.#due.set(report.cluster, { line: report, work, nowMs });
    }
    if (this.#isRunningChecks || this.#due.size === 0) return;
    // A single due check is worth a short wait, so that this report already has its result. With more, the wait would not help.
    const isOnlyOneDue = this.#due.size === 1;
    const read = this.#runDueChecks();
    if (isOnlyOneDue) await withTimeout(read, stretched(REFRESH_WAIT_MS), { ref: false });
  }

  /** Checks the cached results of one cluster or, with `true`, the oldest ones against the stores. Returns whether it ended in time. */
  async confirm(reports: readonly ClusterReport[], which: true | string, nowMs: number): Promise<boolean> {
    const chosen = this.#oldestFirst(reports)
      .filter(({ cluster }) => which === true || cluster === which)
      .slice(0, CONFIRM.clusters);
    const probe = async (report: ClusterReport): Promise<void> => {
      // A running inspection may have listed the store before this request arrived, so wait for it and then start a new check.
      await this.#stateOf(report).running;
      await this.#startOrJoinCheck(report, 'probe', nowMs);
    };
    const beganMs = monotonicMs();
    // A repeated request joins the check that timed out, so that a slow store can still be confirmed.
    const late =
      this.#lateConfirm?.which === which && beganMs - this.#lateConfirm.beganMs < CONFIRM.usableMs
        ? this.#lateConfirm
        : undefined;
    const ended = late?.ended ?? Promise.all(chosen.map(probe)).then(() => true);
    const hasEnded = await endsWithin(ended, stretched(CONFIRM.waitMs), { ref: false });
    this.#lateConfirm = hasEnded ? undefined : (late ?? { which, beganMs, ended });
    // After a timeout, the repositories whose check is still running are overdue.
    for (const state of hasEnded ? [] : chosen.map((report) => this.#stateOf(report))) {
      state.isOverdue = state.running !== undefined;
    }
    return hasEnded;
  }

  /** Adds the result of the last repository inspection to a cluster's report. */
  addTo(report: ClusterReport): ClusterReport {
    const { reading, checkedMs = 0, isOverdue = false } = this.#states.get(report.cluster) ?? {};
    if (reading === undefined) return report;
    // Keep the result valid for longer than one interval, because the next inspection may be queued behind those of other clusters.
    // An overdue result has expired already.
    const expiresMs = checkedMs + (isOverdue ? 0 : 1.5 * this.#periodMs);
    return { ...report, repository: { ...reading, expiresAt: new Date(expiresMs).toISOString() } };
  }

  /** Marks the cached result as outdated after the repository has changed, so that the next report inspects the repository again. */
  forget(cluster: string): void {
    const state = this.#states.get(cluster);
    if (state !== undefined) state.tasks = undefined;
  }

  /** Discards everything about a removed cluster. The repair would otherwise report a new repository with its name as a loss. */
  remove(cluster: string): void {
    this.#states.delete(cluster);
    this.#due.delete(cluster);
  }

  #stateOf({ cluster }: ClusterReport): RepositoryState {
    const state = this.#states.get(cluster) ?? { source: this.#createSource(), readMs: 0, checkedMs: 0 };
    this.#states.set(cluster, state);
    return state;
  }

  /** Returns the reports of the clusters that may have backups, the least recently checked first. */
  #oldestFirst(reports: readonly ClusterReport[]): ClusterReport[] {
    // Also include a cluster whose changes are being captured, because it may have older backups of which NATS has no record.
    const stored = reports.filter(({ durable, last, capture }) => (durable ?? last['full'] ?? capture) !== undefined);
    return stored.toSorted((left, right) => this.#stateOf(left).checkedMs - this.#stateOf(right).checkedMs);
  }

  #dueWork(report: ClusterReport, nowMs: number, isShown: boolean): Work | undefined {
    const { tasks, reading, readMs, checkedMs, revision, running } = this.#stateOf(report);
    if (running !== undefined) return undefined;
    // Intervals are aligned to the clock, so that all instances of this service read at about the same time and report the same state.
    const isNewPeriod = (periodMs: number): boolean => Math.floor(nowMs / periodMs) !== Math.floor(readMs / periodMs);
    if (tasks !== taskFingerprint(report) || (isShown && isNewPeriod(this.#periodMs))) return 'read';
    const isBroken = reading?.invariants === undefined || Object.values(reading.invariants).includes('no');
    const isTroubled = isBroken || (isShown && reading.problems.some(({ id }) => !LASTING.has(id)));
    if (isTroubled && isNewPeriod(TROUBLED_PERIOD_MS)) return 'repeat';
    // A repository that has received new revisions is probed more often than an idle one.
    const pauseMs = revision === report.durable?.revision ? this.#periodMs : this.probePeriodMs;
    // Also run the probe if the clock has jumped forwards or backwards. After a jump, the expiry time of the cached inspection result is
    // wrong, and the probe renews it.
    return Math.abs(nowMs - checkedMs) >= pauseMs ? 'probe' : undefined;
  }

  async #runDueChecks(): Promise<void> {
    this.#isRunningChecks = true;
    while (!this.#signal.aborted && this.#busyStores.size < READINGS_MAX) {
      const next = [...this.#due.values()].find(({ line: report }) => !this.#busyStores.has(serverOf(report)));
      if (next === undefined) break;
      const { line: report, work, nowMs } = next;
      const pauseMs = work === 'probe' || this.#stateOf(report).reading === undefined ? PAUSE_MS.short : PAUSE_MS.usual;
      this.#due.delete(report.cluster);
      this.#busyStores.add(serverOf(report));
      const ended = this.#startOrJoinCheck(report, work, nowMs).finally(() => {
        this.#busyStores.delete(serverOf(report));
        // The loop may have ended because only this store had work left, so start it again.
        if (!this.#isRunningChecks) void this.#runDueChecks();
      });
      await withTimeout(ended, SLOW_MS, { ref: false });
      if (this.#due.size > 0) await delay(pauseMs, undefined, { ref: false });
    }
    this.#isRunningChecks = false;
  }

  #startOrJoinCheck(report: ClusterReport, work: Work, nowMs: number): Promise<void> {
    const state = this.#stateOf(report);
    return (state.running ??= inspectOrProbe(state, report, work, nowMs).finally(() => (state.running = undefined)));
  }
}

async function inspectOrProbe(state: RepositoryState, report: ClusterReport, work: Work, nowMs: number): Promise<void> {
  // A probe that fails leads to a complete inspection.
  if (work !== 'probe' || !(await state.source.confirm(report))) {
    const recent = work === 'repeat' ? state.reading : undefined;
    state.tasks = taskFingerprint(report);
    state.readMs = nowMs;
    state.reading = await state.source.read(report, recent);
    // `read` returned the previous result without listing the store, so `checkedMs` must not advance.
    if (recent !== undefined && state.reading === recent) return;
  }
  state.checkedMs = nowMs;
  state.isOverdue = false;
  state.revision = report.durable?.revision;
}

function taskFingerprint({ durable, last }: ClusterReport): string {
  return [durable?.timeline, ...RELEVANT_TASKS.map((kind) => last[kind]?.at)].join();
}
