import { retry } from '@etcd-ops/core';
import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import {
  policyPatch,
  removeOwnerReferences,
  withoutDeletion,
  withPolicies,
  type JsonObject,
  type ObjectLocation,
  type Policies,
} from '@etcd-ops/kubernetes/objects';
import { editValue, openValue, type TargetStore, type UndeleteOptions } from '@etcd-ops/undo/undelete';
import { refusalIn, stablePath, type ServedObject } from '../api-server/object-paths.ts';

const RETRY_DEADLINE_MS = 60_000;

/** An object as it was read. Its write methods return false if the object has changed since, or if the write is rejected. */
export interface ReadObject {
  object: JsonObject;
  /** Sets a volume's reclaim policy, and the annotation that records the volume's original policy. */
  setPolicies: (policies: Policies) => Promise<boolean>;
  cancelDeletion: (options: { orphans: boolean }) => Promise<boolean>;
}

/**
 * Reads a volume, claim or namespace from the running cluster. Returns `unreadable` if the object is encrypted, or if the API server
 * rejects the read.
 */
export type VolumeAccess = (location: ObjectLocation) => Promise<ReadObject | 'unreadable' | undefined>;

export function volumesInEtcd(
  store: TargetStore,
  { encryption, signal }: Pick<UndeleteOptions, 'encryption'> & { signal?: AbortSignal | undefined },
): VolumeAccess {
  const withRetries = <Result>(call: () => Promise<Result>) => retry(call, { signal, deadlineMs: RETRY_DEADLINE_MS });
  return async ({ kindPrefix, namespace, name }) => {
    const path = kindPrefix + (namespace === undefined ? name : `${namespace}/${name}`);
    const key = Buffer.from(path, 'latin1');
    const current = (await withRetries(() => store.read([key]))).get(path);
    if (current === undefined) return undefined;
    const { stored } = openValue(key, current.value, encryption);
    if (!('object' in stored)) return 'unreadable';
    const write = async (edit: (plain: Buffer) => Buffer): Promise<boolean> => {
      const value = editValue({ key, value: current.value }, encryption, edit);
      const put = { key, value, expectedModRevision: current.modRevision, lease: current.lease };
      return (await withRetries(() => store.putAll([put]))) === 'done';
    };
    return {
      object: stored.object,
      setPolicies: (policies) => write((plain) => withPolicies(plain, policies)),
      cancelDeletion: ({ orphans }) =>
        write((plain) => withoutDeletion(orphans ? removeOwnerReferences(plain)! : plain)),
    };
  };
}

export function volumesThroughApi(api: ObjectApi): VolumeAccess {
  const onRefusal =
    <const Value>(value: Value) =>
    (error: unknown): Value => {
      // This rethrows any error that is not a refusal by the API server.
      refusalIn(error);
      return value;
    };
  return async (location) => {
    const path = stablePath(location);
    const object = await api.get<ServedObject>(path).catch(onRefusal('unreadable'));
    if (object === undefined || object === 'unreadable') return object;
    return {
      object,
      setPolicies: async (policies) => {
        const { metadata, spec } = policyPatch(policies, object);
        const patch = { metadata: { ...metadata, resourceVersion: object.metadata.resourceVersion }, spec };
        return await api.patch(path, patch).then(() => true, onRefusal(false));
      },
      // The Kubernetes API cannot remove a deletionTimestamp.
      cancelDeletion: () => Promise.resolve(false),
    };
  };
}
