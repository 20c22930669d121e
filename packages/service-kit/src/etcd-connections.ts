import type { ClusterSpec } from '@etcd-ops/bus';
import type { EtcdAccess, EtcdCluster } from '@etcd-ops/etcd-client';
import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { orCancelled } from './or-cancelled.ts';
import type { Logger } from './logger.ts';
import { Pace } from './pace.ts';

/** A borrowed connection to a cluster. Disposing of the loan returns the connection without closing it. */
export interface EtcdLoan extends AsyncDisposable {
  readonly cluster: EtcdCluster;
}

interface SharedConnection {
  /** Identifies the connection settings. When they change, a new connection is opened. */
  fingerprint: string;
  connecting: Promise<EtcdCluster>;
  loans: number;
  /** Whether the connection was replaced, or dropped with `forget`. Such a connection is closed when its last borrower returns it. */
  retired: boolean;
  /** The timer that closes the connection. It runs while the connection is not in use. */
  idle: NodeJS.Timeout | undefined;
}

/** Idle connections are closed after this time, so that a thousand clusters with daily snapshots do not each keep one open. */
const IDLE_MS = 60_000;
/**
 * The pause between two checks of an etcd user's permissions. The checks are spread out because a watcher may start with a hundred clusters
 * at once, and then has more urgent requests to make.
 */
const RIGHTS_PERIOD_MS = 250;

type Connect = (access: EtcdAccess) => Promise<EtcdCluster>;
/** Returns the local file for a path in a cluster spec. The path may be a reference to a Kubernetes Secret. */
type Locate = (path: string) => Promise<string>;

/**
 * Keeps one connection per etcd cluster, which the whole process shares. After the connection settings change, the next `borrow` opens a
 * new connection, and the old one is closed when its last loan is returned. Connections reconnect automatically.
 */
export class EtcdConnections implements AsyncDisposable {
  readonly #entries = new Map<string, SharedConnection>();
  readonly #logger: Logger;
  readonly #connect: Connect;
  readonly #idleMs: number;
  readonly #locate: Locate;
  /** For each cluster, the connection settings with which the etcd user's permissions have already been checked. */
  readonly #rightsChecked = new Map<string, string>();
  /** For each cluster, the endpoints that are used instead of the configured endpoints. */
  readonly #fallbacks = new Map<string, { configured: string; endpoints: string[] }>();
  readonly #rightsPace = new Pace({ periodMs: RIGHTS_PERIOD_MS });
  readonly #closing = new AbortController();

  constructor(options: { logger: Logger; connect?: Connect; idleMs?: number; locate?: Locate }) {
    this.#locate = options.locate ?? (async (path) => path);
    this.#logger = options.logger;
    this.#connect = options.connect ?? connectLazily;
    this.#idleMs = options.idleMs ?? IDLE_MS;
  }

  /**
   * Lends the shared connection to a cluster. Callers return it with `await using`.
   * @throws EtcdOpsError ETCD_* when no member can be reached; the next call tries again.
   */
  async borrow(spec: ClusterSpec, options: { signal?: AbortSignal } = {}): Promise<EtcdLoan> {
    const configured = await orCancelled(this.accessOf(spec), options.signal);
    const access = { ...configured, endpoints: this.fallbackEndpoints(spec) ?? configured.endpoints };
    if (this.#closing.signal.aborted) {
      throw new EtcdOpsError('CANCELLED', { message: 'The connections to etcd are closed' });
    }
    const fingerprint = JSON.stringify(access);
    let entry = this.#entries.get(spec.name);
    if (entry === undefined || entry.fingerprint !== fingerprint) {
      if (entry !== undefined) this.#retire(spec.name, entry);
      const logger = this.#logger.child({ cluster: spec.name });
      const connecting = this.#connect({ ...access, onWarning: warnOnce(logger) });
      entry = { fingerprint, connecting, loans: 0, retired: false, idle: undefined };
      if (this.#rightsChecked.get(spec.name) !== fingerprint) {
        this.#rightsChecked.set(spec.name, fingerprint);
        void this.#warnOfMissingRights(connecting, spec.name, logger);
      }
      this.#entries.set(spec.name, entry);
      this.#forgetWhenFailed(spec.name, entry);
    }
    const borrowed = entry;
    borrowed.loans++;
    clearTimeout(borrowed.idle);
    let returned = false;
    // A loan may be disposed of more than once, but must be counted only once.
    const giveBack = async (): Promise<void> => {
      if (returned) return;
      returned = true;
      await this.#giveBack(spec.name, borrowed);
    };
    try {
      // The connection is shared, so a borrower's signal cancels only that borrower's wait, not the connection attempt.
      const cluster = await orCancelled(borrowed.connecting, options.signal);
      return { cluster, [Symbol.asyncDispose]: giveBack };
    } catch (error) {
      void giveBack();
      throw error;
    }
  }

  /**
   * Runs idempotent work with a borrowed connection. A connection remembers the cluster ID of its first response, and rejects responses
   * with a different ID. A restored cluster has a new ID, so after that rejection the work is retried once on a new connection.
   */
  async use<Result>(
    spec: ClusterSpec,
    options: { signal?: AbortSignal },
    work: (cluster: EtcdCluster) => Promise<Result>,
  ): Promise<Result> {
    for (let isRetry = false; ; isRetry = true) {
      await using loan = await this.borrow(spec, options);
      try {
        return await work(loan.cluster);
      } catch (error) {
        if (isRetry || !isEtcdOpsError(error, 'ETCD_WRONG_CLUSTER')) throw error;
        this.forget(spec.name);
      }
    }
  }

  /**
   * Tests a read from etcd as one of the cluster's configured etcd users. The test opens a new connection, because the shared connection
   * keeps working even after its credential files are gone.
   * @throws EtcdOpsError ETCD_*
   */
  async tryAccess(spec: ClusterSpec, user: 'auth' | 'maintenanceAuth', signal: AbortSignal): Promise<void> {
    const access = await this.accessOf(spec);
    const auth = access[user];
    const endpoints = this.fallbackEndpoints(spec) ?? access.endpoints;
    // Both kinds of call log in as the user under test.
    await using cluster = await this.#connect({ ...access, endpoints, ...(auth && { auth, maintenanceAuth: auth }) });
    // This queries the members, which serves as the test. The chosen member is not needed.
    await cluster.chooseForWatch({ signal });
  }

  /** Returns a cluster's connection settings, with references to Secrets resolved to local files. @throws EtcdOpsError SECRET_UNREADABLE */
  async accessOf(spec: ClusterSpec): Promise<EtcdAccess> {
    const access = etcdAccess(spec);
    const { tls = {}, auth, maintenanceAuth } = access;
    for (const file of ['caFile', 'certFile', 'keyFile'] as const) {
      if (tls[file] !== undefined) tls[file] = await this.#locate(tls[file]);
    }
    for (const user of [auth, maintenanceAuth]) {
      if (user?.passwordFile !== undefined) user.passwordFile = await this.#locate(user.passwordFile);
    }
    return access;
  }

  /** Returns the fallback endpoints through which a cluster is reached, or undefined while the configured endpoints are used. */
  fallbackEndpoints({ name, endpoints }: ClusterSpec): string[] | undefined {
    const fallback = this.#fallbacks.get(name);
    return fallback?.configured === endpoints.join() ? fallback.endpoints : undefined;
  }

  /**
   * Makes later calls of `borrow` use these endpoints, until the configured endpoints change. Passing undefined switches back to the
   * configured endpoints.
   */
  setFallback(spec: ClusterSpec, endpoints: string[] | undefined): void {
    if (endpoints === undefined) this.#fallbacks.delete(spec.name);
    else this.#fallbacks.set(spec.name, { configured: spec.endpoints.join(), endpoints });
  }

  /**
   * Makes the next `borrow` open a new connection. This is needed after the connection has reached the wrong cluster, after the
   * certificates have changed, and after the cluster's spec was removed.
   */
  forget(name: string): void {
    const entry = this.#entries.get(name);
    this.#rightsChecked.delete(name);
    if (entry !== undefined) this.#retire(name, entry);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    const entries = [...this.#entries.values()];
    this.#entries.clear();
    await Promise.all(entries.map((entry) => this.#dispose(entry)));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Warns of each permission that the etcd user is missing. It runs in the background, once for each set of connection settings. */
  async #warnOfMissingRights(connecting: Promise<EtcdCluster>, name: string, logger: Logger): Promise<void> {
    try {
      const cluster = await connecting;
      // Waits until it is this cluster's turn.
      await this.#rightsPace.turn(this.#closing.signal);
      for (const { credential, calls, error } of await cluster.checkRights()) {
        logger.warn('etcd-right-missing', { credential, calls, error });
      }
    } catch (error) {
      // The connection failed or broke. The callers that use the connection get the error themselves. Check the permissions again on the
      // next connection.
      this.#rightsChecked.delete(name);
      logger.debug('etcd-rights-untried', { error });
    }
  }

  /** Drops a connection that could not be opened, so that the next `borrow` tries again. */
  #forgetWhenFailed(name: string, entry: SharedConnection): void {
    entry.connecting.catch(() => {
      if (this.#entries.get(name) === entry) this.#entries.delete(name);
    });
  }

  #retire(name: string, entry: SharedConnection): void {
    if (this.#entries.get(name) === entry) this.#entries.delete(name);
    entry.retired = true;
    if (entry.loans === 0) void this.#dispose(entry);
  }

  async #giveBack(name: string, entry: SharedConnection): Promise<void> {
    entry.loans--;
    if (entry.loans > 0) return;
    if (entry.retired) return await this.#dispose(entry);
    if (this.#closing.signal.aborted) return;
    entry.idle = setTimeout(() => this.#retire(name, entry), this.#idleMs);
    entry.idle.unref();
  }

  async #dispose(entry: SharedConnection): Promise<void> {
    clearTimeout(entry.idle);
    try {
      const cluster = await entry.connecting;
      await cluster[Symbol.asyncDispose]();
    } catch (error) {
      this.#logger.debug('etcd-close-failed', { error });
    }
  }
}

/**
 * Returns a function that logs a problem as a warning the first time, and at debug level when it repeats. Every call to etcd runs into the
 * same problem, so the warnings would otherwise fill the log.
 */
function warnOnce(logger: Logger): (error: EtcdOpsError) => void {
  let lastMessage = '';
  return (error) => {
    logger[error.message === lastMessage ? 'debug' : 'warn']('etcd-trouble', { error });
    lastMessage = error.message;
  };
}

/** Imports the etcd client at its first use, because gRPC takes tens of megabytes and a scheduler never needs it. */
async function connectLazily(access: EtcdAccess): Promise<EtcdCluster> {
  const client = await import('@etcd-ops/etcd-client');
  return client.EtcdCluster.connect(access);
}

/** Returns a copy of the etcd connection settings in a spec. Passwords stay in their files. */
export function etcdAccess(spec: ClusterSpec): EtcdAccess {
  return {
    endpoints: [...spec.endpoints],
    connectTimeoutMs: spec.timeouts.connectMs,
    requestTimeoutMs: spec.timeouts.requestMs,
    ...(spec.tls === undefined ? {} : { tls: { ...spec.tls } }),
    ...(spec.auth === undefined ? {} : { auth: { ...spec.auth } }),
    ...(spec.maintenanceAuth === undefined ? {} : { maintenanceAuth: { ...spec.maintenanceAuth } }),
  };
}
