import { clusterPrefix, isLockedNow, type ObjectInfo, type ObjectStore } from '@etcd-ops/core';

/** The minimum age at which a test object is cleaned up. A newer object may belong to a check that is still running. */
const PROBE_AGE_MS_MIN = 15 * 60_000;
const DAY_MS = 86_400_000;
const DELETIONS_AT_ONCE = 100;

/** Returns the prefix of all objects that `check` writes. Readers of a repository ignore such keys. */
export function probePrefix(cluster: string): string {
  return `${clusterPrefix(cluster)}check-`;
}

/**
 * Lists the objects that earlier checks have left, oldest first.
 * @throws EtcdOpsError of the store.
 */
export async function listOldProbes(store: ObjectStore, cluster: string, signal: AbortSignal): Promise<ObjectInfo[]> {
  const prefix = probePrefix(cluster);
  const found: ObjectInfo[] = [];
  for await (const object of store.list(clusterPrefix(cluster), { after: prefix, signal })) {
    if (!object.key.startsWith(prefix)) break;
    const isOwn = /^[0-9a-f]{16}(?:$|-2$|\/)/.test(object.key.slice(prefix.length));
    if (isOwn && Date.now() - object.modifiedAtMs > PROBE_AGE_MS_MIN) found.push(object);
  }
  return found.toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs);
}

/**
 * Deletes the test objects that earlier checks have left, and stops at the first deletion that the store refuses.
 * @returns true if a test object from the past 24 hours is still locked, as happens on Azure. The caller then writes no new test object,
 * because locked objects would pile up.
 */
export async function removeOldProbes(store: ObjectStore, probes: readonly ObjectInfo[]): Promise<boolean> {
  const keys = probes.map(({ key }) => key);
  try {
    for (let count = 1; keys.length > 0; count = DELETIONS_AT_ONCE) await store.delete(keys.splice(0, count));
    return false;
  } catch {
    const { key, modifiedAtMs } = probes.at(-1)!;
    return Date.now() - modifiedAtMs < DAY_MS && (await isLockedNow(store, key, Date.now()));
  }
}
