import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import type { ObjectLocation } from '@etcd-ops/kubernetes/objects';

/** A key as it was at the chosen *moment*: the revision of the backups from which an undelete restores. */
export interface SavedKey {
  key: Buffer;
  value: Buffer;
  modRevision: number;
  /** Orders encrypted objects, whose ownerReferences cannot be read: an owner is created before its dependents. */
  createRevision?: number | undefined;
  /** The lease id, or 0n for none. */
  lease: bigint;
}

/** A key in the running cluster. */
export interface LiveKey {
  value: Buffer;
  modRevision: number;
  /** Tells whether an encrypted object was deleted and created again. */
  createRevision?: number;
  lease: bigint;
}

/** An etcd key as a string for use in a Map: one character per byte. */
export function nameOfKey(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}

/** Why a key of the chosen moment is not written. Those in {@link ACCEPTABLE} can be restored anyway. */
export const LEFT_OUT = {
  changed: 'it was changed since',
  recreated: 'it was created anew since, with other content',
  identity: 'it was created anew since, and cannot take the old content',
  volume: 'claims and volumes that exist are never overwritten',
  busy: 'another writer keeps changing it',
  terminating: 'it is still being deleted',
  lease: 'it had a lease',
  held: 'another live lease has taken it since',
  generated: 'controllers recreate it',
  ephemeral: 'only a running process can renew it',
  event: 'events only record the past',
  allocation: 'the API server repairs it',
  'deleted-then': 'its deletion had begun, and no older value is in the backup',
  'no-namespace': 'its namespace does not exist and is not in the backup',
  'no-definition': 'its CustomResourceDefinition does not exist',
  // Only restorers of 0.2 give this reason.
  outside: 'it belongs to a selected Helm release, but to no namespace',
  'owner-unknown': 'it was deleted soon afterwards, and encryption hides whether it was a dependent',
  uninstalled: 'this record of Helm says that the release is uninstalled',
  'release-unknown': 'encryption hides whether this record of Helm says that the release is uninstalled',
  'no-owner': 'its owner no longer exists, so Kubernetes would delete it',
  'encryption-key': 'nothing shows that the API server still has its encryption key',
  'api-version': 'nothing shows that the API server still reads its API version',
  address: 'its service IP or node port is now used by another service',
  'address-unknown': 'a newer, encrypted service may use its service IP or node port',
  encrypted: 'it cannot be read without the keys of the API server',
  immutable: 'Kubernetes lets this field never change back',
  infrastructure: 'it describes a machine or disk as it is now',
  protected: 'etcd-ops never writes it',
  kept: 'it is to be kept',
  finished: 'it had finished, and would run again',
  snapshot: 'it cannot get its old content, and would be taken anew under its old name',
  'no-object': 'it is no object that an API server takes',
  'not-copied': 'it belongs to the whole cluster or to a Helm release, and is not copied',
  'needs-api': 'only the API server can create a copy of it',
  refused: 'the API server refuses to show it',
} as const;
export type LeftOutReason = keyof typeof LEFT_OUT;

/** Risks that a user can accept. */
export const ACCEPTABLE = ['encryption-key', 'api-version', 'address'] as const;
/** `encryption-key=key1` accepts the objects that are encrypted with this key. */
export type AcceptedRisk = (typeof ACCEPTABLE)[number] | `encryption-key=${string}`;

export function isAcceptedRisk(text: string): text is AcceptedRisk {
  return ACCEPTABLE.some((risk) => risk === text) || /^encryption-key=./.test(text);
}

export interface UndeleteStep {
  action: 'create' | 'revert';
  key: Buffer;
  value: Buffer;
  /** The key is written only if it is still at this revision; 0: only if it does not exist. */
  expectedModRevision: number;
  /** The lease that the key had; it gets a new one. 0n: none. */
  lease: bigint;
  /** Lower stages are written first: owners before what they own. */
  stage: number;
  object: ObjectLocation | undefined;
  /** Its ownerReferences were removed. */
  isOrphaned: boolean;
  /** Controllers make and remove such objects: it is no failure if they replace this one. */
  isGenerated?: boolean;
  /** The `createRevision` of an encrypted object, which orders the objects of one kind. */
  created?: number | undefined;
}

export interface LeftOutKey {
  key: Buffer;
  reason: LeftOutReason;
  /** The owner, key name or address that the reason refers to. */
  detail?: string | undefined;
  object: ObjectLocation | undefined;
}

export type LeftOutCause = Pick<LeftOutKey, 'reason' | 'detail'>;

/**
 * What became of the data of a PersistentVolumeClaim, as far as its PersistentVolume tells.
 * - `kept`: the volume exists, and is free for this claim.
 * - `deleting`: the volume exists, but Kubernetes is deleting it, or will as soon as the claim is gone.
 * - `gone`, `taken`: the volume was deleted, or belongs to another claim. The claim returns as Lost.
 * - `unbound`: the claim had no volume.
 * - `empty`: the claim is created in another namespace or cluster, and gets a new volume.
 * - `unknown`: one of the two is encrypted, or the plan restores the object of the volume, which says nothing about its disk.
 */
export const CLAIM_DATA = ['kept', 'deleting', 'gone', 'taken', 'unbound', 'unknown', 'empty'] as const;
export type ClaimData = (typeof CLAIM_DATA)[number];

export interface ClaimVolume {
  key: Buffer;
  object: ObjectLocation;
  /** Name of the PersistentVolume that it had. */
  volume: string | undefined;
  data: ClaimData;
}

export function isDataLost({ data }: Pick<ClaimVolume, 'data'>): boolean {
  return data === 'gone' || data === 'taken';
}

/**
 * - `endangered`: its policy lets Kubernetes erase it with its claim, which is gone or going.
 * - `kept`: it has the policy Retain, and notes its own.
 * - `bound`: it is bound to its claim, and has its own policy again.
 * - `lost`: it was deleted in spite of that.
 */
export const VOLUME_STATES = ['endangered', 'kept', 'bound', 'lost'] as const;

/** A PersistentVolume that has the policy Retain while its claim returns. Its keys are as {@link nameOfKey} gives them. */
export interface KeptVolume {
  key: string;
  claim: string;
  /** Its own reclaim policy. */
  policy: string;
  state: (typeof VOLUME_STATES)[number];
  /** A provisioner may have begun to erase it before it was kept. */
  wasReleased?: boolean;
}

/**
 * - `cancel`, and afterwards `cancelled` or `missed`: the object is taken out of its deletion.
 * - `await`: the pods of a deleted workload still hold the claim, which returns when it has gone.
 * - `leave`: the deletion goes on.
 */
export const PENDING_ACTIONS = ['cancel', 'cancelled', 'missed', 'await', 'leave'] as const;

/** A claim or volume that has a deletionTimestamp, and that a finalizer still holds. */
export interface PendingDeletion {
  key: string;
  object: ObjectLocation;
  action: (typeof PENDING_ACTIONS)[number];
  /** The garbage collector would delete it again for this owner. */
  lostOwner?: string;
}

/** A claim that was created anew, while the volume of the old one still exists. */
export interface ReplacedClaim {
  key: string;
  volume: string;
  /** It is absent while the new claim is unbound. */
  newVolume?: string;
}

export interface UndeletePlan {
  replacedClaims?: ReplacedClaim[] | undefined;
  volumes?: KeptVolume[] | undefined;
  pendingDeletions?: PendingDeletion[] | undefined;
  steps: UndeleteStep[];
  /** Keys that already exist with the same value; of objects, with the same content. */
  present: Buffer[];
  leftOut: LeftOutKey[];
  /** For each claim that is not present. */
  claims: ClaimVolume[];
  /** Namespaces being deleted. The steps are for the time after that: write nothing, wait until they are gone, and plan again. */
  terminatingNamespaces: string[];
  /** Other namespaces have steps, too. The steps then leave these namespaces out, and can be written at once. */
  skipsTerminating?: boolean;
}

export interface UndeleteOptions {
  /** Also revert keys that were changed since. */
  overwrite: boolean;
  /** Restore objects whose owner is gone without their ownerReferences. */
  orphans: boolean;
  /** Take claims and volumes out of a deletion that is only pending. */
  cancelDeletion?: boolean;
  /** The request names each of its objects, so a Job that has finished returns, too. */
  namesEach?: boolean;
  /** Keys that had a lease: restore them with a new lease, or leave them out. */
  /** The default is `renew`, except that a rollback takes no key from another live lease. */
  leasedKeys: 'renew' | 'leave-out' | undefined;
  /** Also restore events, and objects that controllers create. */
  generated: boolean;
  accept: readonly AcceptedRisk[];
  /** Default: `/registry`. */
  registryPrefixes: readonly string[];
  /** The API server's keys: values are decrypted for all checks, and encrypted with its current key. */
  encryption?: EncryptionConfig | undefined;
}
