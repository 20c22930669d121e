import type { ObjectLocation } from '../../formats/kubernetes/object-key.ts';

/** A key as it was at the chosen moment. */
export interface PastKey {
  key: Buffer;
  value: Buffer;
  modRevision: number;
  /** 0n: none. */
  lease: bigint;
}

/** A key in the running cluster. */
export interface LiveKey {
  value: Buffer;
  modRevision: number;
  lease: bigint;
}

/** An etcd key as a string for use in a Map: one character per byte. */
export function nameOfKey(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}

/** Why a key of the chosen moment is not written. Those in {@link ACCEPTABLE} can be restored anyway. */
export const LEFT_OUT = {
  changed: 'it was changed since',
  terminating: 'it is still being deleted',
  lease: 'it had a lease',
  generated: 'controllers recreate it',
  ephemeral: 'only a running process can renew it',
  event: 'events only record the past',
  allocation: 'the API server repairs it',
  'deleted-then': 'its deletion had begun, and no older value is in the backup',
  'no-namespace': 'its namespace does not exist and is not in the backup',
  'no-owner': 'its owner no longer exists, so Kubernetes would delete it',
  'encryption-key': 'no existing object of its kind is encrypted with the same key',
  'api-version': 'no existing object of its kind is stored in the same API version',
  address: 'its service IP or node port is now used by another service',
} as const;
export type LeftOutReason = keyof typeof LEFT_OUT;

/** Reads a reason in the answer of a restorer. A newer one may know more reasons. */
export function leftOutReason(word: string): LeftOutReason {
  return Object.keys(LEFT_OUT).find((one): one is LeftOutReason => one === word) ?? 'changed';
}

/** Risks that a user can accept. */
export const ACCEPTABLE = ['encryption-key', 'api-version', 'address'] as const;
export type AcceptedRisk = (typeof ACCEPTABLE)[number];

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
}

export interface LeftOutKey {
  key: Buffer;
  reason: LeftOutReason;
  /** The owner, key name or address that the reason refers to. */
  detail?: string | undefined;
  object: ObjectLocation | undefined;
}

export interface UndeletePlan {
  steps: UndeleteStep[];
  /** Keys that already exist with the same value. */
  present: Buffer[];
  leftOut: LeftOutKey[];
  /** Namespaces being deleted: they would delete returning objects, so wait until they are gone and plan again. */
  terminatingNamespaces: string[];
}

export interface UndeleteOptions {
  /** Also revert keys that were changed since. */
  overwrite: boolean;
  /** Restore objects whose owner is gone without their ownerReferences. */
  orphans: boolean;
  /** Keys that had a lease: restore them with a new lease, or leave them out. */
  leases: 'renew' | 'leave-out';
  /** Also restore events, and objects that controllers create. */
  generated: boolean;
  accept: readonly AcceptedRisk[];
  /** Default: `/registry`. */
  registryPrefixes: readonly string[];
}
