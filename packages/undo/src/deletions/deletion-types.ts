import type { Identities, KeyRange, KeyValue, Revision } from '@etcd-ops/core';
import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import type { ObjectLocation } from '@etcd-ops/kubernetes/objects';
import type { SelectionWords } from '../undelete/resolve-selection.ts';

/**
 * What a search for deletions looks for. A *target* is one key, prefix, object or namespace that the user selected. Keys are latin1 text,
 * one character for each byte.
 */
export interface DeletionScope {
  /**
   * The key range to search. It covers the selected keys. It also covers the API server prefixes, because the selected keys may have been
   * removed along with another object, such as their namespace.
   */
  range: KeyRange;
  /** Returns which target a key belongs to, or undefined if the key is not selected. Deletions are searched for each target separately. */
  targetOf: (key: string) => string | undefined;
  /** The search ends once it has found a deletion for this many of the selected keys, prefixes, objects or namespaces. */
  targetCount: number;
  /**
   * Whether the user specified each key or object by name. If so, its last removal counts as a deletion, even if an expired lease or a
   * controller caused it.
   */
  isNamed: boolean;
  /** The key prefixes of the API servers. The list is empty if no selected key can be a Kubernetes object. */
  registryPrefixes: readonly string[];
  /** The API server's encryption keys. They are needed to read the owners and the deletionTimestamp of encrypted objects. */
  encryption?: EncryptionConfig | undefined;
}

/** One put or deletion of a key in the backups. The object is valid only during the callback that receives it. */
export interface HistoryRow {
  revision: Revision;
  key: string;
  isTombstone: boolean;
  put: () => KeyValue;
}

export type VisitRow = (row: HistoryRow) => void;

/** A part of the history: the revisions above `after` and up to `to`, together with the state at `after`. */
export interface HistorySegment {
  after: Revision;
  to: Revision;
  /** Visits the puts and deletes in these revisions, oldest first. */
  changes(range: KeyRange, visit: VisitRow): Promise<void>;
  /**
   * Works like `changes`, but first visits changes at or before the revision `after`. For each key in `keys` that existed at that revision,
   * these earlier changes include at least the put that gave the key the value that it had then.
   */
  lives(range: KeyRange, keys: ReadonlySet<string>, visit: VisitRow): Promise<void>;
}

/** The removal of a key, which ends one *life* of it: the span from its creation to its tombstone. */
export interface Removal {
  key: string;
  /**
   * The revision at which the removal began. If a write set the object's deletionTimestamp or Helm's status `uninstalling`, this is the
   * revision of that write. Otherwise, it is the revision of the tombstone.
   */
  began: Revision;
  /** The revision of the tombstone, or undefined if the object is still waiting for finalizers. */
  ended: Revision | undefined;
  /** The revisions of the key's first and last write before `began`, or 0 if unknown. */
  created: Revision;
  written: Revision;
  lease: bigint;
  object?: RemovedObject | undefined;
}

export interface RemovedObject {
  location: ObjectLocation;
  /** The object's uid. It is undefined for an encrypted value, whose owners and deletionTimestamp are unknown too. */
  uid: string | undefined;
  ownerUids: readonly string[];
  /** Whether controllers routinely remove such objects. */
  isRoutine: boolean;
  /** The Helm release that the object belongs to or is a record of, as `<namespace>/<name>`. */
  release?: string | undefined;
  /**
   * True if the object's Helm release is unknown, as for a hook or an encrypted object. In that case, a `helm uninstall` of any release may
   * have removed the object.
   */
  fitsAnyRelease?: boolean | undefined;
}

/** A time at which etcd had already written a given revision. */
export interface RevisionTime {
  ms: number;
  /** Whether `ms` is close to the time of the write. If false, the write may have happened much earlier. */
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

/** The keys that a single command deleted within one target. A target is a key, prefix, object or namespace that the user selected. */
export interface Deletion {
  kind: (typeof DELETION_KINDS)[number];
  /** The last revision before the deletion began. */
  revision: Revision;
  /** The last revision that belongs to the deletion so far. */
  lastRevision: Revision;
  /** When the deletion began. */
  time: RevisionTime | undefined;
  /** The key or object that was removed first. It may be outside the selection, such as the namespace of a selected Secret. */
  firstKey: string;
  /** The selected keys that this deletion removed. */
  members: DeletedKey[];
  /** Objects outside of the selection that were deleted because one of `members` owned them. */
  dependents: DeletedKey[];
  /**
   * Encrypted objects that may have been deleted because a selected object owned them (see `hiddenDependents`). The field is set only for
   * the newest deletion.
   */
  hiddenDependents?: DeletedKey[];
  /** True if no times were recorded, so that the keys of this deletion were grouped by their revisions alone. */
  isGuessed: boolean;
}

export interface DeletedKey {
  key: string;
  /** The revision with the key's last value. That is the deletion's `revision`, unless the key was written during the deletion. */
  revision: Revision;
}

/** The deletions found for one key, prefix, object or namespace that the user selected. */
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
  /** If a single key was requested, the later revision at which it was created again, if any. */
  recreatedAt?: Revision;
  /** For a prefix or namespace: the number of its keys before and after the deletion. */
  keysBefore?: number;
  keysAfter?: number;
}

/** Selects the deletion to search for. At most one of `key`, `prefix`, `namespace` and `objects` is set. */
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
