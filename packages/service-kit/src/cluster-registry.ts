import type { ClusterSpec } from '@etcd-ops/bus';
import { isEtcdOpsError, repeatEvery, type EtcdOpsError } from '@etcd-ops/core';
import { isDeepStrictEqual } from 'node:util';
import { systemClock, type Clock } from './clock.ts';
import type { Logger } from './logger.ts';
import type { Metrics } from './metrics.ts';
import { retry } from './retry.ts';

/** The source of the cluster specs. It is the clusters bucket in NATS, or a list in a test. */
export interface SpecSource {
  /** Returns all current specs. An unreadable spec is returned as an error. */
  list(): Promise<Map<string, ClusterSpec | EtcdOpsError>>;
  /** Reads the current spec for a key that `watch` reported. Without this function, all specs are read after each change. */
  read?: (key: string) => Promise<ReadSpec>;
  /**
   * Reports every change until the signal is aborted, and rejects if the watch cannot continue. If `onChange` is called without a key, any
   * spec may have changed.
   */
  watch(onChange: (key?: string) => void, signal: AbortSignal): Promise<void>;
}

export interface ReadSpec {
  name: string;
  /**
   * The cluster's configuration, or `gone` if it does not exist. The value is an error if the configuration violates its schema, or was
   * written by a newer version of etcd-ops.
   */
  spec: ClusterSpec | EtcdOpsError | 'gone';
}

export type ClusterChange =
  | { kind: 'added'; spec: ClusterSpec }
  | { kind: 'changed'; spec: ClusterSpec; previous: ClusterSpec }
  | { kind: 'removed'; spec: ClusterSpec };

export type ClusterListener = (change: ClusterChange) => void;

export interface ClusterRegistryOptions {
  source: SpecSource;
  logger: Logger;
  metrics?: Metrics;
  clock?: Clock;
  /** How often all specs are reread in addition to the watch, to pick up changes that the watch missed during an outage. */
  compareEveryMs?: number;
}

const COMPARE_EVERY_MS = 30_000;
/**
 * With up to this many clusters, all their configurations are reread every `compareEveryMs`. With more clusters, they are reread less
 * often. For example, 300 clusters are reread in every third interval.
 */
const CLUSTERS_PER_INTERVAL = 100;
/** The maximum number of changed specs that are read individually. If more have changed, all specs are read. */
const PENDING_MAX = 1_000;

/**
 * The clusters that the fleet backs up, as registered in NATS. While NATS is down, the last known specs remain in use. If a spec becomes
 * unreadable, its last readable version is kept, so a typo stops no backups.
 */
export class ClusterRegistry {
  readonly #options: Required<Omit<ClusterRegistryOptions, 'metrics'>> & { metrics: Metrics | undefined };
  readonly #specs = new Map<string, ClusterSpec>();
  readonly #listeners = new Set<ClusterListener>();
  readonly #unreadable = new Set<string>();
  #refreshing: Promise<void> | undefined;
  /** The cluster configurations that must be read next, once the read in progress has ended. */
  #pending: 'all' | Set<string> = new Set();
  /** Whether a read has failed. Changes may then be missing, so all specs are reread soon. */
  #lastReadFailed = false;

  constructor(options: ClusterRegistryOptions) {
    this.#options = { clock: systemClock, compareEveryMs: COMPARE_EVERY_MS, ...options, metrics: options.metrics };
  }

  get(name: string): ClusterSpec | undefined {
    return this.#specs.get(name);
  }

  /** Returns all specs, sorted by name so that all callers process them in the same order. */
  all(): ClusterSpec[] {
    return [...this.#specs.values()].sort((left, right) => (left.name < right.name ? -1 : 1));
  }

  get size(): number {
    return this.#specs.size;
  }

  /** Number of clusters whose newest spec this version cannot read. */
  get unreadable(): number {
    return this.#unreadable.size;
  }

  /** Reports every known cluster as `added`, then all changes. Returns a function that ends the subscription. */
  subscribe(listener: ClusterListener): () => void {
    this.#listeners.add(listener);
    for (const spec of this.all()) this.#notify(listener, { kind: 'added', spec });
    return () => this.#listeners.delete(listener);
  }

  /** Reads all specs once and applies the differences. Rejects if NATS cannot be read. */
  async refresh(): Promise<void> {
    const found = await this.#options.source.list();
    for (const [name, spec] of this.#specs) {
      if (!found.has(name)) this.#remove(spec);
    }
    // A spec that was never readable is not in `#specs`.
    for (const name of this.#unreadable) {
      if (!found.has(name)) this.#unreadable.delete(name);
    }
    for (const [name, spec] of found) {
      if (isEtcdOpsError(spec)) this.#noteUnreadable(name, spec);
      else this.#put(spec);
    }
  }

  /** Keeps the list of clusters up to date until the signal is aborted, and retries while NATS is unreachable. */
  async run(signal: AbortSignal): Promise<void> {
    const { source, clock, logger, compareEveryMs } = this.#options;
    // The watch is reopened after every failure, so the retries end only when the signal is aborted.
    const watching = retry(
      async () => {
        await source.watch((key) => this.#refreshSoon(key), signal);
        if (!signal.aborted) throw new Error('The watch of the clusters ended');
      },
      {
        signal,
        clock,
        shouldRetry: () => true,
        onRetry: ({ error, delayMs }) => logger.warn('clusters-watch-reopened', { error, delayMs }),
      },
    ).catch(() => undefined);
    let interval = 0;
    const rereadIfDue = (): void => {
      const intervalsPerRead = Math.max(1, Math.ceil(this.size / CLUSTERS_PER_INTERVAL));
      if (interval++ % intervalsPerRead === 0 || this.#lastReadFailed) this.#refreshSoon();
    };
    await repeatEvery(rereadIfDue, { everyMs: compareEveryMs, atOnce: true, signal, clock });
    await watching;
    await this.#refreshing;
  }

  /** Schedules a read. Only one read runs at a time, and requests made in the meantime are combined into the next read. */
  #refreshSoon(key?: string): void {
    if (key === undefined || this.#options.source.read === undefined) this.#pending = 'all';
    // Once everything is to be read, a single key adds nothing.
    else if (this.#pending !== 'all') this.#pending = this.#pending.size < PENDING_MAX ? this.#pending.add(key) : 'all';
    if (this.#refreshing !== undefined) return;
    this.#refreshing = this.#readPending()
      .then(
        () => {
          this.#lastReadFailed = false;
        },
        (error: unknown) => {
          this.#lastReadFailed = true;
          this.#options.logger.warn('clusters-unreachable', { error });
        },
      )
      .finally(() => {
        this.#refreshing = undefined;
      });
  }

  async #readPending(): Promise<void> {
    const { read } = this.#options.source;
    while (this.#pending === 'all' || this.#pending.size > 0) {
      const wanted = this.#pending;
      this.#pending = new Set();
      if (wanted === 'all' || read === undefined) {
        await this.refresh();
        continue;
      }
      for (const key of wanted) {
        const { name, spec } = await read(key);
        const known = this.#specs.get(name);
        if (isEtcdOpsError(spec)) this.#noteUnreadable(name, spec);
        else if (spec !== 'gone') this.#put(spec);
        else if (known !== undefined) this.#remove(known);
        else this.#unreadable.delete(name);
      }
    }
  }

  /** Stores a spec, and notifies the listeners if it is new or has changed. */
  #put(spec: ClusterSpec): void {
    const previous = this.#specs.get(spec.name);
    this.#unreadable.delete(spec.name);
    if (previous !== undefined && isDeepStrictEqual(previous, spec)) return;
    this.#specs.set(spec.name, spec);
    this.#options.metrics?.addCluster(spec.name);
    this.#options.logger.info(previous === undefined ? 'cluster-added' : 'cluster-changed', { cluster: spec.name });
    this.#notifyAll(previous === undefined ? { kind: 'added', spec } : { kind: 'changed', spec, previous });
  }

  #remove(spec: ClusterSpec): void {
    this.#specs.delete(spec.name);
    this.#unreadable.delete(spec.name);
    this.#options.logger.info('cluster-removed', { cluster: spec.name });
    this.#notifyAll({ kind: 'removed', spec });
    this.#options.metrics?.removeCluster(spec.name);
  }

  #noteUnreadable(name: string, error: EtcdOpsError): void {
    if (this.#unreadable.has(name)) return;
    this.#unreadable.add(name);
    this.#options.logger.error('cluster-unreadable', { cluster: name, kept: this.#specs.has(name), error });
  }

  #notifyAll(change: ClusterChange): void {
    for (const listener of [...this.#listeners]) this.#notify(listener, change);
  }

  #notify(listener: ClusterListener, change: ClusterChange): void {
    try {
      listener(change);
    } catch (error) {
      this.#options.logger.error('cluster-listener-failed', { error, cluster: change.spec.name, change: change.kind });
    }
  }
}
