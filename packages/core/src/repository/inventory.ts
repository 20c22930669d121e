import type { FactsEntry } from './facts-record.ts';
import type { FullManifest, Origin } from './full-manifest.ts';
import type { HostFilesKeyFacts } from './host-files-key.ts';
import type { Encryption } from './object-key.ts';
import type { RetentionRecords } from './read-retention-records.ts';
import type { ListedWriter } from './read-writers.ts';
import type { TimelineRecord } from './repository-records.ts';
import type { SummaryEntry } from './summary-key.ts';

/** A complete full: its data and a valid manifest that matches it. */
export interface FullEntry {
  key: string;
  timeline: number;
  /** S. */
  revision: number;
  createdAtMs: number;
  /** Stored size. */
  bytes: number;
  modifiedAtMs: number;
  manifest: FullManifest;
  /** The sets of files stored beside it, by host. Absent: none. */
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
  /** Absent: stored unencrypted. */
  encryption?: Encryption | undefined;
}

/** A lease object as its name and size describe it. */
export interface LeaseEntry {
  key: string;
  timeline: number;
  revision: number;
  observedMs: number;
  /** Stored size. */
  bytes: number;
  modifiedAtMs: number;
  /** Absent: stored unencrypted. */
  encryption?: Encryption | undefined;
}

export interface TimelineInventory {
  timeline: number;
  record?: TimelineRecord;
  /** By revision, then by time; several fulls may have the same revision. */
  fulls: FullEntry[];
  /** By first, then by last revision; they may overlap. */
  deltas: DeltaEntry[];
  /** By revision, then by time. Absent: none. */
  leases?: LeaseEntry[];
  /** Origins that a reader has found where the manifests have none, or only a lower bound. */
  traced?: Origin[];
}

/** Half of a full: data without a manifest (an upload that is running or was interrupted), or a manifest without its data. */
export interface IncompleteEntry {
  key: string;
  missing: 'manifest' | 'data';
  bytes: number;
  modifiedAtMs: number;
}

/** An object that exists but cannot be used. */
export interface DamagedEntry {
  key: string;
  reason: string;
}

/** Everything in the folder of one cluster. */
export interface Inventory {
  cluster: string;
  /** The name in the manifests, if the folder was copied or renamed since. */
  formerCluster?: string;
  /** Ascending. */
  timelines: TimelineInventory[];
  /** Keys that etcd-ops did not write; never changed. */
  foreign: string[];
  incomplete: IncompleteEntry[];
  damaged: DamagedEntry[];
  /** Files of hosts whose full is gone. Absent: none. */
  strayHostFiles?: HostFilesEntry[];
  /** Objects that a failed proof puts in doubt; plans avoid them where possible. Absent: none. */
  doubts?: Doubt[];
  /** Pins, holds and marks. Absent: not read. */
  retention?: RetentionRecords;
  /** Records of writers, as listed. Absent: not listed. */
  writers?: ListedWriter[];
  /** Records of facts, by key. Absent: none. */
  facts?: FactsEntry[];
  /** Summaries of deletions, by key. Absent: none. */
  summaries?: SummaryEntry[];
}

/** An object that a proof puts in doubt: plans avoid it where possible, and otherwise warn. */
export interface Doubt {
  key: string;
  reason: string;
}
