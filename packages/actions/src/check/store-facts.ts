import { randomBytes } from 'node:crypto';
import { dirname } from 'node:path';
import {
  clusterPrefix,
  isLockedNow,
  orError,
  probeStore,
  readDiskRoom,
  type ObjectStore,
  type StoreSpec,
} from '@etcd-ops/core';
import type { BehaviourFacts } from './judge-behaviours.ts';
import { listOldProbes, probePrefix, removeOldProbes } from './old-probes.ts';
import type { ProbeFacts, StoreFacts } from './judge-store.ts';

export interface InspectOptions {
  cluster: string;
  spec: StoreSpec;
  /** Whether a probe object may be written and removed. */
  probe: boolean;
  /** Whether every behaviour of the store is tried, too. It needs `probe`. */
  fullProbe?: boolean | undefined;
  signal: AbortSignal;
}

/**
 * Tests the store operations that backup, restore and retention need.
 * @throws EtcdOpsError CANCELLED.
 */
export async function readStoreFacts(
  store: ObjectStore,
  options: InspectOptions,
): Promise<Omit<StoreFacts, 'newestFullBytes'>> {
  const { cluster, spec, probe, signal } = options;
  const facts = { description: store.description, prefix: keyPrefix(spec) + clusterPrefix(cluster) };
  const old = await orError(async () => await listOldProbes(store, cluster, signal));
  if (!Array.isArray(old)) return { ...facts, list: old };
  const hasLockedProbe = probe && (await removeOldProbes(store, old)) && options.fullProbe !== true;
  const key = probePrefix(cluster) + randomBytes(8).toString('hex');
  const probed = probe && !hasLockedProbe ? await tryObject(store, key) : undefined;
  return {
    ...facts,
    list: true,
    probe: hasLockedProbe ? 'locked-today' : probed,
    behaviours: options.fullProbe === true && probed?.write === true ? await tryBehaviours(store, options) : undefined,
    bucket: await orError(async () => await store.bucketFacts?.({ signal })),
    freeBytes: spec.provider === 'Local' ? await readFreeBytes(spec.bucket) : undefined,
  };
}

async function tryBehaviours(store: ObjectStore, { cluster, spec, signal }: InspectOptions): Promise<BehaviourFacts> {
  const prefix = `${probePrefix(cluster)}${randomBytes(8).toString('hex')}/`;
  const partBytes = spec.provider === 'Local' ? undefined : spec.partBytes;
  return { prefix, ...(await probeStore(store, { prefix, partBytes, signal })) };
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
        const aheadMs = clockSkewMs(found.modifiedAtMs, startedMs, endedMs);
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
    if (probe.remove !== true) probe.isLocked = await isLockedNow(store, key, Date.now());
  }
  return probe;
}

/**
 * Tests whether the store supports conditional puts. For a store without conditional puts, the adapter checks for the object first
 * and gives the same answer for an existing key. Only the put of a new key shows whether the store honours the condition.
 */
async function honoursConditions(store: ObjectStore, key: string): Promise<boolean> {
  const other = `${key}-2`;
  try {
    await store.put(other, Buffer.from('probe'), { ifAbsent: true });
    return store.capabilities.conditionalPut;
  } finally {
    // A refused deletion is ignored here, because the deletion of the first probe object reports it.
    await store.delete([other]).catch(() => undefined);
  }
}

/** Estimates how far the store's clock is ahead, from an object's modification time. Stores report whole seconds. */
function clockSkewMs(modifiedAtMs: number, startedMs: number, endedMs: number): number {
  if (modifiedAtMs > endedMs) return modifiedAtMs - endedMs;
  return modifiedAtMs + 1000 < startedMs ? modifiedAtMs + 1000 - startedMs : 0;
}

/** Returns the free bytes, minus the reserve, of the file system that holds the folder or will hold it. */
async function readFreeBytes(directory: string): Promise<number | undefined> {
  for (let path = directory; ; path = dirname(path)) {
    try {
      const { freeBytes, reserveBytes } = await readDiskRoom(path);
      return freeBytes === Infinity ? undefined : Math.max(0, freeBytes - reserveBytes);
    } catch {
      if (path === dirname(path)) return undefined;
    }
  }
}
