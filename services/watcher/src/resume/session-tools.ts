import type { ClusterSpec, EventWriter, FullTask } from '@etcd-ops/bus';
import type { Revision } from '@etcd-ops/core';
import type { EtcdMember, ResponseHeader } from '@etcd-ops/etcd-client';
import type { Pace, ServiceContext } from '@etcd-ops/service-kit';
import type { RepositoryLeaseKeeper } from '@etcd-ops/writer';
import type { CaptureMemory } from '../capture/capture-memory.ts';
import type { CaptureWatch } from '../capture/capture-watch.ts';
import type { MemoryBudget } from '../capture/memory-budget.ts';
import type { WatcherSettings } from '../settings.ts';
import type { PublishedPoint } from '../capture/frame-publisher.ts';
import type { ClusterRecorder } from './cluster-recorder.ts';
import type { LeaseTracker } from '../leases/lease-tracker.ts';
import type { CaptureTelemetry } from '../metrics.ts';

/**
 * The dependencies that the steps of a capture session share. A session watches one member and publishes its events to NATS until the watch
 * ends.
 */
export interface SessionTools {
  spec: ClusterSpec;
  context: ServiceContext;
  settings: WatcherSettings;
  telemetry: CaptureTelemetry;
  memory: CaptureMemory;
  budget: MemoryBudget;
  /** The permission of this daemon or fleet to write to the repository. */
  repositoryLease: RepositoryLeaseKeeper;
  recorder: ClusterRecorder;
  /** Rate-limits low-priority work, which can wait until the captures of other clusters have started. */
  later: Pace;
  /**
   * The member that receives all requests until the watch ends. Only one member is used, because checking one member's history says nothing
   * about the history of another member.
   */
  member: EtcdMember;
  /** Returns the response header of the linearizable read with which the member was selected. Later calls return undefined. */
  takeHead: () => ResponseHeader | undefined;
  leases: LeaseTracker;
  writer: EventWriter;
  /**
   * Opens a watch at the revision `anchor`, and cancels the previous watch. `recorded` is the expected digest of that revision's changes.
   * With `segments`, past revisions are fetched by several short watches at once.
   */
  openWatch: (anchor: Revision, recorded: string | null, segments?: WatchInSegments) => CaptureWatch;
  /**
   * Requests a full snapshot in the background. It retries until the request is accepted, or until this attempt to watch the cluster ends.
   */
  scheduleFull: (cause: FullTask['cause'], pause?: FullTask['pause']) => void;
  /** Reports what the capture of this cluster is waiting for, as one line of text for display. */
  onWaiting: (what: string) => void;
  signal: AbortSignal;
}

/** The subset of `SessionTools` that one step of starting or running a watch uses. */
export type Tools<Name extends keyof SessionTools> = Pick<SessionTools, Name>;

export interface WatchInSegments {
  headRevision: Revision;
  segmentsMax: number;
}

/** An open watch, and the last captured revision. The first changes from the watch have been checked against that revision. */
export interface OpenWatch {
  watch: CaptureWatch;
  point: PublishedPoint;
  inSegments?: boolean;
  /** True if etcd was confirmed to have the same changes at the last captured revision as were recorded. */
  isCompared?: boolean;
  /**
   * True if the watch was opened while the store was unreachable. When the store is back, the watcher checks the backups, and whether
   * another daemon writes to the repository.
   */
  isWithoutStore?: boolean;
  /** The member's version, if already known. */
  version?: string | undefined;
  /**
   * Logs that capture has resumed. It is called only after this daemon has been allowed to write to the repository. While the watcher waits
   * for another daemon, it reconnects every few seconds, and would otherwise log this each time.
   */
  logResumed?: () => void;
}

/**
 * Why capture cannot continue: nothing was captured yet (`first`), etcd was restored or replaced (`fork`), or revisions are lost (`gap`).
 */
export interface NewHistory {
  cause: 'first' | 'fork' | 'gap';
  /** The timeline under which the new history is backed up. */
  timeline: number;
  /** The last revision that was captured before the new history. */
  after?: Revision;
  compacted?: Revision;
  /** Logs that the history has diverged. It is called once it is certain that no other member continues the captured history. */
  logForked?: () => void;
}
