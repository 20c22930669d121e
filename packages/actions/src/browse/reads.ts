import type { Readable } from 'node:stream';
import type { Activity, ActivityQuery, Cluster, Timeline } from './schemas/timeline.ts';
import type { UndeleteSummary, PlanRequest } from './schemas/undelete-plan.ts';
import type { Deleted, DeletedQuery } from './schemas/deleted.ts';
import type {
  FindMomentQuery,
  Moment,
  Opening,
  SearchPage,
  SearchQuery,
  TreePage,
  TreeQuery,
  ValueSearchQuery,
} from './schemas/moments.ts';
import type { History, HistoryQuery, Value, ValueQuery } from './schemas/values.ts';
import type { SnapshotPlan, SnapshotState } from './schemas/snapshots.ts';
import type { Usage, UsageQuery } from './schemas/usage.ts';
import type { RunningKeys } from './sources/continued-timeline.ts';
import type { SavedKeys } from '../undelete/read-saved-keys.ts';
import type { UndeleteBackups } from '../undelete/undelete-backups.ts';

export interface SnapshotChoice {
  /** Bumps the snapshot's revision above any that clients may have seen, as `etcdutl snapshot restore --bump-revision` does. */
  safeBump: boolean;
}

/** The backups for an undelete that was requested in the console. */
export interface PageBackups {
  /** Either the backups themselves, or the selected keys, which the restorer service has already read from the backups. */
  backups: UndeleteBackups | SavedKeys;
  /** The flags with which a command connects to the same backups. */
  flags: readonly string[];
}

/** Identifies a cluster and a point in time, which is written as revision@timeline: `48210377@2`. */
export interface MomentRef {
  cluster: string;
  moment: string;
}

/**
 * The queries that the gateway answers. `LocalReads` reads repositories and files on this machine. Another implementation may query
 * services.
 */
export interface Reads extends AsyncDisposable {
  clusters(): Promise<Cluster[]>;
  timeline(cluster: string): Promise<Timeline>;
  activity(cluster: string, query: ActivityQuery): Promise<Activity>;
  /** @throws EtcdOpsError TIME_NOT_RESTORABLE, REVISION_NOT_RESTORABLE if the backups do not cover the requested time or revision. */
  findMoment(cluster: string, query: FindMomentQuery): Promise<Moment>;
  /** Starts opening the state at a point in time, and returns the progress. Other reads wait until it is open. */
  open(momentRef: MomentRef): Promise<Opening>;
  tree(momentRef: MomentRef, query: TreeQuery): Promise<TreePage>;
  /** Returns the result of `tree` as gzipped JSON. A class implements this method only if it already has the result in gzipped form. */
  packedTree?(momentRef: MomentRef, query: TreeQuery): Promise<Buffer>;
  /** Returns the space used by kind, namespace or prefix. */
  usage(momentRef: MomentRef, query: UsageQuery): Promise<Usage>;
  search(momentRef: MomentRef, query: SearchQuery): Promise<SearchPage>;
  /** Finds keys by a text in their values. */
  searchValues(momentRef: MomentRef, query: ValueSearchQuery): Promise<SearchPage>;
  value(momentRef: MomentRef, query: ValueQuery): Promise<Value>;
  history(cluster: string, query: HistoryQuery): Promise<History>;
  /** Returns which timeline in the backups the running cluster is continuing, or undefined if it continues none of them. */
  continuedTimeline(cluster: string, running: RunningKeys): Promise<number | undefined>;
  deleted(cluster: string, query: DeletedQuery): Promise<Deleted>;
  /**
   * Plans an undelete without contacting the running cluster. The keys are compared with a later point in time instead, which is given in
   * `now`. For a fleet, `now` defaults to the newest backup.
   */
  planAgainstBackup(momentRef: MomentRef, request: PlanRequest): Promise<UndeleteSummary>;
  /** Opens the backups that an undelete needs, and keeps them open while `use` runs. */
  withBackups<Result>(
    momentRef: MomentRef,
    request: PlanRequest,
    use: (opened: PageBackups) => Promise<Result>,
  ): Promise<Result>;
  planSnapshot(momentRef: MomentRef, choice: SnapshotChoice): Promise<SnapshotPlan>;
  /** Starts writing the state at a point in time to a snapshot file, and returns the progress. */
  snapshot(momentRef: MomentRef, choice: SnapshotChoice): Promise<SnapshotState>;
  /** @throws EtcdOpsError STORE_NOT_FOUND before the file is complete. */
  openSnapshot(
    momentRef: MomentRef,
    choice: SnapshotChoice,
  ): Promise<{ name: string; bytes: number; content: Readable }>;
}
