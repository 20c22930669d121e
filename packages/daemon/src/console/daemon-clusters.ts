import { backupsInStore, flushedBackups } from '@etcd-ops/actions/undelete';
import { LiveCluster, type Live, type OwnBackups } from '@etcd-ops/actions/live';
import { snapshotDownloads } from '@etcd-ops/actions/restore';
import { type Bus, type ClusterSpec, flushEvents, type FlushOptions, type ViewRequest } from '@etcd-ops/bus';
import { nearestName, openStore, type Identities, type MomentCacheOptions, type UnstoredChanges } from '@etcd-ops/core';
import { LocalReads, RepositorySource, type NearbyClusters } from '@etcd-ops/gateway';
import { etcdAccess } from '@etcd-ops/service-kit';
import { UsageError } from '@etcd-ops/texts';
import type { EtcdAccess } from '@etcd-ops/etcd-client';

/** The console's permissions for a daemon's clusters, and the flags for the commands that the console suggests. The CLI supplies both. */
export interface ClusterAccess {
  /** Returns whether users of the web console may write to a cluster. */
  mayWrite: (cluster: string) => boolean;
  /** Returns the etcd login for writes, if one is configured. A temporary password file lasts until `opened` is disposed. */
  writerAuth: (spec: ClusterSpec, opened: AsyncDisposableStack) => Promise<EtcdAccess['auth']>;
  /** Returns the flags with which a command reads the backups of a cluster, changes its repository, writes its keys, or repairs it. */
  commandFlags: (spec: ClusterSpec) => OpenedCluster['flags'] & { repair: string[] };
  identities: () => Promise<Identities | undefined>;
  cache: MomentCacheOptions;
}

export interface DaemonClustersOptions extends ClusterAccess {
  bus: Bus;
  /** The spec decides where certificates and passwords are sent, so it must come from a daemon that runs as the same OS user. */
  specOf: (cluster: string) => Promise<ClusterSpec | undefined>;
  /** The specs with which the daemon was started. They apply until the daemon has answered. */
  recorded?: readonly ClusterSpec[];
  /** Returns what is missing from the store while the daemon is not active. */
  findUnstored?: ((cluster: string, options: FlushOptions) => Promise<UnstoredChanges | undefined>) | undefined;
  /** Whether the console connects to this cluster's live etcd. Otherwise it shows only the backups. */
  reaches: (cluster: string) => boolean;
}

interface OpenedCluster {
  spec: ClusterSpec;
  flags: { store: string[]; repository: string[]; etcd: string[] };
  live: LiveCluster | undefined;
  /** The connections and temporary files of this cluster. */
  opened: AsyncDisposableStack;
}

/** Cache TTL of a cluster's spec, so that the requests of one page read it only once. */
const FRESH_MS = 2_000;

/** Gives the console direct access to a daemon's clusters and stores, with the daemon's settings. It connects on first use. */
export class DaemonClusters implements NearbyClusters, AsyncDisposable {
  readonly #options: DaemonClustersOptions;
  readonly #clusters = new Map<string, OpenedCluster>();
  readonly #specReads = new Map<string, { atMs: number; done: Promise<void> }>();
  readonly #backupReader: LocalReads;

  readonly snapshots: NearbyClusters['snapshots'] = {
    planSnapshot: async (momentRef, choice) =>
      await (await this.#backupReaderOf(momentRef.cluster)).planSnapshot(momentRef, choice),
    snapshot: async (momentRef, choice) =>
      await (await this.#backupReaderOf(momentRef.cluster)).snapshot(momentRef, choice),
    openSnapshot: async (momentRef, choice) =>
      await (await this.#backupReaderOf(momentRef.cluster)).openSnapshot(momentRef, choice),
  };

  readonly continuedTimeline: NearbyClusters['continuedTimeline'] = async (cluster, running) =>
    await (await this.#backupReaderOf(cluster)).continuedTimeline(cluster, running);

  /** The clusters whose repository has been added to `#backupReader`. */
  readonly #withSource = new WeakSet<OpenedCluster>();

  constructor(options: DaemonClustersOptions) {
    this.#options = options;
    this.#backupReader = new LocalReads([], options.cache);
  }

  /** Refreshes a cluster's spec, and reconnects if the spec has changed. Afterwards, `live` and `flags` use the new spec. */
  async prepare(cluster: string): Promise<void> {
    const last = this.#specReads.get(cluster);
    if (last !== undefined && performance.now() - last.atMs < FRESH_MS) return await last.done;
    // With `Infinity`, concurrent callers share this read for as long as it runs.
    const reading = { atMs: Infinity, done: this.#refresh(cluster) };
    this.#specReads.set(cluster, reading);
    try {
      await reading.done;
    } finally {
      reading.atMs = performance.now();
      // Do not remember names that are not clusters, so that requests cannot fill the map.
      if (!this.#clusters.has(cluster)) this.#specReads.delete(cluster);
    }
  }

  get recordedNames(): string[] {
    return (this.#options.recorded ?? []).map(({ name }) => name);
  }

  async readView(request: ViewRequest): Promise<unknown> {
    const { readView } = await import('@etcd-ops/restorer');
    return await readView(await this.#backupReaderOf(request.cluster), request);
  }

  live(cluster: string): Live | undefined {
    return this.#clusters.get(cluster)?.live;
  }

  flags(cluster: string): OpenedCluster['flags'] | undefined {
    return this.#clusters.get(cluster)?.flags;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#backupReader[Symbol.asyncDispose]();
    for (const { opened } of this.#clusters.values()) await opened.disposeAsync();
  }

  async #refresh(cluster: string): Promise<void> {
    const known = this.#clusters.get(cluster);
    const { bus, specOf, recorded } = this.#options;
    // The last known spec applies while the daemon is not active.
    const lastKnown = known?.spec ?? recorded?.find(({ name }) => name === cluster);
    const spec = bus.connected
      ? await specOf(cluster).catch((error: unknown) => lastKnown ?? Promise.reject(error as Error))
      : lastKnown;
    // Nothing has changed. Otherwise, open the new spec before closing the old one.
    if (JSON.stringify(spec) === JSON.stringify(known?.spec)) return;
    if (spec === undefined) this.#clusters.delete(cluster);
    else this.#clusters.set(cluster, await this.#open(spec));
    await known?.opened.disposeAsync();
  }

  async #open(spec: ClusterSpec): Promise<OpenedCluster> {
    const { reaches, writerAuth, commandFlags, identities, cache } = this.#options;
    const mayWrite = this.#options.mayWrite(spec.name);
    const { repair: repairFlags, ...flags } = commandFlags(spec);
    const opened = new AsyncDisposableStack();
    if (!reaches(spec.name)) return { spec, flags, live: undefined, opened };
    const readAccess = etcdAccess(spec);
    const { maintenanceAuth: _, ...withoutMaintenanceAuth } = readAccess;
    const auth = mayWrite ? await writerAuth(spec, opened) : undefined;
    // With a separate login for writes, the maintenance login is left out.
    const writeAccess = auth === undefined ? readAccess : { ...withoutMaintenanceAuth, auth };
    const backups: OwnBackups = {
      open: (cluster, scope) => {
        const reachStore = async () => {
          const store = scope.adopt(await openStore(spec.store), (used) => used.close?.());
          return { store, identities: await identities() };
        };
        const stored = backupsInStore({ cluster, reach: reachStore, cache }, scope);
        // Upload the backlog before the backups are read.
        return flushedBackups(stored, (limit) => this.#flush(cluster, limit));
      },
      flags: (cluster) => ['--cluster-name', cluster, ...flags.store],
    };
    const options = { read: readAccess, write: mayWrite ? writeAccess : undefined, repairFlags };
    const live = opened.use(await LiveCluster.open(options, flags.etcd, backups));
    return { spec, flags, live, opened };
  }

  async #flush(cluster: string, options: FlushOptions): Promise<UnstoredChanges | undefined> {
    const { bus, findUnstored } = this.#options;
    return await (bus.connected || findUnstored === undefined
      ? flushEvents(bus, cluster, options)
      : findUnstored(cluster, options));
  }

  /** Returns the shared reader, and adds the cluster's repository to it on first use. */
  async #backupReaderOf(name: string): Promise<LocalReads> {
    const known = this.#clusters.get(name);
    if (known === undefined || this.#withSource.has(known)) return this.#backupReader;
    const [store, identities] = await Promise.all([openStore(known.spec.store), this.#options.identities()]);
    this.#backupReader.add(
      new RepositorySource({
        name,
        store,
        identities,
        flush: (options) => this.#flush(name, options),
        isTranslated: false,
        flags: ['--cluster-name', name, ...known.flags.store],
        storeFlags: ['--cluster-name', name, ...known.flags.repository],
        snapshotWriter: snapshotDownloads,
      }),
    );
    this.#withSource.add(known);
    return this.#backupReader;
  }
}

/** @throws UsageError if `--write-clusters` names a cluster that the daemon does not back up. */
export function refuseUnknownClusters(wanted: readonly string[] | undefined, names: readonly string[]): void {
  const unknown = wanted?.find((name) => !names.includes(name));
  if (unknown === undefined) return;
  const nearest = nearestName(unknown, names) ?? names.slice(0, 8).join(', ');
  throw new UsageError([
    {
      message: {
        en: `--write-clusters names ${unknown}, which the daemon does not back up`,
        zh: `--write-clusters 指定的 ${unknown} 不是此守护进程备份的集群`,
      },
      remedy: { en: `Did you mean ${nearest}?`, zh: `是否想写 ${nearest}？` },
    },
  ]);
}
