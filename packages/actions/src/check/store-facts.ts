import { randomBytes } from 'node:crypto';
import { dirname } from 'node:path';
import { readDiskRoom, clusterPrefix, type ObjectStore, type StoreSpec } from '@etcd-ops/core';
import type { ProbeFacts, StoreFacts } from './judge-store.ts';
import { orError } from '../health/ask-endpoint.ts';

export interface LookOptions {
  cluster: string;
  spec: StoreSpec;
  /** Whether a probe object may be written and removed. */
  probe: boolean;
  signal: AbortSignal;
}

/**
 * Tests the store operations that backup, restore and retention need.
 * @throws EtcdOpsError CANCELLED.
 */
export async function readStoreFacts(
  store: ObjectStore,
  options: LookOptions,
): Promise<Omit<StoreFacts, 'newestFullBytes'>> {
  const { cluster, spec, probe, signal } = options;
  const facts = { description: store.description, prefix: keyPrefix(spec) + clusterPrefix(cluster) };
  const list = await orError(async () => {
    // The first page is enough, even an empty one.
    for await (const _ of store.list(clusterPrefix(cluster), { signal })) break;
    return true as const;
  });
  if (list !== true) return { ...facts, list };
  return {
    ...facts,
    list,
    probe: probe
      ? await tryObject(store, `${clusterPrefix(cluster)}check-${randomBytes(8).toString('hex')}`)
      : undefined,
    bucket: await orError(async () => await store.bucketFacts?.({ signal })),
    freeBytes: spec.provider === 'Local' ? await freeBytesOf(spec.bucket) : undefined,
  };
}

function keyPrefix(spec: StoreSpec): string {
  if (spec.provider === 'Local' || spec.prefix === undefined || spec.prefix === '') return '';
  return `${spec.prefix.replace(/\/$/, '')}/`;
}

/**
 * Writes, reads, lists and removes a small random object in the folder of the cluster, under a key that readers of a repository ignore. It
 * is removed in every case.
 */
async function tryObject(store: ObjectStore, key: string): Promise<ProbeFacts> {
  const body = randomBytes(64);
  const startedMs = Date.now();
  const write = await orError(async () => {
    await store.put(key, body);
    return true as const;
  });
  const endedMs = Date.now();
  // A failed put may still have written the object.
  if (write !== true) {
    await store.delete([key]).catch(() => undefined);
    return { key, write };
  }
  const probe: ProbeFacts = { key, write };
  try {
    probe.read = await orError(async () => ((await store.get(key)).equals(body) ? 'same' : 'other'));
    probe.list = await orError(async () => {
      for await (const found of store.list(key.slice(0, key.lastIndexOf('/') + 1))) {
        if (found.key !== key) continue;
        const aheadMs = aheadOf(found.modifiedAtMs, startedMs, endedMs);
        probe.clockAheadMs = aheadMs;
        return true;
      }
      return false;
    });
    probe.conditional = await orError(async () => {
      const outcome = await store.put(key, randomBytes(64), { ifAbsent: true });
      return outcome === 'exists' && (await store.get(key)).equals(body) && (await honoursConditions(store, key));
    });
  } finally {
    probe.remove = await orError(async () => {
      await store.delete([key]);
      return true as const;
    });
  }
  return probe;
}

/**
 * For a store without conditional puts, the adapter checks for the object first and gives the same answer for an existing key. Only the put
 * of a new key shows whether the store honours the condition.
 */
async function honoursConditions(store: ObjectStore, key: string): Promise<boolean> {
  const other = `${key}-2`;
  try {
    await store.put(other, Buffer.from('probe'), { ifAbsent: true });
    return store.capabilities.conditionalPut;
  } finally {
    // A refusal is no fault of the conditional put: the deletion of the first object reports it.
    await store.delete([other]).catch(() => undefined);
  }
}

/** Stores report whole seconds. */
function aheadOf(modifiedAtMs: number, startedMs: number, endedMs: number): number {
  if (modifiedAtMs > endedMs) return modifiedAtMs - endedMs;
  return modifiedAtMs + 1000 < startedMs ? modifiedAtMs + 1000 - startedMs : 0;
}

/** Free space beside the reserve of the file system that holds the folder, or will hold it. */
async function freeBytesOf(directory: string): Promise<number | undefined> {
  for (let path = directory; ; path = dirname(path)) {
    try {
      const { freeBytes, reserveBytes } = await readDiskRoom(path);
      return freeBytes === Infinity ? undefined : Math.max(0, freeBytes - reserveBytes);
    } catch {
      if (path === dirname(path)) return undefined;
    }
  }
}
