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
  /** Whether the targets were named one by one. Their last removal then counts, whatever caused it. */
  isNamed: boolean;
  /** Empty when no selected key can be a Kubernetes object. */
  registryPrefixes: readonly string[];
  /** The API server's keys, which show the owners and the deletionTimestamp of encrypted objects. */
  encryption?: EncryptionConfig | undefined;
}

/** A row of the history. It is valid only during the callback that receives it. */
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
  /** Works like `changes`, but first visits earlier rows: at least the last row of each of `keys` that existed at `after`. */
  lives(range: KeyRange, keys: ReadonlySet<string>, visit: VisitRow): Promise<void>;
}

/** The removal of a key, which ends one *life* of it: the span from its creation to its tombstone. */
export interface Removal {
  key: string;
  /** The revision that set the object's deletionTimestamp or Helm's mark `uninstalling`, otherwise that of the tombstone. */
  began: Revision;
  /** Undefined while the object waits for finalizers. */
  ended: Revision | undefined;
  /** The revisions of the key's first and last write before `began`, or 0 if unknown. */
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
  /** Whether controllers routinely remove such objects. */
  isRoutine: boolean;
  /** The Helm release that the object belongs to or is a record of, as `<namespace>/<name>`. */
  release?: string | undefined;
  /** Whether `helm uninstall` of any release may have removed the object, because it is a hook or is encrypted. */
  fitsAnyRelease?: boolean | undefined;
}

/** The time by which a revision had been reached. */
export interface RevisionTime {
  ms: number;
  /** Whether the time is close to the write. If not, the revision may be much older. */
  isClose: boolean;
  /** The earliest time at which the revision can have been written, if that is known. */
  earliestMs?: number;
}

/**
 * The kinds of deletion:
 * - `transaction`: one transaction removed the keys.
 * - `series`: several transactions in quick succession removed the keys.
 * - `lease`: the keys were removed when their lease ended.
 * - `object`: Kubernetes deleted an object and everything that depended on it.
 */
export const DELETION_KINDS = ['transaction', 'series', 'lease', 'object'] as const;

/** The keys of one target that a single command deleted. */
export interface Deletion {
  kind: (typeof DELETION_KINDS)[number];
  /** The last revision before the deletion began. */
  revision: Revision;
  /** The last revision that belongs to the deletion so far. */
  lastRevision: Revision;
  /** When the deletion began. */
  time: RevisionTime | undefined;
  /** The key or object that was removed first. It may be outside of the target, such as the namespace of a selected Secret. */
  firstKey: string;
  /** The removed keys of the target. */
  members: DeletedKey[];
  /** Objects outside of the selection that were deleted because one of `members` owned them. */
  dependents: DeletedKey[];
  /** Objects that may be dependents, too; see `hiddenDependents`. Only the newest deletion has them. */
  hiddenDependents?: DeletedKey[];
  /** It is true if recorded times were missing, so that its extent was estimated from revisions. */
  isGuessed: boolean;
}

export interface DeletedKey {
  key: string;
  /** The revision with the key's last value. That is the deletion's `revision`, unless the key was written during the deletion. */
  revision: Revision;
}

/** The deletions of one target. */
export interface TargetDeletions {
  newest: Deletion;
  /** Some of the deletions before the newest one, newest first. */
  earlier: Deletion[];
  /** The number of keys whose leases expired after the newest deletion. */
  expiredSince: number;
}

/** The deletion that a restore is to undo. */
export interface BeforeDelete {
  /** `key`, `prefix` and `namespace` repeat the request. All are absent for other selections of objects. */
  key?: string;
  prefix?: string;
  namespace?: string;
  timeline: number;
  /** The revision to restore: the last one before the deletion began. */
  revision: Revision;
  /** The key of the stored backup object that contains the start of the deletion. */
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
