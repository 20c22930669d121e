import { hostname } from 'node:os';
import { readFingerprints, recordDiffers, type HealthProblem } from '@etcd-ops/health';
import { readHostRecovery } from '@etcd-ops/health/recovery';
import { failureOf, type ClusterSpec } from '@etcd-ops/bus';
import { monotonicMs, orError, readClusterRecord, responseTimeout, type Clock } from '@etcd-ops/core';
import { withFacts, type repositoryLog, type Survey } from '@etcd-ops/alerting';
import type { FenceFiles, WriterPoll } from '@etcd-ops/writer';
import { readHostFilesFailures } from './host-files-alert.ts';

/** The log of sent alerts that all daemons of a cluster share in its repository. */
type SharedLog = ReturnType<typeof repositoryLog>;

export interface HostProblemsOptions {
  cluster: ClusterSpec;
  writers: WriterPoll;
  fenceFiles: FenceFiles;
  stateDir?: string;
  clock: Clock;
}

/** How long this host keeps sending alerts after its most recent problem was seen. This lets it send the resolved notification. */
const KEEP_REPORTING_MS = 180_000;
const RECIPIENTS_PERIOD_MS = 60_000;
const TIMEOUT_MS = 5_000;

/** The survey of a host that runs no services, and knows nothing about the cluster. */
export const NOTHING_SURVEYED: Survey = { clusters: new Map(), problems: [], extent: 'standby' };

/** Returns a problem if this host is fenced, or cannot read its fence file. In both cases, it writes no backups. */
export async function readFenceProblems(files: FenceFiles): Promise<HealthProblem[]> {
  const refusal = await orError(() => files.readRefusal());
  if (refusal === undefined) return [];
  if (refusal.code === 'FENCE_UNREADABLE') {
    return [{ id: 'not-stored', facts: { failure: { of: 'delta', ...failureOf(refusal) } } }];
  }
  const failure = { of: 'capture', ...failureOf(refusal) };
  return [{ id: 'not-captured', since: String(refusal.facts['at']), facts: { failure } }];
}

/**
 * Returns a problem if a standby daemon cannot read the files that it should back up from its host, such as certificates. Errors of the
 * store and of etcd are left to the active daemon to report.
 */
export async function readHostFilesProblems(stateDir: string | undefined): Promise<HealthProblem[]> {
  const failures = stateDir === undefined ? [] : await readHostFilesFailures(stateDir);
  return failures
    .filter(({ code }) => code === 'HOST_FILES_REFUSED')
    .map((failure) => ({ id: 'task-fails', facts: { failure } }));
}

/** Alerts on problems that only this host has, such as being fenced. The host sends them itself, even while another daemon is active. */
export class HostProblems {
  readonly #options: HostProblemsOptions;
  /** When each problem was last seen, by its id. */
  readonly #seenMs = new Map<string, number>();
  #recipientsDueMs = -Infinity;
  #recordDiffers = false;

  constructor(options: HostProblemsOptions) {
    this.#options = options;
  }

  get isReporting(): boolean {
    return this.#seenMs.size > 0;
  }

  /**
   * Wraps the shared alert log, so that alerts about this host's own problems are not written to the repository. The active daemon cannot
   * see those problems, and would mark their alerts as resolved.
   */
  unlessReporting(shared: SharedLog): SharedLog {
    return {
      read: async () => (this.isReporting ? undefined : await shared.read()),
      // The fence file is read here too, because the log may be written before a health check has read that file.
      // While this host has its own problems or is fenced, the write is skipped and reported as successful.
      write: async (alerts) =>
        this.isReporting ||
        (await this.#options.fenceFiles.readFencing()) !== undefined ||
        (await shared.write(alerts)),
    };
  }

  /**
   * Adds this host's problems to the result of a health check. If the host is fenced, only these problems are reported, because its etcd
   * may be a clone of the real cluster.
   */
  async addTo(survey: () => Promise<Survey>, { isStandby }: { isStandby: boolean }): Promise<Survey> {
    const { cluster, fenceFiles, clock } = this.#options;
    const problems = await readFenceProblems(fenceFiles);
    const mayWrite = problems.length === 0;
    // `readFenceProblems` reports a fenced host as `not-captured`.
    const others = problems.some(({ id }) => id === 'not-captured') ? NOTHING_SURVEYED : await survey();
    if (isStandby && mayWrite) {
      problems.push(...(await this.#compareRecipients()), ...(await readHostFilesProblems(this.#options.stateDir)));
    }
    for (const { id } of problems) this.#seenMs.set(id, monotonicMs(clock));
    for (const [id, seenMs] of this.#seenMs) {
      if (monotonicMs(clock) - seenMs > KEEP_REPORTING_MS) this.#seenMs.delete(id);
    }
    const recovery = await readHostRecovery(cluster.name, clock.now());
    // Every host has a record of an unfinished recovery, so a standby needs it only to explain what it has seen itself.
    const needsRecovery = !isStandby || others.clusters.has(cluster.name);
    return {
      ...withFacts(others, cluster.name, { found: problems, ...(needsRecovery && { recovery }) }),
      isConfirmed: others.isConfirmed !== false && mayWrite,
      wouldShow: (alert) => (isStandby && this.#seenMs.has(alert.id)) || others.wouldShow?.(alert),
    };
  }

  /**
   * Checks that this host encrypts backups for exactly the recipients that are recorded in the repository. While the store is unreachable,
   * the result of the previous check is returned.
   */
  async #compareRecipients(): Promise<HealthProblem[]> {
    const { cluster, writers, clock } = this.#options;
    if (monotonicMs(clock) >= this.#recipientsDueMs) {
      this.#recipientsDueMs = monotonicMs(clock) + RECIPIENTS_PERIOD_MS;
      const record = await writers
        .openStore()
        .then((store) => readClusterRecord(store, cluster.name, { signal: responseTimeout(TIMEOUT_MS) }))
        .catch(() => undefined);
      if (record !== undefined) this.#recordDiffers = recordDiffers(record, await readFingerprints(cluster));
    }
    return this.#recordDiffers ? [{ id: 'recipients-differ', facts: { host: hostname() } }] : [];
  }
}
