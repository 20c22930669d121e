/**
 * Decides which instance of a service does the work for a cluster. Instances may run on machines with different files, such as
 * certificates, passwords, credentials and keys. Each instance publishes in NATS which clusters it cannot serve, and leaves their work to
 * its *peers*, the other instances of the same service.
 *
 * - Work is left only to a running peer that is not known to have the same problem. If there is no such peer, the work fails on this
 *   instance and is reported as usual.
 * - This mechanism only decides which instance tries the work. An outdated record causes a delay, but never loses a change.
 * - An instance without peers runs no checks. An instance of an older version, or with older NATS permissions, is not a peer.
 */
import { hash, randomUUID } from 'node:crypto';
import {
  instancesPrefix,
  isLocalFailure,
  isNotPermitted,
  OWNER_TTL_MS,
  taskDurable,
  taskSubject,
  type ClusterSpec,
  type Instance,
  type instances,
  type Task,
} from '@etcd-ops/bus';
import { monotonicMs, repeatEvery, withTimeout } from '@etcd-ops/core';
import { whenAborted } from '../when-aborted.ts';
import { AccessChecks, type AccessChecksOptions } from './access-checks.ts';
import { RecipientsFiles } from './recipients-files.ts';

export interface PeersOptions extends AccessChecksOptions {
  service: string;
  machine: string;
  records: Pick<ReturnType<typeof instances>, 'put' | 'few' | 'delete'>;
  specs: () => readonly ClusterSpec[];
  /** Whether the service writes backups, for which it needs the current recipients. */
  encrypts?: boolean | undefined;
}

const RENEW_MS = 4_000;
/**
 * The retry interval after NATS denies the write of this instance's record. It is long, because NATS logs each denial, and the permissions
 * change only with an upgrade.
 */
const DENIED_RENEW_MS = 600_000;
const DELETE_TIMEOUT_MS = 1_000;
/** This instance's record includes the error for only this many clusters, to limit its size. */
const DETAILED_FAILURES_MAX = 50;
const FAILED_TASKS = { max: 2_000, keptMs: 900_000 };

export class Peers {
  readonly #options: PeersOptions;
  readonly #key: string;
  readonly #checks: AccessChecks;
  readonly #recipients = new RecipientsFiles();
  readonly #queues: string[] = [];
  /** When each task failed on this instance, by the task's digest. */
  readonly #failedTasks = new Map<string, number>();
  #lastRead: { atMs: number; others: Instance[] } = { atMs: 0, others: [] };
  #isDeniedByNats = false;

  constructor(options: PeersOptions) {
    this.#options = options;
    this.#key = instancesPrefix(options.service) + randomUUID();
    const check = (spec: ClusterSpec): Promise<unknown>[] => [
      ...options.check(spec),
      ...(options.encrypts === true ? [this.#recipients.check(spec, this.#others)] : []),
    ];
    this.#checks = new AccessChecks({ ...options, check });
  }

  get isAlone(): boolean {
    return this.#others.length === 0;
  }

  /**
   * Returns whether this instance should decline new work for a cluster. It declines if it cannot serve the cluster, and another instance
   * of the service might be able to serve it.
   */
  avoids(cluster: string): boolean {
    return this.#checks.isUnable(cluster) && this.#others.some((other) => !isUnable(other, cluster));
  }

  /**
   * Returns whether this instance should stop work that is already running for a cluster. It stops only if another instance has verified
   * that it can access the cluster. Otherwise all instances may have lost the client certificate, and this instance's open connection may
   * be the only one that still works.
   */
  givesUp(cluster: string): boolean {
    return this.#checks.isUnable(cluster) && this.#others.some(({ able }) => able.includes(cluster));
  }

  /**
   * Whether this instance should leave fleet-wide work to another instance. It does so only if that instance can serve every cluster.
   * Without this condition, all instances might give up the work.
   */
  get standsBack(): boolean {
    return this.#others.some(
      ({ unable, able }) => unable.length === 0 && able.some((one) => this.#checks.isUnable(one)),
    );
  }

  /**
   * Returns whether another instance of this service cannot serve the cluster. If so, the cluster must not be moved to another instance for
   * load balancing.
   */
  isRestricted(cluster: string): boolean {
    return this.#others.some((other) => isUnable(other, cluster));
  }

  /** Brings the next access check forward if a file on this machine may have caused the error. */
  noteFailure(cluster: string, error: unknown): void {
    if (isLocalFailure(error)) this.#checks.suspect(cluster);
  }

  /** Records that this instance takes tasks from this queue, so that its peers can leave such tasks to it. */
  noteQueue(kind: Task['kind'], pool: string): void {
    this.#queues.push(taskDurable(kind, pool));
  }

  /** Whether another instance of the service is more likely than this one to complete the task. */
  isForOthers(task: Task): boolean {
    if (this.isAlone) return false;
    const peersYetToTry = this.#peersYetToTry(task);
    // A task that has already failed here goes to any peer that has not tried it.
    if (this.#failedTasks.has(digestOf(task))) return peersYetToTry.length > 0;
    return this.#checks.isUnable(task.cluster) && peersYetToTry.some((other) => !isUnable(other, task.cluster));
  }

  /**
   * Records that a task failed because of a file on this machine, such as a certificate. Returns whether another instance of the service
   * has not tried the task yet. A task is thus handed over even if the periodic access checks cannot detect the cause.
   */
  async handsOver(task: Task, error: unknown): Promise<boolean> {
    if (!isLocalFailure(error) || this.#isDeniedByNats) return false;
    const { clock, logger } = this.#options;
    this.#checks.suspect(task.cluster);
    this.#failedTasks.set(digestOf(task), monotonicMs(clock));
    if (!(await this.#syncRecords()) || this.#peersYetToTry(task).length === 0) return false;
    logger.warn('task-handed-over', { cluster: task.cluster, kind: task.kind, error });
    return true;
  }

  /** Renews this instance's record in NATS, and checks its access to the clusters, until the signal is aborted. It never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { records, specs, machine, clock } = this.#options;
    const step = async (): Promise<void> => {
      if (!(await this.#syncRecords()) || this.isAlone || signal.aborted) return;
      const unservedByPeers = new Set(this.#others.flatMap(({ unable }) => unable.map(({ cluster }) => cluster)));
      // If a peer has a newer recipients file, the next check will find that this machine cannot serve the cluster.
      for (const spec of specs()) if (this.#recipients.isOutdated(spec, this.#others)) this.#checks.suspect(spec.name);
      // Instances on one machine have the same files, so routine checks are useful only if a peer runs elsewhere.
      const hasOtherMachine = this.#others.some((other) => other.machine !== machine);
      void this.#checks.runDue(specs(), unservedByPeers, hasOtherMachine);
    };
    const everyMs = (): number => (this.#isDeniedByNats ? DENIED_RENEW_MS : RENEW_MS);
    // Do not wait for NATS after an abort. An unresponsive NATS must not delay the shutdown, and this instance's record expires anyway.
    await Promise.race([repeatEvery(step, { everyMs, atOnce: true, signal, clock }), whenAborted(signal)]);
    if (!this.#isDeniedByNats) await withTimeout(records.delete(this.#key), DELETE_TIMEOUT_MS).catch(() => undefined);
  }

  /** The peers at the last read. A read that is older than the lifetime of their records yields none. */
  get #others(): Instance[] {
    return monotonicMs(this.#options.clock) - this.#lastRead.atMs < OWNER_TTL_MS ? this.#lastRead.others : [];
  }

  #peersYetToTry(task: Task): Instance[] {
    const [queue, digest] = [taskDurable(task.kind, task.pool), digestOf(task)];
    return this.#others.filter(({ queues, failedTasks }) => queues.includes(queue) && !failedTasks.includes(digest));
  }

  /**
   * Writes this instance's record and reads the records of its peers. Returns false if NATS fails. The service reports NATS failures
   * separately.
   */
  async #syncRecords(): Promise<boolean> {
    const { records, service, machine, clock } = this.#options;
    // Forgets old failures, and the oldest ones if there are too many.
    for (const [digest, atMs] of this.#failedTasks) {
      const isOld = monotonicMs(clock) - atMs > FAILED_TASKS.keptMs;
      if (isOld || this.#failedTasks.size > FAILED_TASKS.max) this.#failedTasks.delete(digest);
    }
    try {
      await records.put(this.#key, {
        version: 1,
        service,
        machine,
        unable: this.#checks.unable.map((one, index) =>
          index < DETAILED_FAILURES_MAX ? one : { cluster: one.cluster, since: one.since },
        ),
        able: this.#checks.able,
        queues: this.#queues,
        failedTasks: [...this.#failedTasks.keys()],
        recipients: this.#recipients.versions,
      });
      const others = (await records.few(instancesPrefix(service))).filter(({ key }) => key !== this.#key);
      this.#lastRead = { atMs: monotonicMs(clock), others: others.map(({ value }) => value) };
      this.#isDeniedByNats = false;
      return true;
    } catch (error) {
      this.#isDeniedByNats = isNotPermitted(error);
      return false;
    }
  }
}

function isUnable({ unable }: Instance, cluster: string): boolean {
  return unable.some((one) => one.cluster === cluster);
}

function digestOf(task: Task): string {
  return hash('sha256', `${taskSubject(task)} ${task.id}`).slice(0, 16);
}
