import { isDeepStrictEqual } from 'node:util';
import { findFleetProblems, restorableMs, type HealthProblem } from '@etcd-ops/health';
import {
  callApi,
  fleetAnswerSchema,
  listAnswerSchema,
  verifyAnswerSchema,
  type ClusterSpec,
  type EtcdFacts,
  type ClusterReport,
} from '@etcd-ops/bus';
import { monotonicMs, repeatEvery, stretched } from '@etcd-ops/core';
import { clusterOfBackup } from '@etcd-ops/service-kit';
import { describeThrown, timeOf } from '../control/conditions.ts';
import { WorkQueue } from '../control/work-queue.ts';
import type { Operator } from '../operator.ts';
import { BACKUPS, type BackupStatus, type EtcdBackup } from '../resources/etcd-backup.ts';
import { backupEvents } from './backup-events.ts';
import type { BackupRegistrar } from './backup-registrar.ts';
import { backupStatus } from './backup-status.ts';
import { judgeBackup, type BackupFacts, type BackupProblem } from './judge-backup.ts';
import { findRepair } from './running-repair.ts';

/** The minimum interval at which the whole fleet's state is polled. It grows to ten seconds for a thousand EtcdBackups. */
const POLL_MS_MIN = 1_000;
const POLL_MS_PER_BACKUP = 10;
/** How long the restorer service may be unreachable, for example during an upgrade, before the statuses report the outage. */
const SILENCE_MS_MAX = 30_000;
/** The maximum age of a cached listing of the store. Its range of restorable revisions gets outdated as retention deletes backups. */
const LIST_AGE_MS_MAX = 10 * 60_000;
/**
 * The time between two listings of a backup store, so that the operator makes at most four listings a second for all clusters together. As
 * far as this limit allows, a repository whose restorable range is growing is listed again for each status update.
 */
const LIST_MS_PER_BACKUP = 250;
const LISTS_MAX = 2;
/** An unchanged status is rewritten every minute to show that it is current. The fleet makes at most one such rewrite per second. */
const CONFIRM_MS_MIN = 60_000;
const CONFIRM_MS_EACH = 1_000;

interface Observed {
  /** The latest status report of the cluster, from the restorer service. */
  line: ClusterReport;
  /** The time up to which the cluster's changes are restorable. It never goes back. */
  storedUntilMs?: number | undefined;
  /** The last listing of the store. `mark` is its cache key, which changes with the spec, each full snapshot and each timeline. */
  listed?: { atMs: number; mark: string; range: NonNullable<BackupFacts['listed']>['range']; problem?: string };
  /** The cache key of the listing that is queued, running or being retried. */
  listing?: string | undefined;
  /** The problems in the last status that this replica wrote. */
  problems?: BackupProblem[] | undefined;
  /** The time of the full snapshot after which a test restore was last requested. */
  proofAskedFor?: string | undefined;
}

/** Keeps the status of each EtcdBackup up to date from the reports of the services. */
export class BackupObserver {
  readonly #operator: Operator;
  readonly #registrar: BackupRegistrar;
  readonly #listingQueue: WorkQueue;
  /** The latest observations, by cluster name. */
  #observed = new Map<string, Observed>();
  #lastAnswerAtMs: number;
  /** Why the restorer service cannot be reached. It is set only after `SILENCE_MS_MAX`. */
  #fleetProblem: string | undefined;
  #serviceProblems: HealthProblem[] = [];
  #hasPolled = false;

  constructor(operator: Operator, registrar: BackupRegistrar) {
    this.#operator = operator;
    this.#registrar = registrar;
    const { context, signal } = operator;
    this.#lastAnswerAtMs = monotonicMs(context.clock);
    const work = (cluster: string) => this.#list(cluster);
    this.#listingQueue = new WorkQueue({
      of: 'repository',
      concurrencyMax: LISTS_MAX,
      logger: context.logger,
      signal,
      work,
    });
  }

  /** Returns undefined until the EtcdBackup's current spec is in effect and the restorer service has loaded it. */
  servedCluster(backup: EtcdBackup): ClusterSpec | undefined {
    const name = clusterOfBackup(backup.metadata);
    const isServed = this.#registrar.acceptanceOf(backup)?.reason === 'Registered' && this.#observed.has(name);
    return isServed ? this.#operator.context.clusters.get(name) : undefined;
  }

  /** Returns the etcd members of an EtcdBackup, as the watcher service last saw them. */
  reportedMembers({ metadata }: EtcdBackup): EtcdFacts['members'] {
    return this.#observed.get(clusterOfBackup(metadata))?.line.capture?.etcd?.members ?? [];
  }

  /** Returns whether the cluster is not captured because another daemon or fleet writes to its repository. */
  isRefusedWriter(cluster: string): boolean {
    const { watching, failure } = this.#observed.get(cluster)?.line.capture ?? {};
    return watching === false && failure?.code === 'REPOSITORY_IN_USE';
  }

  async run(): Promise<void> {
    const { backups, context, signal } = this.#operator;
    const observe = async (): Promise<void> => {
      if (backups.list().length > 0) await this.#poll();
      // Without EtcdBackups nothing is polled, and that time must not count as an outage.
      else this.#lastAnswerAtMs = monotonicMs(context.clock);
      for (const backup of backups.list()) this.#offerStatus(backup);
    };
    const everyMs = (): number => Math.max(POLL_MS_MIN, backups.list().length * POLL_MS_PER_BACKUP);
    await repeatEvery(observe, { everyMs, atOnce: true, signal, clock: context.clock });
    await this.#listingQueue.ended();
  }

  async #poll(): Promise<void> {
    const { ops, clock, logger } = this.#operator.context;
    const observed = new Map<string, Observed>();
    try {
      let after: string | undefined;
      do {
        const page = await callApi(ops, 'fleet', { after }, { answer: fleetAnswerSchema });
        for (const report of page.clusters) {
          const entry = this.#observed.get(report.cluster) ?? { line: report };
          entry.line = report;
          entry.storedUntilMs = Math.max(entry.storedUntilMs ?? 0, restorableMs(report) ?? 0) || undefined;
          observed.set(report.cluster, entry);
        }
        this.#serviceProblems = findFleetProblems(page);
        after = page.next;
      } while (after !== undefined);
    } catch (error) {
      // An outage is reported once, and only when it has lasted too long. Until then, the old observations stay in use.
      if (this.#fleetProblem !== undefined || monotonicMs(clock) - this.#lastAnswerAtMs < stretched(SILENCE_MS_MAX)) {
        return;
      }
      logger.warn('operator-fleet-silent', { error });
      [this.#fleetProblem, this.#hasPolled, this.#observed] = [describeThrown(error), true, new Map()];
      return;
    }
    [this.#fleetProblem, this.#hasPolled, this.#observed] = [undefined, true, observed];
    this.#lastAnswerAtMs = monotonicMs(clock);
  }

  #offerStatus(backup: EtcdBackup): void {
    const { statuses, backups, events, settings, context } = this.#operator;
    const status = this.#statusToWrite(backup)?.status;
    if (status === undefined) return;
    const isUrgent = waitableSummary(status) !== waitableSummary(backup.status);
    const ageMs = context.clock.now() - Date.parse(backup.status?.observedAt ?? '');
    if (!isUrgent && ageMs < settings.operatorStatusPeriodMs) return;
    const { metadata } = backup;
    const name = { namespace: metadata.namespace, name: metadata.name };
    // The write is queued. `statusNow` computes the status again when its turn comes, and leaves these two values for `onWritten`.
    let before: BackupStatus | undefined;
    let problems: BackupProblem[] | undefined;
    statuses.offer(BACKUPS, backup, {
      urgency: isUrgent ? 'condition' : 'figures',
      statusNow: () => {
        const current = backups.get(name);
        const next = current?.metadata.uid === metadata.uid ? this.#statusToWrite(current) : undefined;
        before = current?.status;
        problems = next && judgeBackup(current!, next.facts, context.clock.now()).problems;
        return next?.status;
      },
      onWritten: (written) => {
        const observed = this.#observed.get(clusterOfBackup(metadata));
        for (const event of backupEvents(
          { status: before, problems: observed?.problems },
          { status: written, problems },
        )) {
          events.record(backup, event);
        }
        if (observed !== undefined) {
          observed.problems = problems;
        }
      },
    });
  }

  /**
   * Returns the status to write, or undefined if the same status was written recently or too little is known. As a side effect, it requests
   * a listing of the store and the first test restore when they are due.
   */
  #statusToWrite(backup: EtcdBackup): { status: BackupStatus; facts: BackupFacts } | undefined {
    const accepted = this.#registrar.acceptanceOf(backup);
    if (accepted === undefined || (accepted.status === 'True' && !this.#hasPolled)) return undefined;
    const cluster = clusterOfBackup(backup.metadata);
    const nowMs = this.#operator.context.clock.now();
    // In these two states, a report under the cluster's name is about another cluster, or is outdated.
    const observed = ['NameTaken', 'Suspended'].includes(accepted.reason) ? undefined : this.#observed.get(cluster);
    const { line: report, storedUntilMs, listed } = observed ?? {};
    const mark = `${accepted.changedAtMs} ${report?.last['full']?.at} ${report?.durable?.timeline}`;
    const isListingCurrent = listed?.mark === mark;
    if (observed !== undefined && storedUntilMs !== undefined) {
      const ageMs = isListingCurrent ? monotonicMs(this.#operator.context.clock) - listed.atMs : Infinity;
      if (ageMs > this.#listAgeMsMax(observed)) this.#askToList(cluster, observed, mark);
      if (listed?.range !== undefined) this.#askForFirstProof(backup, observed);
    }
    const facts = {
      accepted,
      line: report,
      storedUntilMs,
      fleetProblem: this.#fleetProblem,
      serviceProblems: this.#serviceProblems,
      repair: findRepair(
        this.#operator.tasks.list(backup.metadata.namespace),
        backup,
        this.reportedMembers(backup),
        nowMs,
      ),
      operatorNamespace: this.#operator.settings.operatorNamespace,
      listed: listed && { ...listed, isCurrent: isListingCurrent },
    };
    const status = backupStatus(backup, facts, nowMs);
    const { observedAt = '', ...before } = backup.status ?? {};
    const isRecent = nowMs - Date.parse(observedAt) < Math.max(CONFIRM_MS_MIN, this.#observed.size * CONFIRM_MS_EACH);
    // An operator replica that has just become the leader may still be waiting for its first listing of the backup store.
    const isListAwaited = observed?.listing !== undefined && listed === undefined && before.restorable !== undefined;
    return isListAwaited || (isRecent && isDeepStrictEqual(status, before))
      ? undefined
      : { status: { ...status, observedAt: timeOf(nowMs) }, facts };
  }

  #listAgeMsMax({ line: report, listed }: Observed): number {
    const hasGrown = (report.durable?.revision ?? 0) > (listed?.range?.to ?? 0);
    if (!hasGrown) return LIST_AGE_MS_MAX;
    return Math.max(this.#operator.settings.operatorStatusPeriodMs, this.#observed.size * LIST_MS_PER_BACKUP);
  }

  #askToList(cluster: string, observed: Observed, mark: string): void {
    if (observed.listing !== undefined) return;
    observed.listing = mark;
    this.#listingQueue.add(cluster);
  }

  /** Lists the cluster's repository. After a failure, `listing` stays set, because the queue retries the work. */
  async #list(cluster: string): Promise<undefined> {
    const { ops, clock } = this.#operator.context;
    const observed = this.#observed.get(cluster);
    const mark = observed?.listing;
    if (observed === undefined || mark === undefined) return;
    try {
      const { ranges } = await callApi(ops, 'list', { cluster }, { answer: listAnswerSchema });
      observed.listed = { atMs: monotonicMs(clock), mark, range: ranges.at(-1) };
      observed.listing = undefined;
    } catch (error) {
      observed.listed = { atMs: monotonicMs(clock), mark, range: undefined, problem: describeThrown(error) };
      throw error;
    }
  }

  /**
   * Requests a test restore after each full snapshot, until a test restore has verified at least one revision. This avoids waiting up to a
   * day for the scheduled test restore. One request is not always enough, because there is no earlier backup to compare the first full
   * snapshot with.
   */
  #askForFirstProof({ spec }: EtcdBackup, observed: Observed): void {
    const { cluster, last, proven } = observed.line;
    const fullAt = last['full']?.at ?? '';
    const isDue = proven?.revision === undefined && (last['verify']?.at ?? '') <= fullAt;
    if (spec.proof?.enabled === false || !isDue || observed.proofAskedFor === fullAt) return;
    observed.proofAskedFor = fullAt;
    callApi(this.#operator.context.ops, 'verify', { cluster }, { answer: verifyAnswerSchema }).catch(
      () => (observed.proofAskedFor = undefined),
    );
  }
}

/** Summarises the parts of a status that `kubectl wait` can wait for. */
function waitableSummary(status: BackupStatus | undefined): string {
  // Healthy counts only when it is False. It changes from Unknown to True after every start, which must not cause an urgent write.
  const conditions = (status?.conditions ?? [])
    .filter((one) => one.type !== 'Healthy' || one.status === 'False')
    .map((one) => `${one.type} ${one.status} ${one.reason}`);
  return [status?.observedGeneration, ...conditions].join();
}
