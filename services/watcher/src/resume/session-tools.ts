import type { ClusterSpec, EventWriter, FullTask } from '@etcd-ops/bus';
import type { Revision } from '@etcd-ops/core';
import type { EtcdMember, ResponseHeader } from '@etcd-ops/etcd-client';
import type { Pace, ServiceContext } from '@etcd-ops/service-kit';
import type { ClusterClaim } from '@etcd-ops/writer';
import type { CaptureMemory } from '../capture/capture-memory.ts';
import type { CaptureWatch } from '../capture/capture-watch.ts';
import type { MemoryBudget } from '../capture/memory-budget.ts';
import type { WatcherSettings } from '../settings.ts';
import type { PublishedPoint } from '../capture/frame-publisher.ts';
import type { ClusterRecorder } from './cluster-recorder.ts';
import type { LeaseTracker } from '../leases/lease-tracker.ts';
import type { CaptureTelemetry } from '../metrics.ts';

/** What the steps of one capture session share. A session watches one member and publishes its events to NATS, until the watch ends. */
export interface SessionTools {
  spec: ClusterSpec;
  context: ServiceContext;
  settings: WatcherSettings;
  telemetry: CaptureTelemetry;
  memory: CaptureMemory;
  budget: MemoryBudget;
  /** This installation's right to write to the repository. */
  claim: ClusterClaim;
  recorder: ClusterRecorder;
  /** Paces work that can wait until other captures have started. */
  later: Pace;
  /** All requests of a session go to one member: a proof about one member says nothing about another. */
  member: EtcdMember;
  /** The linearizable read that the member was chosen by; the first caller gets it. */
  takeHead: () => ResponseHeader | undefined;
  leases: LeaseTracker;
  writer: EventWriter;
  /**
   * Opens a watch at the revision `anchor`, and cancels the previous one. `recorded` is the expected digest of that revision's rows. With
   * `segments`, past revisions are fetched by several short watches at once.
   */
  openWatch: (anchor: Revision, recorded: string | null, segments?: WatchInSegments) => CaptureWatch;
  /** Requests a full snapshot beside the capture, until it is accepted or the session ends. */
  scheduleFull: (cause: FullTask['cause']) => void;
  /** Reports what the session waits for, in one line for people. */
  onWaiting: (what: string) => void;
  signal: AbortSignal;
}

/** The tools that one step of a session uses. */
export type Tools<Name extends keyof SessionTools> = Pick<SessionTools, Name>;

export interface WatchInSegments {
  headRevision: Revision;
  segmentsMax: number;
}

/** An open watch that has passed the overlap check, with the last captured revision. */
export interface OpenWatch {
  watch: CaptureWatch;
  point: PublishedPoint;
  inSegments?: boolean;
  /** Whether the cluster has the rows that were recorded for that revision. */
  isCompared?: boolean;
  /** Opened while the store was away: the repository and its other writers are checked when it is back. */
  isWithoutStore?: boolean;
  /** The member's version, if already known. */
  version?: string | undefined;
  /** Logs that capture resumed. Only for a session that may write: one that waits for another writer tries again every few seconds. */
  logResumed?: () => void;
}

/**
 * Why capture cannot continue: nothing was captured yet (`first`), etcd was restored or replaced (`fork`), or revisions are lost (`gap`).
 */
export interface NewHistory {
  cause: 'first' | 'fork' | 'gap';
  /** The timeline that it belongs to. */
  timeline: number;
  /** The last revision that was captured before. */
  after?: Revision;
  compacted?: Revision;
  /** Logs the fork, once it is certain that no other member continues the history. */
  logForked?: () => void;
}
