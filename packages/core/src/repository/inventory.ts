import type { FullManifest, Origin } from './full-manifest.ts';
import type { HostFilesKeyFacts } from './keys/host-files-key.ts';
import type { Encryption } from './keys/object-key.ts';
import type { StoredPromise } from './promise-record.ts';
import type { RetentionRecords } from './read-retention-records.ts';
import type { ListedWriter } from './writers/read-writers.ts';
import type { TimelineRecord } from './repository-records.ts';
import type { SummaryEntry } from './keys/summary-key.ts';
import type { DamagedEntry } from './unusable-record.ts';

/** A complete full snapshot, which consists of the data object and a valid manifest that matches it. */
export interface FullEntry {
  key: string;
  timeline: number;
  /** The last revision in the snapshot. */
  revision: number;
  createdAtMs: number;
  /** The size of the object in the store. */
  bytes: number;
  modifiedAtMs: number;
  manifest: FullManifest;
  /** The archives of host files that are stored next to this snapshot, if any, sorted by host. */
  hostFiles?: HostFilesEntry[];
}

/** An encrypted archive of one host's files, described only by its object name and size. */
export interface HostFilesEntry extends HostFilesKeyFacts {
  key: string;
  /** The size of the object in the store. */
  bytes: number;
  modifiedAtMs: number;
}

/** A delta, described only by its object name and size. Its content has not been read. */
export interface DeltaEntry {
  key: string;
  timeline: number;
  first: number;
  last: number;
  /** When the last revision was observed, or 0 if no time is known. */
  lastObservedMs: number;
  /** The size of the object in the store. */
  bytes: number;
  modifiedAtMs: number;
  /** Set if the object is encrypted. */
  encryption?: Encryption | undefined;
}

/** A lease object, described only by its object name and size. */
export interface LeaseEntry {
  key: string;
  timeline: number;
  revision: number;
  observedMs: number;
  /** The size of the object in the store. */
  bytes: number;
  modifiedAtMs: number;
  /** Set if the object is encrypted. */
  encryption?: Encryption | undefined;
}

export interface TimelineInventory {
  timeline: number;
  record?: TimelineRecord;
  /** Sorted by revision, then by time. Several snapshots may have the same revision. */
  fulls: FullEntry[];
  /** Sorted by first revision, then by last revision. Deltas may overlap. */
  deltas: DeltaEntry[];
  /** The lease objects, if any, sorted by revision and then by time. */
  leases?: LeaseEntry[];
  /**
   * The backups from which the cluster was restored, found by comparing the backed-up changes. The field is set only if the manifests do
   * not identify those backups exactly.
   */
  traced?: Origin[];
}

/**
 * An incomplete full snapshot: either data without a manifest (an upload that is running or was interrupted), or a manifest without its
 * data.
 */
export interface IncompleteEntry {
  key: string;
  missing: 'manifest' | 'data';
  bytes: number;
  modifiedAtMs: number;
}

export type { DamagedEntry };

/**
 * A full snapshot whose manifest the store refuses to return. The entry holds the fields parsed from the object name, and the store's
 * error.
 */
export interface UnavailableFull extends Pick<FullEntry, 'key' | 'timeline' | 'revision' | 'createdAtMs'> {
  error: Error;
}

/**
 * The contents of one cluster's repository. It omits verification results, witnesses, and facts records. The code that needs those objects
 * lists them separately.
 */
export interface Inventory {
  cluster: string;
  /** The cluster name in the manifests, if it differs because the repository's folder was copied or renamed. */
  formerCluster?: string;
  /** The cluster's timelines, in ascending order of their numbers. */
  timelines: TimelineInventory[];
  /** The keys of objects that etcd-ops did not write. It never changes these objects. */
  foreign: string[];
  /** The `displaced-<timeline>/` folders, if any. In a dispute, one of the hosts writes to such a folder. */
  displaced?: string[];
  incomplete: IncompleteEntry[];
  damaged: DamagedEntry[];
  /**
   * The full snapshots whose manifests the store refuses to return, if any, in ascending order. Those manifests are also listed in
   * `damaged`.
   */
  unavailable?: UnavailableFull[];
  /** Archives of host files whose full snapshot no longer exists, if any. */
  strayHostFiles?: HostFilesEntry[];
  /** Objects that are suspect because a verification failed, if any. Restore plans avoid them where possible. */
  doubts?: Doubt[];
  /** The pins, holds and marks, if they were read. */
  retention?: RetentionRecords;
  /**
   * The range of revisions that is expected to be restorable. It is present once garbage collection or a copy between stores has recorded
   * it.
   */
  promise?: StoredPromise;
  /** The writer records, if they were listed. */
  writers?: ListedWriter[];
  /** The records of the daemons that run with --standby, if any. */
  standbys?: ListedWriter[];
  /** For a secondary store, the time at which the most recent complete copy to it finished. The time comes from the store's clock. */
  receivedAtMs?: number;
  /** The objects that summarise deletions of etcd keys, if any, sorted by object key. */
  summaries?: SummaryEntry[];
}

/** An object that is suspect because a verification failed. A restore avoids the object if possible, and otherwise prints a warning. */
export interface Doubt {
  key: string;
  reason: string;
  /**
   * Set if the verification could not read the object. If unset, the object is suspect because its rows differ from those in another
   * object.
   */
  isDamaged?: true;
}
