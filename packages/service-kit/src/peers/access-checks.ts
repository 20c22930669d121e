import { failureOf, isLocalFailure, type ClusterSpec, type Instance } from '@etcd-ops/bus';
import { monotonicMs } from '@etcd-ops/core';
import type { Clock } from '../clock.ts';
import type { Logger } from '../logger.ts';

export interface AccessChecksOptions {
  /**
   * Tests each resource that the service needs for a cluster, such as its etcd login. Each test MUST have a timeout. A test that returns
   * `false` means that the resource is intentionally missing on this machine.
   */
  check: (spec: ClusterSpec) => Promise<unknown>[];
  clock: Clock;
  logger: Logger;
}

interface LastCheck {
  spec: ClusterSpec;
  atMs: number;
  /** Whether another instance was unable to serve the cluster when the check began. */
  wasWanted: boolean;
  hasPassed: boolean;
  /** Whether a test returned `false`, because a resource is intentionally missing on this machine. */
  isLimited: boolean;
  /** Why and since when this machine cannot serve the cluster, or undefined if no such failure is known. */
  unable: Instance['unable'][number] | undefined;
}

/**
 * The intervals between checks of a cluster. Each check costs a login at etcd and a request to the store, so a large fleet checks each
 * cluster less often.
 */
const PERIOD_MS = { inDoubt: 15_000, usual: 120_000, perCluster: 1_000 };
const RUNNING_MAX = 8;

/**
 * Finds the clusters that this process cannot serve with the certificates, passwords and keys on its machine. Only these periodic checks
 * mark a cluster as unservable, and clear the mark. A failed task does not set the mark, because the task may have failed for a cause that
 * the checks cannot detect. The next check would then clear the mark, and the cluster would move back and forth between instances.
 */
export class AccessChecks {
  readonly #options: AccessChecksOptions;
  readonly #checked = new Map<string, LastCheck>();
  readonly #suspected = new Set<string>();
  readonly #running = new Set<string>();

  constructor(options: AccessChecksOptions) {
    this.#options = options;
  }

  get unable(): Instance['unable'] {
    return [...this.#checked.values()].flatMap(({ unable }) => unable ?? []);
  }

  /**
   * The clusters that another instance cannot serve, and that have since passed an access check on this machine. A check from before the
   * other instance's failure is ignored, because this machine may have developed the same problem in the meantime.
   */
  get able(): string[] {
    return [...this.#checked]
      .filter(([, one]) => one.wasWanted && one.hasPassed && !one.isLimited)
      .map(([cluster]) => cluster);
  }

  isUnable(cluster: string): boolean {
    return this.#checked.get(cluster)?.unable !== undefined;
  }

  /** Checks this machine's access to the cluster earlier than planned, because some work for that cluster has failed. */
  suspect(cluster: string): void {
    this.#suspected.add(cluster);
  }

  /**
   * Runs the checks that are due. Calls may overlap, so that an unresponsive server does not delay other clusters.
   * @param unserved The clusters that another instance cannot serve.
   * @param isRoutine Whether to also check the clusters that have no known problem.
   */
  async runDue(specs: readonly ClusterSpec[], unserved: ReadonlySet<string>, isRoutine: boolean): Promise<void> {
    const names = new Set(specs.map(({ name }) => name));
    // Forgets the clusters that have been removed.
    for (const known of [this.#checked, this.#suspected]) {
      for (const name of known.keys()) if (!names.has(name)) known.delete(name);
    }
    const isUrgent = (name: string): boolean => unserved.has(name) || this.#suspected.has(name) || this.isUnable(name);
    const dueMs = (spec: ClusterSpec): number => {
      const last = this.#checked.get(spec.name);
      // Once the peers can serve the cluster again, the last check must not count for their next failure.
      if (last !== undefined && !unserved.has(spec.name)) last.wasWanted = false;
      if (!isUrgent(spec.name) && !isRoutine) return Infinity;
      // A check is due at once if there is none for this spec, or if a peer has become unable since. A negative time is always due, and
      // sorts first. Urgent clusters go before the others.
      if (last?.spec !== spec || last.wasWanted !== unserved.has(spec.name)) return isUrgent(spec.name) ? -2 : -1;
      const isInDoubt = this.#suspected.has(spec.name) || (isUrgent(spec.name) && !last.hasPassed);
      return (
        last.atMs + (isInDoubt ? PERIOD_MS.inDoubt : Math.max(PERIOD_MS.usual, specs.length * PERIOD_MS.perCluster))
      );
    };
    const nowMs = monotonicMs(this.#options.clock);
    const due = specs
      .filter((spec) => !this.#running.has(spec.name) && dueMs(spec) <= nowMs)
      .toSorted((left, right) => dueMs(left) - dueMs(right))
      .slice(0, RUNNING_MAX - this.#running.size);
    await Promise.all(due.map((spec) => this.#run(spec, unserved.has(spec.name))));
  }

  async #run(spec: ClusterSpec, wasWanted: boolean): Promise<void> {
    const { check, clock, logger } = this.#options;
    const cluster = spec.name;
    this.#suspected.delete(cluster);
    this.#running.add(cluster);
    const results = await Promise.allSettled(check(spec));
    const isLimited = results.some((result) => result.status === 'fulfilled' && result.value === false);
    const failed = results.filter((result) => result.status === 'rejected');
    this.#running.delete(cluster);
    // A local failure is one that a file on this machine has caused, as opposed to an outage.
    const error = failed.map(({ reason }): unknown => reason).find(isLocalFailure);
    const hasPassed = failed.length === 0;
    const wasUnable = this.#checked.get(cluster)?.unable;
    // If the check failed because of an outage, keep the previous status. An outage does not show whether this machine's certificates and
    // passwords are valid.
    let unable = hasPassed ? undefined : wasUnable;
    if (error !== undefined) {
      unable = {
        cluster,
        since: wasUnable?.since ?? new Date(clock.now()).toISOString(),
        failure: failureOf(error),
      };
      if (wasUnable === undefined) logger.warn('machine-unable', { cluster, error });
    } else if (hasPassed && wasUnable !== undefined) logger.info('machine-able', { cluster });
    this.#checked.set(cluster, { spec, atMs: monotonicMs(clock), wasWanted, hasPassed, isLimited, unable });
  }
}
