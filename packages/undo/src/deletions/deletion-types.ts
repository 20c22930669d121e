import type { Identities, KeyRange, KeyValue, Revision } from '@etcd-ops/core';
import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import type { ObjectLocation } from '@etcd-ops/kubernetes/objects';
import type { SelectionWords } from '../undelete/resolve-selection.ts';

/**
 * What a search for deletions looks for. A *target* is one key, prefix, object or namespace that the user selected. Keys are latin1 text,
 * one character for each byte.
 */
export interface DeletionScope {
  /** Contains the selected keys, and the registries in which the causes of their deletion may be. */
  range: KeyRange;
  /** Returns the target that a key belongs to; undefined when it is not selected. Each target has deletions of its own. */
  targetOf: (key: string) => string | undefined;
  /** The search ends when this many targets have a deletion. */
  targetCount: number;
  /** Targets are keys or objects that were named one by one: whatever removed them last counts. */
  isNamed: boolean;
  /** Empty when no selected key can be a Kubernetes object. */
  registryPrefixes: readonly string[];
  /** The API server's keys, which show the owners and the deletionTimestamp of encrypted objects. */
  encryption?: EncryptionConfig | undefined;
}

/** A row of the history. It is valid only during the call that gets it. */
export interface HistoryRow {
  revision: Revision;
  key: string;
  isTombstone: boolean;
  put: () => KeyValue;
}

export type VisitRow = (row: HistoryRow) => void;

/** The revisions above `after`, up to `to`, with the state that they start from. */
export interface HistorySegment {
  after: Revision;
  to: Revision;
  /** Visits the rows of these revisions, oldest first. */
  changes(range: KeyRange, visit: VisitRow): Promise<void>;
  /** The same, preceded by earlier rows: at least the last one of each of `keys` that existed at `after`. */
  lives(range: KeyRange, keys: ReadonlySet<string>, visit: VisitRow): Promise<void>;
}

/** The removal of a key, which ends one *life* of it: the span from its creation to its tombstone. */
export interface Removal {
  key: string;
  /** The revision that set the object's deletionTimestamp or Helm's mark `uninstalling`, otherwise that of the tombstone. */
  began: Revision;
  /** Undefined while the object waits for finalizers. */
  ended: Revision | undefined;
  /** First and last write of this life before `began`; 0 when unknown. */
  created: Revision;
  written: Revision;
  lease: bigint;
  object?: RemovedObject | undefined;
}

export interface RemovedObject {
  location: ObjectLocation;
  /** Undefined for an encrypted value, which also hides its owners and its deletionTimestamp. */
  uid: string | undefined;
  ownerUids: readonly string[];
  /** Controllers remove such objects all the time. */
  isRoutine: boolean;
  /** The Helm release that it is a part or a record of, as `<namespace>/<name>`. */
  release?: string | undefined;
  /** `helm uninstall` of any release may have removed it: it is a hook, or encrypted. */
  fitsAnyRelease?: boolean | undefined;
}

/** The time by which a revision had been reached. */
export interface RevisionTime {
  ms: number;
  /** False when the revision may be much older. */
  isClose: boolean;
  /** The earliest time at which the revision can have been written, if that is known. */
  earliestMs?: number;
}

/**
 * - `transaction`: one transaction removed the keys.
 * - `series`: several, close together in time.
 * - `lease`: the keys went with their lease.
 * - `object`: Kubernetes deleted an object, with all that went because of it.
 */
export const DELETION_KINDS = ['transaction', 'series', 'lease', 'object'] as const;

/** What one command removed of a target. */
export interface Deletion {
  kind: (typeof DELETION_KINDS)[number];
  /** The last revision before it began. */
  revision: Revision;
  /** The last revision that belongs to it so far. */
  lastRevision: Revision;
  /** When it began. */
  time: RevisionTime | undefined;
  /** The key or object whose removal came first; it may be outside of the target, as a namespace is for its Secret. */
  firstKey: string;
  /** The removed keys of the target. */
  members: DeletedKey[];
  /** Objects outside of the scope that went because a member owned them. */
  dependents: DeletedKey[];
  /** Objects that may be dependents, too; see `hiddenDependents`. Only the newest deletion has them. */
  hiddenDependents?: DeletedKey[];
  /** It is true if recorded times were missing, so that its extent was estimated from revisions. */
  isGuessed: boolean;
}

export interface DeletedKey {
  key: string;
  /** The revision that has its last value: that of the deletion, unless the key was written while the deletion was under way. */
  revision: Revision;
}

/** The deletions of one target. */
export interface TargetDeletions {
  newest: Deletion;
  /** Some of those before it, newest first. */
  earlier: Deletion[];
  /** Number of keys that went with their leases after the newest deletion. */
  expiredSince: number;
}

/** The deletion that a restore is to undo. */
export interface BeforeDelete {
  /** What was asked for; none of them for other selections of objects. */
  key?: string;
  prefix?: string;
  namespace?: string;
  timeline: number;
  /** The revision to restore: the last one before the deletion began. */
  revision: Revision;
  /** The object that contains the start of the deletion. */
  objectKey: string;
  /** For a key: a later revision that created it again. */
  recreatedAt?: Revision;
  /** For a prefix or namespace: the number of its keys before and after the deletion. */
  keysBefore?: number;
  keysAfter?: number;
}

/** At most one of `key`, `prefix`, `namespace` and `objects`. */
export interface WantedDeletion {
  key?: string | undefined;
  prefix?: string | undefined;
  namespace?: string | undefined;
  objects?: Partial<SelectionWords> | undefined;
  timeline?: number | undefined;
}

export interface BeforeDeleteOptions {
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
}
