import type { FullManifest, Origin } from './full-manifest.ts';
import type { HostFilesKeyFacts } from './keys/host-files-key.ts';
import type { Encryption } from './keys/object-key.ts';
import type { StoredPromise } from './promise-record.ts';
import type { RetentionRecords } from './read-retention-records.ts';
import type { ListedWriter } from './writers/read-writers.ts';
import type { TimelineRecord } from './repository-records.ts';
import type { SummaryEntry } from './keys/summary-key.ts';
import type { DamagedEntry } from './unusable-record.ts';

/** A complete full: its data and a valid manifest that matches it. */
export interface FullEntry {
  key: string;
  timeline: number;
  /** The last revision in the snapshot. */
  revision: number;
  createdAtMs: number;
  /** Stored size. */
  bytes: number;
  modifiedAtMs: number;
  manifest: FullManifest;
  /** The host files stored beside this full, if any, by host. */
  hostFiles?: HostFilesEntry[];
}

/** The encrypted files of one host, as their name and size describe them. */
export interface HostFilesEntry extends HostFilesKeyFacts {
  key: string;
  /** Stored size. */
  bytes: number;
  modifiedAtMs: number;
}

/** A delta as its name and size describe it; its content has not been read. */
export interface DeltaEntry {
  key: string;
  timeline: number;
  first: number;
  last: number;
  /** 0 when no time is known. */
  lastObservedMs: number;
  /** Stored size. */
  bytes: number;
  modifiedAtMs: number;
  /** Set if the object is encrypted. */
  encryption?: Encryption | undefined;
}

/** A lease object as its name and size describe it. It holds the lease TTLs that were captured while no key changed. */
export interface LeaseEntry {
  key: string;
  timeline: number;
  revision: number;
  observedMs: number;
  /** Stored size. */
  bytes: number;
  modifiedAtMs: number;
  /** Set if the object is encrypted. */
  encryption?: Encryption | undefined;
}

export interface TimelineInventory {
  timeline: number;
  record?: TimelineRecord;
  /** By revision, then by time; several fulls may have the same revision. */
  fulls: FullEntry[];
  /** By first, then by last revision; they may overlap. */
  deltas: DeltaEntry[];
  /** The lease objects, if any, sorted by revision and then by time. */
  leases?: LeaseEntry[];
  /**
   * The states from which the cluster was restored, as found by comparing rows. Set only where the manifests do not record them exactly.
   */
  traced?: Origin[];
}

/** Half of a full: data without a manifest (an upload that is running or was interrupted), or a manifest without its data. */
export interface IncompleteEntry {
  key: string;
  missing: 'manifest' | 'data';
  bytes: number;
  modifiedAtMs: number;
}

export type { DamagedEntry };

/** A full as its name describes it, with the store's refusal to read its manifest. */
export interface UnavailableFull extends Pick<FullEntry, 'key' | 'timeline' | 'revision' | 'createdAtMs'> {
  error: Error;
}

/** What the folder of one cluster holds, apart from proofs, witnesses and facts, which their readers list. */
export interface Inventory {
  cluster: string;
  /** The name in the manifests, if the folder was copied or renamed since. */
  formerCluster?: string;
  /** Ascending. */
  timelines: TimelineInventory[];
  /** Keys that etcd-ops did not write; never changed. */
  foreign: string[];
  /** The folders of displaced hosts, if there are any. */
  displaced?: string[];
  incomplete: IncompleteEntry[];
  damaged: DamagedEntry[];
  /** Ascending, if there are any. Their manifests are among `damaged`. */
  unavailable?: UnavailableFull[];
  /** Host files whose full is gone, if any. */
  strayHostFiles?: HostFilesEntry[];
  /** Objects that a failed proof puts in doubt, if any. Plans avoid them where possible. */
  doubts?: Doubt[];
  /** Pins, holds and marks, if they were read. */
  retention?: RetentionRecords;
  /** What retention or a copy has promised, if either has run. */
  promise?: StoredPromise;
  /** The heartbeat records of the daemons that write to this repository, if they were listed. */
  writers?: ListedWriter[];
  /** The records of the daemons that run with --standby, if any. */
  standbys?: ListedWriter[];
  /** When a replica stored the receipt of its last complete copy, by the clock of its store. */
  receivedAtMs?: number;
  /** Summaries of deletions, if any, sorted by key. */
  summaries?: SummaryEntry[];
}

/** An object that a proof puts in doubt: plans avoid it where possible, and otherwise warn. */
export interface Doubt {
  key: string;
  reason: string;
  /** The proof could not read it. Otherwise its rows differ from those of another object. */
  isDamaged?: true;
}
