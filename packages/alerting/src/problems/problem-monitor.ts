/**
 * Reports the problems that `status` shows through notifications, a heartbeat and a metric. It uses the terms of Prometheus alerting.
 *
 * 1. An *observation* is the result of `judgeCluster` for the facts of a *survey* of all clusters. The metrics show it without delay. The
 *    heartbeat is called only right after an observation that has listed the stores, and has found every cluster protected.
 * 2. Problems with the same cause form one alert. An alert is *pending* at first, so that a restart sends no notification (causes.ts,
 *    alert-tracker.ts).
 * 3. If the problem persists, the alert is *firing*, and gets an entry in the *notification log*. The announcer claims the entry, sends the
 *    alert, and records each channel that accepted it. A *resolved* alert is sent in the same way, and then removed from the log.
 * 4. The alerts of several clusters may form a *group*, for example when their shared store fails. They fire together. A program gets one
 *    event per alert, and a chat gets one message for the group (alert-groups.ts).
 *
 * Only the *active sender* sends notifications. In a fleet, that is the scheduler that holds the lease, and the log is in NATS. Among
 * daemons, it is the active daemon, or every standby if no daemon is active. Their log is in the repository (daemon-monitor.ts in the
 * package daemon).
 *
 * Guarantees:
 * - An alert is resolved only when its source was read and does not show the problem. An unknown state resolves nothing.
 * - Sending works without NATS, the store and the local disk. If the log is unavailable, a notification may be repeated, but is not lost.
 * - An alert is recorded before it is sent, so after a crash it is repeated with the same id.
 * - Nothing is evaluated unless a receiver or a heartbeat is configured, or the metrics are scraped.
 */
import type { Health, LastStored } from '@etcd-ops/health';
import { describeError, isStoreOutageCode, monotonicMs, repeatEvery, stretched, withTimeout } from '@etcd-ops/core';
import type { Clock, Logger, Metrics } from '@etcd-ops/service-kit';
import { HEALTH_LEVELS, INVARIANT_IDS, OUTCOME_IDS, worstLevel } from '@etcd-ops/texts';
import { createHistoryMetrics, createProblemMetrics } from '../metrics/alert-metrics.ts';
import { forgetLastStored, noteLastStored, noteLosses } from '../metrics/repository-metrics.ts';
import { Heartbeat } from '../notify/heartbeat.ts';
import { eventsWanted, hasReceiver, type Notifications } from '../notify/notification-settings.ts';
import { Sender } from '../notify/sender.ts';
import type { CommandContext, Wording } from '../notify/wording.ts';
import { Announcer } from './announcer.ts';
import type { NotificationLog } from './notification-log.ts';
import { partialObservation, SurveyJudge, type Finding, type Observation } from './observation.ts';
import type { Survey } from './survey.ts';

/** The pause between two observations. It grows by `each` per cluster, because an observation reads the state of every cluster. */
const PAUSE_MS = { min: 5_000, each: 25, max: 25_000 };
const STEP_MS = 1_000;
/** How long a metrics scrape waits for a new observation. After this time, the scrape gets the results of the previous one. */
const SCRAPE_WAIT_MS = 2_000;
/**
 * The grace period after a restart for tasks that failed before the restart. Users often restart after fixing the cause, so a task gets
 * this long for another attempt before its alert becomes pending.
 */
const RETRY_WAIT_MS = 900_000;

/** What a standby reads from the repository for its metrics. */
interface StandbyReading {
  cluster: string;
  health: Health;
  lastStored: LastStored | undefined;
}

export interface MonitorOptions {
  settings: Notifications | undefined;
  /** Gathers the facts about all clusters. With `confirm`, the stores are listed first. */
  survey: (confirm?: true) => Promise<Survey>;
  /** Returns a value that changes each time this process becomes the active sender, or undefined while another process is the sender. */
  term: () => unknown;
  notificationLog: NotificationLog;
  /** Supplies the connection flags for the commands that notifications suggest. */
  reach: CommandContext;
  logger: Logger;
  clock: Clock;
}

export class ProblemMonitor {
  /**
   * The sender, or undefined if no receiver is configured. Events from the task history use the same sender, so that one minimum interval
   * applies to all notifications.
   */
  readonly sender: Sender | undefined;
  readonly wording: Wording;
  readonly #options: MonitorOptions;
  readonly #announcer: Announcer | undefined;
  readonly #started: { wallMs: number; monotonicMs: number };
  readonly #judge = new SurveyJudge();
  #latest = partialObservation([]);
  #observedAtMs = -Infinity;
  #observing: Promise<void> | undefined;
  #cannotObserve = false;
  #heartbeat: Heartbeat | undefined;
  /** When a health check last found that the heartbeat may be sent. */
  #confirmedAtMs = -Infinity;

  constructor(options: MonitorOptions) {
    const { settings, reach, notificationLog, clock, logger } = options;
    this.#options = options;
    this.#started = { wallMs: clock.now(), monotonicMs: monotonicMs(clock) };
    this.wording = { ...reach, language: settings?.language ?? 'en' };
    if (settings === undefined || !hasReceiver(settings)) return;
    this.sender = new Sender({ settings, clock, logger });
    // Without a subscription to problems or failures, no alert is ever sent, so no announcer is needed.
    if (!this.sendsProblems && !eventsWanted(settings).includes('failure')) return;
    // Send alerts with the event type `failure`, unless the setting `on` lists `problem`. An older receiver may reject an event type that
    // its schema does not have.
    const what = settings.on?.includes('problem') === true ? 'problem' : 'failure';
    const onError = (error: unknown): void => this.#noteFailure(error);
    this.#announcer = new Announcer({
      notificationLog,
      sender: this.sender,
      what,
      wording: this.wording,
      clock,
      onError,
    });
  }

  get isActiveSender(): boolean {
    return this.#options.term() !== undefined;
  }

  get heartbeatRefusals(): Heartbeat['refusals'] {
    return this.#heartbeat?.refusals ?? [];
  }

  get sendsProblems(): boolean {
    const { settings } = this.#options;
    return settings !== undefined && hasReceiver(settings) && eventsWanted(settings).includes('problem');
  }

  /**
   * Serves the metrics of outcomes, problems and the last backups, and counts notifications. Returns a function that stops serving these
   * metrics.
   * @param readAsStandby Reads the repository on a standby, whose own observations do not.
   */
  addTo(metrics: Metrics, readAsStandby?: () => Promise<StandbyReading | undefined>): () => void {
    const historyGauges = createHistoryMetrics(metrics);
    const { notifications, ...gauges } = createProblemMetrics(metrics);
    this.sender?.countIn(notifications);
    return metrics.onScrape(async () => {
      const { clock } = this.#options;
      let standbyReading = undefined as StandbyReading | undefined;
      const readings = Promise.all([
        monotonicMs(clock) >= this.#nextObservationMs ? this.#observe() : undefined,
        readAsStandby?.().then((reading) => (standbyReading = reading)),
      ]);
      await withTimeout(readings, stretched(SCRAPE_WAIT_MS), { clock });
      const { findings, lastStored = [] } = this.#latest;
      if (readAsStandby !== undefined) forgetLastStored(historyGauges);
      for (const [cluster, last] of lastStored) noteLastStored(historyGauges, cluster, last);
      for (const [cluster, one] of this.#latest.health ?? []) noteLosses(historyGauges, cluster, one);
      const health = new Map<string, Pick<Health, 'outcomes' | 'invariants'>>(this.#latest.health);
      if (standbyReading !== undefined) {
        const { cluster, lastStored: last } = standbyReading;
        if (last !== undefined) noteLastStored(historyGauges, cluster, last);
        health.set(cluster, withNewerProblems(standbyReading.health, this.#latest.health?.get(cluster)));
      }
      for (const gauge of Object.values(gauges)) gauge.reset();
      for (const [cluster, { outcomes, invariants }] of health) {
        for (const outcome of OUTCOME_IDS) {
          gauges.outcome.set({ cluster, outcome }, HEALTH_LEVELS.indexOf(outcomes[outcome]));
        }
        for (const id of INVARIANT_IDS) {
          if (invariants[id] !== 'unknown') gauges.invariant.set({ cluster, id }, Number(invariants[id] === 'yes'));
        }
      }
      for (const { cluster = '', problem } of findings) {
        gauges.problem.set({ cluster, id: problem.id, severity: problem.severity }, 1);
      }
      // A problem of the services that only explains the outcomes of the clusters must not page a second time.
      const own = findings.filter(
        ({ cluster, problem }) => cluster === undefined && !(problem.isOverdue && health.size > 0),
      );
      const level = worstLevel(['good', ...own.map(({ problem }) => problem.severity)]);
      gauges.outcome.set({ cluster: '', outcome: 'current' }, HEALTH_LEVELS.indexOf(level));
    });
  }

  /**
   * Returns whether the notification about a failed task is suppressed because an alert reports the same problem. Nothing is suppressed if
   * the setting `on` lists `failure`.
   */
  covers(finding: Finding): boolean {
    if (this.#options.settings?.on !== undefined || this.#cannotObserve || this.#announcer === undefined) return false;
    // Also suppress a failure if other clusters have the same cause. The failure persists until the task succeeds, so it is sent later,
    // together with the alerts of those clusters.
    return this.#announcer.covers(finding) || this.#latest.isShared?.(finding) === true;
  }

  noteEvent(finding: Finding, channels: readonly string[]): void {
    if (this.sendsProblems) this.#announcer?.noteEvent(finding, channels);
  }

  /** Observes and sends until the signal is aborted. It never rejects, because a failure of the monitoring must not stop the backups. */
  async run(signal: AbortSignal): Promise<void> {
    const { settings, notificationLog, term, clock, logger } = this.#options;
    const announcer = this.#announcer;
    const heartbeat = settings?.heartbeat && new Heartbeat(settings.heartbeat, { ...settings, clock, logger });
    if (announcer === undefined && heartbeat === undefined) return;
    this.#heartbeat = heartbeat;
    await notificationLog.load();
    const repeat = (work: () => Promise<void>): Promise<void> =>
      repeatEvery(() => work().catch((error: unknown) => this.#noteFailure(error)), {
        everyMs: STEP_MS,
        clock,
        signal,
      });
    // Checking health and sending run in separate loops, so that a slow receiver does not delay the checks. The checks are not awaited,
    // because NATS may hang.
    await Promise.all([
      repeat(async () => {
        // The heartbeat is called only shortly after an observation has confirmed that the backups are current.
        if (monotonicMs(clock) - this.#confirmedAtMs < PAUSE_MS.min) await heartbeat?.beat(signal);
        if (monotonicMs(clock) >= this.#nextObservationMs || this.#awaitsConfirmation) void this.#observe();
      }),
      announcer && repeat(() => announcer.step(term(), signal)),
    ]);
    await announcer?.flush();
  }

  /** Sends the problems of a process that is about to exit, after `run` has ended. */
  async sendLast(survey: Survey, signal: AbortSignal): Promise<void> {
    await this.#observing;
    this.#announce(this.#judged(survey));
    // Any term allows sending, and `true` fires the pending alerts at once.
    await this.#announcer?.step('last', signal, true);
    await this.#announcer?.flush();
  }

  /**
   * True if a heartbeat is due, and all its conditions are met except the check of the stores. That check comes last, because it costs
   * requests to the stores.
   */
  get #awaitsConfirmation(): boolean {
    return this.#latest.isCurrent && this.#heartbeat?.isDue === true;
  }

  get #nextObservationMs(): number {
    const { min, each, max } = PAUSE_MS;
    return (
      this.#observedAtMs + (this.#cannotObserve ? max : Math.min(Math.max(min, this.#latest.clusters * each), max))
    );
  }

  /** Starts an observation, or joins the one that is in progress. */
  #observe(): Promise<void> {
    return (this.#observing ??= this.#observeNow().finally(() => (this.#observing = undefined)));
  }

  async #observeNow(): Promise<void> {
    const { survey, clock } = this.#options;
    const confirm = this.#awaitsConfirmation || undefined;
    try {
      this.#latest = this.#judged(await survey(confirm));
      if (confirm && this.#latest.isCurrent) this.#confirmedAtMs = monotonicMs(clock);
      this.#cannotObserve = false;
    } catch (error) {
      this.#latest = partialObservation([]);
      this.#noteFailure(error);
    }
    this.#announce(this.#latest);
    this.#observedAtMs = monotonicMs(clock);
  }

  #judged(survey: Survey): Observation {
    const { clock } = this.#options;
    return this.#judge.judge(survey, { nowMs: clock.now(), monotonicMs: monotonicMs(clock) });
  }

  /**
   * Passes an observation to the announcer, which sends the alerts. A receiver that subscribes only to failed tasks is also sent the alert
   * about an unreachable store. It would otherwise get no notification, because tasks wait instead of failing while their store is
   * unreachable.
   */
  #announce(observation: Observation): void {
    const findings = observation.findings.filter(
      ({ problem: { facts } }) =>
        this.sendsProblems ||
        ('failure' in facts && facts.failure !== undefined && isStoreOutageCode(facts.failure.code)),
    );
    const marked = findings.map((finding) => (this.#awaitsRetry(finding) ? { ...finding, isExpected: true } : finding));
    this.#announcer?.note({ ...observation, findings: marked });
  }

  /** Returns whether a task failed before this process started, and still has time for another attempt. */
  #awaitsRetry({ problem }: Finding): boolean {
    return (
      problem.id === 'task-fails' &&
      Date.parse(problem.facts.failure.at ?? '') < this.#started.wallMs &&
      monotonicMs(this.#options.clock) - this.#started.monotonicMs < RETRY_WAIT_MS
    );
  }

  #noteFailure(error: unknown): void {
    if (!this.#cannotObserve) {
      this.#options.logger.warn('problems-unjudged', { reason: describeError(error) });
    }
    this.#cannotObserve = true;
  }
}

/** A standby may have read the repository minutes ago. What it has observed since overrides that reading wherever it is worse. */
function withNewerProblems(read: Health, observed: Health | undefined): Pick<Health, 'outcomes' | 'invariants'> {
  const worse = OUTCOME_IDS.flatMap((id) => {
    const level = observed?.outcomes[id] ?? 'unknown';
    return level === 'unknown' ? [] : [[id, worstLevel([level, read.outcomes[id]])] as const];
  });
  const broken = Object.entries(observed?.invariants ?? {}).filter(([, truth]) => truth === 'no');
  return {
    outcomes: { ...read.outcomes, ...Object.fromEntries(worse) },
    invariants: { ...read.invariants, ...Object.fromEntries(broken) },
  };
}
