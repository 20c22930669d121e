import { keyText, latin1KeyText } from '@etcd-ops/core';
import { mayHaveReferences, referencesOf, type ObjectLocation } from '@etcd-ops/kubernetes/objects';
import { openValue, type TargetStore, type UndeleteOptions } from '@etcd-ops/undo/undelete';
import type { UndeleteResult } from './undelete-result.ts';

/** The maximum number of missing references to list, because the list must fit into one NATS message. */
const LISTED_MAX = 200;

interface PlannedWrite {
  key: Buffer;
  object: ObjectLocation | undefined;
  /** The value to write. Undefined means that the key is deleted. */
  value: Buffer | undefined;
}

interface Target extends Pick<UndeleteOptions, 'encryption'> {
  /** Returns which of the given keys exist, as latin1 text. */
  existing: (keys: string[]) => Promise<Iterable<string>>;
}

/**
 * Finds references that will dangle after a plan is written, such as a restored Deployment that mounts a Secret which no longer exists.
 * Optional references are ignored.
 */
export async function missingReferences(
  steps: readonly PlannedWrite[],
  { existing, encryption }: Target,
): Promise<Pick<UndeleteResult, 'missingReferences'>> {
  // Maps the key of each referenced object to the key of an object that needs it.
  const neededBy = new Map<string, Buffer>();
  for (const { key, object, value } of steps) {
    if (object === undefined || value === undefined || !mayHaveReferences(object)) continue;
    const { stored } = openValue(key, value, encryption);
    for (const ref of 'object' in stored ? referencesOf(object, stored.object) : []) {
      // If both a workload and its ReplicaSet have the missing reference, the report names the workload.
      if (!ref.isOptional && (object.kind !== 'ReplicaSet' || !neededBy.has(ref.key))) neededBy.set(ref.key, key);
    }
  }
  if (neededBy.size === 0) return {};
  const present = new Set(await existing([...neededBy.keys()]));
  // Apply the plan's own deletions and writes, so that `present` is the state after the plan.
  for (const { key, value } of steps) present[value === undefined ? 'delete' : 'add'](key.toString('latin1'));
  const missing = [...neededBy].filter(([key]) => !present.has(key)).slice(0, LISTED_MAX);
  if (missing.length === 0) return {};
  return {
    missingReferences: missing.map(([key, by]) => ({
      key: latin1KeyText(key),
      neededBy: keyText(by),
    })),
  };
}

export function existingIn(store: Pick<TargetStore, 'read'>): Target['existing'] {
  return async (keys) => (await store.read(keys.map((key) => Buffer.from(key, 'latin1')))).keys();
}
