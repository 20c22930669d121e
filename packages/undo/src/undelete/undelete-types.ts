import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import type { ObjectLocation } from '@etcd-ops/kubernetes/objects';

/** A key as it was at the point in time from which an undelete restores. */
export interface SavedKey {
  key: Buffer;
  value: Buffer;
  modRevision: number;
  /**
   * The revision at which the key was created. An owner is created before its dependents, so this revision is used to order encrypted
   * objects, whose ownerReferences cannot be read.
   */
  createRevision?: number | undefined;
  /** The lease id, or 0n for none. */
  lease: bigint;
}

/** A key in the running cluster. */
export interface LiveKey {
  value: Buffer;
  modRevision: number;
  /** The revision at which the key was created. For an encrypted object, this shows whether the object was deleted and created again. */
  createRevision?: number;
  lease: bigint;
}

/** An etcd key as a string for use in a Map: one character per byte. */
export function nameOfKey(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}

/** The reasons why a key from the backup is not written. Keys with a reason in {@link ACCEPTABLE} can be restored anyway. */
export const LEFT_OUT = {
  changed: 'it was changed after the chosen point in time',
  recreated: 'it has since been recreated with different content',
  identity: 'it has since been recreated, and the new object cannot be given the old content',
  volume: 'claims and volumes that exist are never overwritten',
  busy: 'another client keeps changing it',
  terminating: 'it is still being deleted',
  lease: 'it had a lease',
  held: 'it has since been attached to another active lease',
  generated: 'controllers recreate it',
  ephemeral: 'it is short-lived, and only the process that wrote it can renew it',
  event: 'events only record the past',
  allocation: 'the API server rebuilds this allocation record by itself',
  'deleted-then':
    'it was already being deleted at the chosen point in time, and the backup has no value from before the deletion',
  'no-namespace': 'its namespace does not exist and is not in the backup',
  'no-definition': 'its CustomResourceDefinition does not exist',
  'owner-unknown':
    'it was deleted soon after the selected objects, and may have depended on them; that cannot be checked, because it is encrypted',
  uninstalled: 'this Helm record marks the release as uninstalled',
  'release-unknown': 'this Helm record is encrypted, and may mark the release as uninstalled',
  'no-owner': 'its owner no longer exists, so Kubernetes would delete it',
  'encryption-key': 'the API server may no longer have its encryption key',
  'api-version': 'the API server may no longer support its API version',
  address: 'its service IP or node port is now used by another service',
  'address-unknown': 'a newer, encrypted service may use its service IP or node port',
  encrypted: 'it cannot be read without the encryption keys of the API server',
  immutable: 'Kubernetes does not allow this field to be changed back',
  infrastructure: 'it records the current state of a machine or disk',
  protected: 'etcd-ops never writes it',
  kept: 'the rollback is set to keep it, or to keep another object that would be deleted with it',
  finished: 'it had already finished, and would run again if it were restored',
  snapshot: 'it cannot be bound to its old VolumeSnapshotContent, so a new snapshot would be taken under its name',
  'no-object': 'it is not a valid Kubernetes object',
  'not-copied': 'it is cluster-scoped or belongs to a Helm release, so it is not copied',
  'needs-api': 'only the API server can create a copy of it',
  refused: 'the API server denies access to it',
} as const;
export type LeftOutReason = keyof typeof LEFT_OUT;

/** Risks that a user can accept. */
export const ACCEPTABLE = ['encryption-key', 'api-version', 'address'] as const;
/**
 * A risk that the user has accepted with `--accept`. The form `encryption-key=key1` accepts the objects that are encrypted with the key
 * `key1`.
 */
export type AcceptedRisk = (typeof ACCEPTABLE)[number] | `encryption-key=${string}`;

export function isAcceptedRisk(text: string): text is AcceptedRisk {
  return ACCEPTABLE.some((risk) => risk === text) || /^encryption-key=./.test(text);
}

export interface UndeleteStep {
  action: 'create' | 'revert';
  key: Buffer;
  value: Buffer;
  /** The key is written only if it is still at this revision. With 0, it is written only if it does not exist. */
  expectedModRevision: number;
  /** The lease that the key had, or 0n for none. The restored key gets a new lease. */
  lease: bigint;
  /** The stage in which the key is written. Lower stages are written first, so that owners exist before their dependents. */
  stage: number;
  object: ObjectLocation | undefined;
  /** True if the object is restored without its ownerReferences. */
  isOrphaned: boolean;
  /** True if controllers create and delete such objects. It is then not a failure if a controller replaces the restored object. */
  isGenerated?: boolean;
  /** The `createRevision` of an encrypted object. Encrypted objects of one kind are written in this order. */
  created?: number | undefined;
}

export interface LeftOutKey {
  key: Buffer;
  reason: LeftOutReason;
  /** The owner, key name or address that the reason refers to. */
  detail?: string | undefined;
  /** Set for a Service that differs only in the addresses that Kubernetes gave it, as after an undelete through the API. */
  hasOnlyMoved?: true;
  object: ObjectLocation | undefined;
}

export type LeftOutCause = Pick<LeftOutKey, 'reason' | 'detail' | 'hasOnlyMoved'>;

/**
 * What became of the data of a PersistentVolumeClaim, as far as its PersistentVolume tells.
 * - `kept`: the volume exists, and is free for this claim.
 * - `deleting`: the volume exists, but Kubernetes is deleting it, or will as soon as the claim is gone.
 * - `gone`, `taken`: the volume was deleted, or belongs to another claim. The restored claim gets the phase Lost.
 * - `unbound`: the claim had no volume.
 * - `empty`: the claim is created in another namespace or cluster, and gets a new volume.
 * - `unknown`: the claim or the volume is encrypted, or the plan also restores the PersistentVolume object, so that the state of the disk
 *   is unknown.
 */
export const CLAIM_DATA = ['kept', 'deleting', 'gone', 'taken', 'unbound', 'unknown', 'empty'] as const;
export type ClaimData = (typeof CLAIM_DATA)[number];

export interface ClaimVolume {
  key: Buffer;
  object: ObjectLocation;
  /** The name of the PersistentVolume to which the claim was bound. */
  volume: string | undefined;
  data: ClaimData;
}

export function isDataLost({ data }: Pick<ClaimVolume, 'data'>): boolean {
  return data === 'gone' || data === 'taken';
}

/**
 * The states of a volume during an undelete:
 * - `endangered`: its reclaim policy lets Kubernetes erase it with its claim, which is deleted or being deleted.
 * - `kept`: it was switched to the policy Retain, and its original policy is recorded.
 * - `bound`: it is bound to its claim, and has its original policy again.
 * - `lost`: it was deleted despite this protection.
 */
export const VOLUME_STATES = ['endangered', 'kept', 'bound', 'lost'] as const;

/**
 * A PersistentVolume whose reclaim policy is set to Retain while its PersistentVolumeClaim is being restored. The etcd keys in this record
 * have the format of {@link nameOfKey}.
 */
export interface KeptVolume {
  key: string;
  claim: string;
  /** The original reclaim policy of the volume. */
  policy: string;
  state: (typeof VOLUME_STATES)[number];
  /** Whether the volume was already released when it was switched to Retain, so that a provisioner may have begun to erase it. */
  wasReleased?: boolean;
}

/**
 * What an undelete does about a pending deletion:
 * - `cancel`: the deletion is to be cancelled. The outcome is `cancelled` or `missed`.
 * - `await`: the pods of a deleted workload still use the claim, which is restored after its deletion has completed.
 * - `leave`: the deletion continues.
 */
export const PENDING_ACTIONS = ['cancel', 'cancelled', 'missed', 'await', 'leave'] as const;

/** A PersistentVolumeClaim or PersistentVolume that has a deletionTimestamp, but still exists because of a finalizer. */
export interface PendingDeletion {
  key: string;
  object: ObjectLocation;
  action: (typeof PENDING_ACTIONS)[number];
  /**
   * Set if an owner of the object does not exist any more. Cancelling the deletion would then be useless, because the garbage collector
   * would delete the object again.
   */
  lostOwner?: string;
}

/** A PersistentVolumeClaim that was deleted and created again, while the volume of the deleted claim still exists. */
export interface ReplacedClaim {
  key: string;
  volume: string;
  /** The name of the new claim's volume. It is absent while the new claim is unbound. */
  newVolume?: string;
}

export interface UndeletePlan {
  replacedClaims?: ReplacedClaim[] | undefined;
  volumes?: KeptVolume[] | undefined;
  pendingDeletions?: PendingDeletion[] | undefined;
  steps: UndeleteStep[];
  /** The keys that already exist with the same value or, for Kubernetes objects, with the same content. */
  present: Buffer[];
  leftOut: LeftOutKey[];
  /** The state of the volume behind each PersistentVolumeClaim, except for the claims that are listed in `present`. */
  claims: ClaimVolume[];
  /**
   * The namespaces that are being deleted. If there are any, the planned writes must wait. The caller must write nothing until those
   * namespaces are gone, and then plan the undelete again.
   */
  terminatingNamespaces: string[];
  /**
   * True if the undelete also restores objects outside the terminating namespaces. The planned writes then omit the terminating namespaces,
   * and can be made immediately.
   */
  skipsTerminating?: boolean;
}

export interface UndeleteOptions {
  /** Also reverts keys that exist but were changed after the restored point in time. */
  overwrite: boolean;
  /** If an object's owner is gone, restores the object without its ownerReferences. */
  orphans: boolean;
  /** Cancel the pending deletion of claims and volumes. */
  cancelDeletion?: boolean;
  /** True if the user specified each object by name. A finished Job is then restored too. */
  namesEach?: boolean;
  /**
   * Whether keys that had a lease are restored with a new lease (`renew`), or are left out. The default is `renew`, except that a rollback
   * does not change a key that is currently attached to a different, active lease.
   */
  leasedKeys: 'renew' | 'leave-out' | undefined;
  /** Also restore events, and objects that controllers create. */
  generated: boolean;
  accept: readonly AcceptedRisk[];
  /** The key prefixes under which API servers store objects. The default is `/registry`. */
  registryPrefixes: readonly string[];
  /**
   * The API server's encryption keys. Values are decrypted with them for all checks, and are encrypted with the current key when they are
   * written.
   */
  encryption?: EncryptionConfig | undefined;
}
