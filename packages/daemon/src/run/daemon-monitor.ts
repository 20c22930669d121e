import { join } from 'node:path';
import { databaseBytes, QuotaCache, type Assessment } from '@etcd-ops/health/members';
import { summarizeLease } from '@etcd-ops/health';
import { clusterKey, clusterSpecs, type ClusterSpec } from '@etcd-ops/bus';
import {
  answerWithin,
  Identities,
  isEtcdOpsError,
  monotonicMs,
  openStore,
  systemClock,
  type ObjectStore,
} from '@etcd-ops/core';
import {
  blindSurvey,
  noDaemonSurvey,
  NotificationLog,
  ProblemMonitor,
  repositoryLog,
  surveyServices,
  withFacts,
  type CommandContext,
  type Monitoring,
  type Survey,
} from '@etcd-ops/alerting';
import { createSchedulerMetrics } from '@etcd-ops/scheduler';
import type { Metrics } from '@etcd-ops/service-kit';
import { FenceFiles, WriterPoll } from '@etcd-ops/writer';
import { keepDeletingStoredBacklogs } from '../backlog/delete-stored-backlogs.ts';
import { announceStandby } from '../standby/announce-standby.ts';
import { attendFences } from './attend-fences.ts';
import { HostProblems, NOTHING_SURVEYED } from './host-problems.ts';
import { readHostFilesFailures } from './host-files-alert.ts';
import { startLastingDaemon } from './lasting-daemon.ts';
import { readStandbyFacts, StandbyHealth } from '../standby/standby-health.ts';
import { assess, StandbyObserver } from '../standby/standby-observer.ts';
import type { Daemon, DaemonOptions } from './start-daemon.ts';
import { DiskObserver } from './disk-observer.ts';

export interface DaemonMonitorOptions extends Pick<
  DaemonOptions,
  'stateDir' | 'notifications' | 'logger' | 'nats' | 'identityFiles' | 'identityCommand'
> {
  /** The only cluster of a daemon that was started with `etcd-ops snapshot`. Other daemons may back it up to the same repository. */
  cluster?: ClusterSpec;
  isStandby?: boolean;
  /** Supplies the flags for the commands that alerts suggest, so that those commands reach the right cluster. */
  reach: CommandContext;
}

/** Timeout for the final alert that a failed daemon sends before it exits. */
const LAST_MESSAGE_MS = 20_000;
/** Timeout for writing the shared alert log to the store during shutdown. */
const STORE_WAIT_MS = 3_000;
/** Timeout for querying NATS while the disk is full, because NATS may hang in that state. */
const FULL_DISK_WAIT_MS = 3_000;
/**
 * How often this monitor polls the etcd members of a cluster for which deltas are turned off. With many such clusters, the interval grows,
 * so that at most two clusters are polled per second.
 */
const MEMBER_POLL_MS = { min: 10_000, each: 500 };

/**
 * Evaluates a daemon's health and sends alerts for as long as the process lives. This includes the time as a standby, and the time while
 * the private NATS is down. With an external NATS, this class sends no alerts, because the scheduler service sends them, as in a fleet.
 */
export class DaemonMonitor implements AsyncDisposable {
  /** Cached readers of the writer records and the fence files, shared with the election. Undefined without a `cluster`. */
  readonly shared: { writers: WriterPoll; fenceFiles: FenceFiles } | undefined;
  readonly #options: DaemonMonitorOptions;
  readonly #hostProblems: HostProblems | undefined;
  readonly #disk: DiskObserver;
  readonly #monitor: ProblemMonitor;
  readonly #standby: StandbyObserver | undefined;
  readonly #stop = new AbortController();
  readonly #abortStore = new AbortController();
  /** Undefined with an external NATS, where this process sends no alerts. */
  readonly #alertLoop: Promise<void> | undefined;
  readonly #hostLoops: Promise<unknown>;
  readonly #memberPolls = new Map<string, { dueMs: number; members?: Assessment | undefined }>();
  readonly #quotas = new QuotaCache();
  #store: Promise<ObjectStore> | undefined;
  #daemon: Daemon | undefined;
  /** The error with which the daemon failed, for the final alert. */
  #failure: unknown;

  constructor(options: DaemonMonitorOptions) {
    const { cluster, isStandby = false, stateDir, notifications: settings, logger, reach, nats } = options;
    this.#options = options;
    const store = (): Promise<ObjectStore> => this.#openStore();
    // Other hosts may send alerts for this cluster too, so the log of sent alerts is also kept in the repository.
    const sharesAlertLog = cluster !== undefined && (isStandby || cluster.store.provider !== 'Local');
    if (cluster !== undefined) {
      const writers = new WriterPoll(cluster.name, store, systemClock);
      this.shared = { writers, fenceFiles: new FenceFiles(stateDir, cluster) };
      this.#hostProblems = new HostProblems({ cluster, stateDir, ...this.shared, clock: systemClock });
      this.#standby = isStandby ? new StandbyObserver(cluster, writers, systemClock) : undefined;
    }
    this.#disk = new DiskObserver(stateDir, cluster);
    const notificationLog = new NotificationLog({
      shared: sharesAlertLog ? this.#hostProblems?.unlessReporting(repositoryLog(cluster, store)) : undefined,
      file: join(stateDir, 'notices.json'),
    });
    // Without a running daemon, this host sends alerts if it stands in for the active daemon, or has a problem or an alert of its own.
    const sendsAsStandby = (): boolean =>
      this.#standby?.isActiveSender === true ||
      this.#hostProblems?.isReporting === true ||
      this.#disk.problem !== undefined ||
      notificationLog.hasAlertOfHost;
    this.#monitor = new ProblemMonitor({
      settings,
      survey: async (confirm) => {
        const role = { isStandby: this.#daemon === undefined && isStandby };
        const survey = await (this.#hostProblems?.addTo(() => this.#survey(confirm), role) ?? this.#survey(confirm));
        return await this.#disk.addTo(survey, this.#stop.signal);
      },
      // A new value shows that this host has just become the sender of alerts. It is undefined while this host sends none.
      term: () => this.#daemon ?? (sendsAsStandby() ? 'standby' : undefined),
      notificationLog,
      reach,
      logger,
      clock: systemClock,
    });
    this.#alertLoop = nats === undefined ? this.#monitor.run(this.#stop.signal) : undefined;
    const clusters = (): readonly ClusterSpec[] => (cluster === undefined ? (this.#daemon?.specs() ?? []) : [cluster]);
    const identities = () => Identities.from({ files: options.identityFiles ?? [], command: options.identityCommand });
    this.#hostLoops = Promise.allSettled([
      attendFences(clusters, options, this.#stop.signal),
      keepDeletingStoredBacklogs({ stateDir, clusters, identities, logger, signal: this.#stop.signal }),
      ...(isStandby && cluster && this.shared
        ? [announceStandby(cluster, { ...this.shared, stateDir }, this.#stop.signal)]
        : []),
    ]);
  }

  /** Serves the metrics for outcomes, problems and the latest backups while the scheduler, which normally does so, is not running. */
  addTo(metrics: Metrics): void {
    // A standby runs no scheduler, but exports the same series.
    createSchedulerMetrics(metrics);
    const [{ cluster }, writers] = [this.#options, this.shared?.writers];
    const health = cluster && writers && new StandbyHealth(() => readStandbyFacts(cluster, writers), systemClock);
    this.#monitor.addTo(metrics, async () => {
      const read = await health?.read();
      return cluster && read && { cluster: cluster.name, ...read };
    });
  }

  /** Starts a daemon as `startLastingDaemon` does, and observes it until it ends. */
  async startDaemon(options: DaemonOptions): Promise<Daemon> {
    const monitoring: Monitoring = { reach: this.#options.reach, monitor: this.#alertLoop && this.#monitor };
    const daemon = await startLastingDaemon({ ...options, monitoring }).catch((error: unknown) => {
      // Alert only on NATS and disk errors. Other startup errors are usage mistakes, such as starting a second daemon with the same state
      // directory.
      if (isEtcdOpsError(error) && /^(?:BUS|DISK)_/.test(error.code)) this.#failure = error;
      throw error;
    });
    this.#daemon = daemon;
    this.#failure = undefined;
    void daemon.ended
      .catch((error: unknown) => void (this.#failure = error))
      .finally(() => {
        this.#daemon = undefined;
        this.#standby?.noteAttended();
      });
    return daemon;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    using _timer = setTimeout(() => this.#abortStore.abort(), STORE_WAIT_MS);
    await this.#alertLoop;
    await this.#hostLoops;
    if (this.#failure !== undefined && this.#alertLoop !== undefined) {
      // oxlint-disable-next-line etcd-ops/no-plain-timeout -- The daemon must exit before systemd's stop timeout.
      const signal = AbortSignal.timeout(LAST_MESSAGE_MS);
      await this.#monitor.sendLast(await this.#disk.addTo(await this.#lastSurvey(), signal), signal);
    }
    this.#abortStore.abort();
    await this.#store?.then((store) => store.close?.()).catch(() => undefined);
  }

  /** Describes a daemon that has failed. Each start of a crash loop is short, so only the lease shows how long no writer has run. */
  async #lastSurvey(): Promise<Survey> {
    const [{ cluster }, writers, survey] = [this.#options, this.shared?.writers, noDaemonSurvey(this.#failure)];
    const entries = await writers?.read({ signal: this.#abortStore.signal }).catch(() => undefined);
    if (cluster === undefined || entries === undefined) return survey;
    return withFacts(survey, cluster.name, { lease: summarizeLease(entries, writers!.clockAheadMs) });
  }

  #openStore(): Promise<ObjectStore> {
    return (this.#store ??= openStore(this.#options.cluster!.store, { signal: this.#abortStore.signal }).catch(
      (error: unknown) => {
        this.#store = undefined;
        throw error;
      },
    ));
  }

  /** Surveys the services, or the repository if no daemon runs. With `confirm`, cached states are first checked against the store. */
  async #survey(confirm?: true): Promise<Survey> {
    const daemon = this.#daemon;
    if (daemon === undefined) return (await this.#standby?.survey()) ?? NOTHING_SURVEYED;
    const { cluster, stateDir } = this.#options;
    const hostFailures = cluster === undefined ? [] : await readHostFilesFailures(stateDir);
    const isDiskFull = this.#disk.problem === 'disk-full';
    const surveying = surveyServices(daemon.bus, {
      isAlone: true,
      confirm,
      factsOf: async (reported) => {
        const report =
          reported.cluster === cluster?.name
            ? { ...reported, failures: [...hostFailures, ...reported.failures] }
            : reported;
        const spec = daemon.specOf(reported.cluster);
        this.#disk.noteDatabase(
          reported.cluster,
          databaseBytes(reported.capture?.etcd) ?? reported.last['full']?.plainBytes,
        );
        // Poll the members directly if no watcher does, or if the disk is full, because NATS then rejects the watcher's reports.
        const isUnwatched = spec?.snapshots.deltaPeriodMs === 0 || reported.watcher === undefined || isDiskFull;
        if (spec !== undefined && isUnwatched) return { report, members: this.#pollMembers(spec) };
        this.#memberPolls.delete(reported.cluster);
        return { report };
      },
    });
    const survey = (await (isDiskFull ? answerWithin(surveying, FULL_DISK_WAIT_MS) : surveying)) ?? blindSurvey([]);
    if (survey.clusters.size > 0) return survey;
    if (survey.extent === 'complete' && (await this.#hasLostItsCluster(daemon))) {
      return blindSurvey([{ id: 'no-daemon', facts: { state: 'removed' } }]);
    }
    // NATS did not respond, or reported no cluster. Check etcd directly, so that an outage of etcd is still reported.
    const clusters = new Map(daemon.specs().map((spec) => [spec.name, { members: this.#pollMembers(spec) }]));
    return { ...survey, clusters };
  }

  /** Returns whether `cluster remove` has removed this daemon's only cluster. The daemon then keeps running with nothing to do. */
  async #hasLostItsCluster(daemon: Daemon): Promise<boolean> {
    const { cluster } = this.#options;
    if (cluster === undefined || daemon.specOf(cluster.name) !== undefined) return false;
    return await clusterSpecs(daemon.bus)
      .wasDeleted(clusterKey(cluster.name))
      .catch(() => false);
  }

  /** Returns the last known status of the members, and starts a new poll when one is due. */
  #pollMembers(spec: ClusterSpec): Assessment | undefined {
    const pauseMs = Math.max(MEMBER_POLL_MS.min, this.#memberPolls.size * MEMBER_POLL_MS.each);
    // The first polls of the clusters are staggered.
    const poll = this.#memberPolls.get(spec.name) ?? {
      dueMs: monotonicMs() + this.#memberPolls.size * MEMBER_POLL_MS.each,
    };
    this.#memberPolls.set(spec.name, poll);
    if (monotonicMs() >= poll.dueMs) {
      poll.dueMs = monotonicMs() + pauseMs;
      void assess(spec, this.#quotas).then((members) => (poll.members = members));
    }
    return poll.members;
  }
}
