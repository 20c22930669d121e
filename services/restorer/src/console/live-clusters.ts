import type { LiveHandlers } from '@etcd-ops/actions/live';
import type { LiveCall, LiveOutcome, LiveRequest } from '@etcd-ops/bus';
import { isEtcdOpsError, monotonicMs } from '@etcd-ops/core';
import type { EtcdAccess } from '@etcd-ops/etcd-client';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { specOf } from '../accept-request.ts';
import { writerAccess } from '../reads/writer-access.ts';

export interface LiveClustersOptions {
  service: Pick<ServiceContext, 'clusters' | 'logger'>;
  /** Directory with credentials for each cluster. */
  credentials: string;
  open: (access: EtcdAccess) => Promise<LiveHandlers>;
}

interface Connection {
  /** The handlers of the console's calls, with their connection to etcd. */
  pages: Promise<LiveHandlers>;
  /** The number of calls in progress. */
  running: number;
  /** When the last call ended, by the monotonic clock. */
  usedMs: number;
}

const IDLE_MS = 5 * 60_000;
const CHANGING_CALLS: readonly LiveCall[] = ['write', 'deletePrefix', 'changeLease', 'changeUsers'];

export function isChange(call: LiveCall): boolean {
  return CHANGING_CALLS.includes(call);
}

/** Runs the web console's reads and edits on running etcd clusters. It connects on first use, and closes idle connections. */
export class LiveClusters implements AsyncDisposable {
  readonly #options: LiveClustersOptions;
  /** The open connections to etcd, by cluster and credentials, so that changed credentials cause a new connection. */
  readonly #connections = new Map<string, Connection>();
  readonly #idleTimer = setInterval(() => this.#closeIdle(), IDLE_MS / 5).unref();

  constructor(options: LiveClustersOptions) {
    this.#options = options;
  }

  /** @throws EtcdOpsError USAGE for an unknown cluster, or any error from the call. */
  async answer({ cluster, call, query = {} }: LiveRequest, signal: AbortSignal): Promise<LiveOutcome> {
    const { service, credentials } = this.#options;
    const { name } = specOf(service, cluster);
    let access: EtcdAccess;
    try {
      access = await writerAccess(name, credentials);
    } catch (error) {
      // `writerAccess` throws ETCD_AUTH if no credentials are configured for this cluster.
      if (isEtcdOpsError(error, 'ETCD_AUTH')) return { refused: 'NO_CREDENTIAL' };
      throw error;
    }
    // The query is not logged, because it has values and passwords. The console's audit log records the user and the keys.
    if (isChange(call)) service.logger.info('change-requested', { cluster, call });
    const key = JSON.stringify([name, access]);
    const connection = this.#connections.get(key) ?? this.#connect(key, access);
    connection.running++;
    try {
      return await (await connection.pages).answer(call, query, signal);
    } catch (error) {
      // Drop the connection, because the password file may have changed. Another call may already have replaced it.
      if (isEtcdOpsError(error, 'ETCD_AUTH') && this.#connections.get(key) === connection) {
        this.#connections.delete(key);
      }
      throw error;
    } finally {
      connection.running--;
      connection.usedMs = monotonicMs();
      // The last call on a dropped connection closes it.
      if (this.#connections.get(key) !== connection && connection.running === 0) void close(connection);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#idleTimer);
    const all = [...this.#connections.values()];
    this.#connections.clear();
    await Promise.all(all.map(close));
  }

  #connect(key: string, access: EtcdAccess): Connection {
    const connection = { pages: this.#options.open(access), running: 0, usedMs: 0 };
    this.#connections.set(key, connection);
    connection.pages.catch(() => this.#connections.delete(key));
    return connection;
  }

  #closeIdle(): void {
    for (const [key, connection] of this.#connections) {
      if (connection.running > 0 || monotonicMs() - connection.usedMs < IDLE_MS) continue;
      this.#connections.delete(key);
      void close(connection);
    }
  }
}

async function close({ pages }: Connection): Promise<void> {
  await pages.then(async (one) => await one[Symbol.asyncDispose]()).catch(() => undefined);
}
