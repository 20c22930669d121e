import type { Bus, ViewRequest } from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import type {
  Activity,
  ActivityQuery,
  UndeleteSummary,
  Cluster,
  Deleted,
  DeletedQuery,
  FindMomentQuery,
  History,
  HistoryQuery,
  Moment,
  Opening,
  PlanRequest,
  SearchPage,
  SearchQuery,
  Timeline,
  TreePage,
  TreeQuery,
  Usage,
  UsageQuery,
  Value,
  ValueQuery,
  ValueSearchQuery,
  SnapshotPlan,
  SnapshotState,
} from '@etcd-ops/actions/browse/schemas';
import type { MomentRef, Reads, PageBackups, RunningKeys, SnapshotChoice } from '@etcd-ops/actions/browse';
import { receiveKeys, type SentKeys } from '@etcd-ops/actions/undelete';
import type { NearbyClusters } from './fleet/nearby-clusters.ts';
import { commandReach } from './http/fleet-routes.ts';
import { HttpProblem } from './http/refusal.ts';
import type { FleetLines } from './fleet/fleet-lines.ts';
import { pack, requestPacked, unpack } from './fleet/packed-answer.ts';

export interface RemoteReadsOptions {
  bus: Bus;
  lines: FleetLines;
  /** The location that the console shows as the source of the data. */
  location: string;
  /** The flags that a printed command needs to connect to the same NATS, such as `--nats nats://...`. */
  flags: readonly string[];
  /** Set if the console runs on the same host as a daemon, and can read its stores directly. */
  nearby?: NearbyClusters | undefined;
}

/**
 * Reads backups over NATS through the restorer service, which has the store credentials and the decryption keys. The type `MomentRef`
 * names a cluster and a point in time. While a daemon on this host is a standby or has stopped, its stores are read directly.
 */
export class RemoteReads implements Reads {
  readonly #options: RemoteReadsOptions;
  /** Maps each cluster to the restorer replica that has opened the cluster's backups for reading. */
  readonly #replicaByCluster = new Map<string, string>();

  constructor(options: RemoteReadsOptions) {
    this.#options = options;
  }

  async clusters(): Promise<Cluster[]> {
    const { lines, location, nearby } = this.#options;
    const isOfDaemon = nearby && ({ isOfDaemon: true } as const);
    return await this.#orWithoutDaemon<Cluster[]>(
      async () =>
        (await lines.read()).clusters.map(({ cluster: name }) => ({
          name,
          source: 'fleet',
          place: location,
          ...(nearby && { hasDownloads: true }),
          ...isOfDaemon,
        })),
      async ({ recordedNames }) =>
        (lines.last?.clusters.map(({ cluster }) => cluster) ?? recordedNames).map((name) => ({
          name,
          source: 'repository',
          place: location,
          ...isOfDaemon,
        })),
    );
  }

  async timeline(cluster: string): Promise<Timeline> {
    return await this.#ask({ cluster, view: 'timeline' });
  }

  async activity(cluster: string, query: ActivityQuery): Promise<Activity> {
    return await this.#ask({ cluster, view: 'activity', query });
  }

  async findMoment(cluster: string, query: FindMomentQuery): Promise<Moment> {
    return await this.#ask({ cluster, view: 'findMoment', query });
  }

  async open(momentRef: MomentRef): Promise<Opening> {
    return await this.#ask({ ...momentRef, view: 'open' });
  }

  async tree(momentRef: MomentRef, query: TreeQuery): Promise<TreePage> {
    return await this.#ask({ ...momentRef, view: 'tree', query });
  }

  async packedTree(momentRef: MomentRef, query: TreeQuery): Promise<Buffer> {
    return await this.#askPacked({ ...momentRef, view: 'tree', query });
  }

  async usage(momentRef: MomentRef, query: UsageQuery): Promise<Usage> {
    return await this.#ask({ ...momentRef, view: 'usage', query });
  }

  async search(momentRef: MomentRef, query: SearchQuery): Promise<SearchPage> {
    return await this.#ask({ ...momentRef, view: 'search', query });
  }

  async searchValues(momentRef: MomentRef, query: ValueSearchQuery): Promise<SearchPage> {
    return await this.#ask({ ...momentRef, view: 'searchValues', query });
  }

  async value(momentRef: MomentRef, query: ValueQuery): Promise<Value> {
    return await this.#ask({ ...momentRef, view: 'value', query });
  }

  async history(cluster: string, query: HistoryQuery): Promise<History> {
    return await this.#ask({ cluster, view: 'history', query });
  }

  /**
   * Returns the timeline that the running cluster is continuing, according to the watcher service. Returns undefined if the cluster is
   * behind its backups, as a restored copy would be.
   */
  async continuedTimeline(cluster: string, running: RunningKeys): Promise<number | undefined> {
    return await this.#orWithoutDaemon(
      async () => {
        const { clusters } = await this.#options.lines.read();
        const { capture, durable } = clusters.find((line) => line.cluster === cluster) ?? {};
        const isBehind = (await running.revision()) < (durable?.revision ?? 0);
        return isBehind ? undefined : (capture?.timeline ?? durable?.timeline);
      },
      async (nearby) => await nearby.continuedTimeline(cluster, running),
    );
  }

  async deleted(cluster: string, query: DeletedQuery): Promise<Deleted> {
    return await this.#ask({ cluster, view: 'deleted', query });
  }

  async planAgainstBackup(momentRef: MomentRef, request: PlanRequest): Promise<UndeleteSummary> {
    // By default, compare with the newest backup. In a fleet, it is only seconds behind the running cluster.
    const now = request.now ?? (await this.#newest(momentRef.cluster));
    const plan = await this.#ask<UndeleteSummary>({ ...momentRef, view: 'plan', query: { ...request, now } });
    return { ...plan, command: [...plan.command, ...commandReach(this.#options, momentRef.cluster).flags] };
  }

  async withBackups<Result>(
    momentRef: MomentRef,
    { select, generated, registryPrefix }: PlanRequest,
    use: (opened: PageBackups) => Promise<Result>,
  ): Promise<Result> {
    const sent = await this.#ask<SentKeys>({
      ...momentRef,
      view: 'past',
      query: { select, generated, registryPrefix },
    });
    const flags = ['--cluster-name', momentRef.cluster, ...commandReach(this.#options, momentRef.cluster).flags];
    return await use({ backups: receiveKeys(sent), flags });
  }

  async planSnapshot(momentRef: MomentRef, choice: SnapshotChoice): Promise<SnapshotPlan> {
    return await this.#snapshots().planSnapshot(momentRef, choice);
  }

  async snapshot(momentRef: MomentRef, choice: SnapshotChoice): Promise<SnapshotState> {
    return await this.#snapshots().snapshot(momentRef, choice);
  }

  async openSnapshot(momentRef: MomentRef, choice: SnapshotChoice): ReturnType<Reads['openSnapshot']> {
    return await this.#snapshots().openSnapshot(momentRef, choice);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#replicaByCluster.clear();
  }

  /**
   * Returns the object that writes snapshot files. It exists only if the console runs on the same host as a daemon. In a fleet, the
   * restorer service writes snapshot files instead.
   */
  #snapshots(): NearbyClusters['snapshots'] {
    if (this.#options.nearby === undefined) throw new HttpProblem('FILE_OF_RESTORER');
    return this.#options.nearby.snapshots;
  }

  async #newest(cluster: string): Promise<string | undefined> {
    const { newest } = await this.timeline(cluster);
    return newest === undefined ? undefined : `${newest.revision}@${newest.timeline}`;
  }

  /** Sends a read to a restorer. The response is cast without a check, because the HTTP API validates it. */
  async #ask<Answer>(request: ViewRequest): Promise<Answer> {
    return (await unpack(await this.#askPacked(request))) as Answer;
  }

  async #askPacked(request: ViewRequest): Promise<Buffer> {
    return await this.#orWithoutDaemon(
      async () => await this.#askRestorer(request),
      async (nearby) => await pack(await nearby.readView(request)),
    );
  }

  /** Runs `ask`, or else `readDirectly` if the daemon on this host does not answer. */
  async #orWithoutDaemon<Answer>(
    ask: () => Promise<Answer>,
    readDirectly: (nearby: NearbyClusters) => Promise<Answer>,
  ): Promise<Answer> {
    const { bus, nearby } = this.#options;
    if (nearby === undefined) return await ask();
    try {
      // Without a connection, a request would wait for its timeout.
      if (bus.connected) return await ask();
    } catch (error) {
      if (!isEtcdOpsError(error, 'BUS_UNREACHABLE')) throw error;
    }
    return await readDirectly(nearby);
  }

  /**
   * Sends a read request to the restorer replica that has already opened this point in time. If there is none, any replica gets the
   * request.
   */
  async #askRestorer(request: ViewRequest): Promise<Buffer> {
    const readerEndpoint = this.#replicaByCluster.get(request.cluster);
    if (readerEndpoint !== undefined) {
      try {
        return await this.#askAt(readerEndpoint, request);
      } catch (error) {
        if (!isEtcdOpsError(error, 'BUS_UNREACHABLE')) throw error;
        this.#replicaByCluster.delete(request.cluster);
      }
    }
    // Any restorer replica may answer at the endpoint `view`.
    return await this.#askAt('view', request);
  }

  /**
   * Sends a read request to one restorer replica. The response comes in pages, and the replica discards the response after sending the
   * final page. If that page is lost, the whole request is therefore sent once more.
   */
  async #askAt(endpoint: string, request: ViewRequest): Promise<Buffer> {
    let hasBegun = false;
    const read = (): Promise<Buffer> =>
      // The callback runs for each progress message and page. `reader` is the endpoint of the replica that responds.
      requestPacked(this.#options.bus, { endpoint, request }, (reader) => {
        hasBegun = true;
        if (reader !== undefined) this.#replicaByCluster.set(request.cluster, reader);
      });
    try {
      return await read();
    } catch (error) {
      // The replica rejects a request for a page of a discarded response with USAGE.
      if (!hasBegun || !isEtcdOpsError(error, 'USAGE')) throw error;
      return await read();
    }
  }
}
