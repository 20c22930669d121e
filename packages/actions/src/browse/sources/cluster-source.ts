import type { Activity, ActivityQuery, Cluster, Timeline } from '../schemas/timeline.ts';
import type { FindMomentQuery, Moment } from '../schemas/moments.ts';
import type { SnapshotPlan } from '../schemas/snapshots.ts';
import type {
  HistoryEntry,
  Identities,
  Inventory,
  MomentCacheOptions,
  ObjectStore,
  StoredMoment,
} from '@etcd-ops/core';

/** Identifies a past state. Revision numbers can repeat after a restore, so the timeline is needed too. */
export interface StateId {
  revision: number;
  timeline: number;
}

export interface OpenOptions {
  cache: MomentCacheOptions;
  signal: AbortSignal;
  onProgress: (phase: string, bytesDone: number, bytesTotal: number) => void;
}

export interface SnapshotOptions extends Pick<OpenOptions, 'signal' | 'onProgress'> {
  /** Bumps the snapshot's revision above any that clients may have seen. */
  safeBump: boolean;
}

export interface SnapshotSource {
  name: string;
  store: ObjectStore;
  inventory: Inventory;
  identities: Identities | undefined;
  flags: readonly string[];
  /** Duration of the last test restore. */
  restoreMs?: number | undefined;
}

/** Writes past states of a cluster from its backups to snapshot files. The restore action implements this interface. */
export interface SnapshotWriter {
  plan(state: StateId, safeBump: boolean, source: SnapshotSource): Promise<SnapshotPlan>;
  write(path: string, state: StateId, options: SnapshotOptions & SnapshotSource): Promise<{ bytes: number }>;
}

/** The backups of one cluster as the console reads them, from a repository or a file. */
export interface ClusterSource {
  readonly facts: Cluster;
  readonly snapshots?: {
    plan(state: StateId, safeBump: boolean): Promise<SnapshotPlan>;
    write(path: string, state: StateId, options: SnapshotOptions): Promise<{ bytes: number }>;
  };
  /** The command-line flags and arguments that select this source, such as `--bucket`, `/backups`. */
  readonly flags: readonly string[];
  /** Returns the store and the list of its backup files, if the source is a repository in the format of etcd-ops. */
  repository?(): Promise<Pick<SnapshotSource, 'store' | 'inventory' | 'identities'> | undefined>;
  timeline(): Promise<Timeline>;
  activity(query: ActivityQuery): Promise<Activity>;
  findMoment(query: FindMomentQuery): Promise<Moment>;
  open(state: StateId, options: OpenOptions): Promise<StoredMoment>;
  /** Yields every revision of a key, oldest first. If `timeline` is undefined, the cluster's newest timeline is read. */
  history(key: Uint8Array, timeline: number | undefined): AsyncIterable<HistoryEntry>;
  /** Yields the keys that were written or deleted at one revision. */
  changesAt(state: StateId): AsyncIterable<HistoryEntry>;
}

export function momentId({ revision, timeline }: StateId): string {
  return `${revision}@${timeline}`;
}

export function parseMomentId(id: string): StateId {
  const [revision = '', timeline = ''] = id.split('@');
  return { revision: Number(revision), timeline: Number(timeline) };
}

export function isoTime(timeMs: number | undefined): { time?: string } {
  return timeMs === undefined || timeMs === 0 ? {} : { time: new Date(timeMs).toISOString() };
}
