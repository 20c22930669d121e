import type { Readable } from 'node:stream';
import type { Moment as OpenedMoment } from '@etcd-ops/core';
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
  SnapshotPlan,
  SnapshotState,
  Timeline,
  TreePage,
  TreeQuery,
  Usage,
  UsageQuery,
  Value,
  ValueQuery,
  ValueSearchQuery,
} from '@etcd-ops/http-api';
import type { ClusterSource } from './sources/cluster-source.ts';
import type { RunningKeys } from './sources/continued-timeline.ts';

export interface SnapshotChoice {
  /** Revisions continue above all that clients may have seen. */
  safeBump: boolean;
}

/** Opens moments for undelete in this process. */
export interface LocalPasts {
  kind: 'local';
  /** @throws EtcdOpsError NO_BACKUP */
  source(cluster: string): ClusterSource;
  /** Keeps the moment, and a later one, open until `read` has ended. */
  use<Result>(
    place: MomentPlace,
    later: string | undefined,
    read: (opened: { moment: OpenedMoment; later: OpenedMoment | undefined; source: ClusterSource }) => Promise<Result>,
  ): Promise<Result>;
}

/** Asks the restorers of a fleet, which have the backups. */
export interface RemotePasts {
  kind: 'remote';
  deleted(cluster: string, query: DeletedQuery): Promise<Deleted>;
  /** Returns the selected keys with their values. */
  past(place: MomentPlace, request: PlanRequest): Promise<unknown>;
  /** Compares the moment with a later one, by default the newest. */
  plan(place: MomentPlace, request: PlanRequest): Promise<UndeleteSummary>;
  /** With which a command reaches the backups of a cluster. */
  flags(cluster: string): string[];
}

/** A moment of a cluster, such as `48210377@2`. */
export interface MomentPlace {
  cluster: string;
  moment: string;
}

/**
 * The data that the gateway serves. `LocalReads` reads repositories and files on this machine; another implementation may query services.
 */
export interface Reads extends AsyncDisposable {
  clusters(): Promise<Cluster[]>;
  timeline(cluster: string): Promise<Timeline>;
  activity(cluster: string, query: ActivityQuery): Promise<Activity>;
  /** @throws EtcdOpsError TIME_NOT_RESTORABLE, REVISION_NOT_RESTORABLE in a gap. */
  findMoment(cluster: string, query: FindMomentQuery): Promise<Moment>;
  /** Starts opening the moment, and returns the progress. Other reads wait until it is open. */
  open(place: MomentPlace): Promise<Opening>;
  tree(place: MomentPlace, query: TreeQuery): Promise<TreePage>;
  /** The same as JSON that is compressed with gzip, from sources that have it so. */
  packedTree?(place: MomentPlace, query: TreeQuery): Promise<Buffer>;
  /** What takes the space, by kind, namespace or prefix. */
  usage(place: MomentPlace, query: UsageQuery): Promise<Usage>;
  search(place: MomentPlace, query: SearchQuery): Promise<SearchPage>;
  /** Finds keys by a text in their values. */
  searchValues(place: MomentPlace, query: ValueSearchQuery): Promise<SearchPage>;
  value(place: MomentPlace, query: ValueQuery): Promise<Value>;
  history(cluster: string, query: HistoryQuery): Promise<History>;
  /** The timeline that the running cluster continues; undefined: none of the backups. */
  continuedTimeline(cluster: string, running: RunningKeys): Promise<number | undefined>;
  readonly pasts: LocalPasts | RemotePasts;
  planSnapshot(place: MomentPlace, choice: SnapshotChoice): Promise<SnapshotPlan>;
  /** Begins to write the moment as a snapshot file, and returns the progress. */
  snapshot(place: MomentPlace, choice: SnapshotChoice): Promise<SnapshotState>;
  /** @throws EtcdOpsError STORE_NOT_FOUND before the file is complete. */
  openSnapshot(place: MomentPlace, choice: SnapshotChoice): Promise<{ name: string; bytes: number; content: Readable }>;
}
