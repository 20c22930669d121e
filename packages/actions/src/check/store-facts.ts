import { randomBytes } from 'node:crypto';
import { dirname } from 'node:path';
import { Readable } from 'node:stream';
import {
  clusterPrefix,
  isLockedNow,
  orError,
  PART_BYTES_MIN,
  probeStore,
  readFreeSpace,
  type ObjectInfo,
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
  /** Whether to also test every store feature that backups rely on. It requires `probe`. */
  fullProbe?: boolean | undefined;
  /**
   * Whether the probe also tests a multipart upload, which full snapshots use. The test uploads one whole part, by default 5 MiB.
   * In a bucket with Object Lock, a version of that object remains until its lock expires.
   */
  multipart?: boolean;
  signal: AbortSignal;
}

/** Tests the store operations that backup, restore and retention need. */
export async function readStoreFacts(
  store: ObjectStore,
  options: InspectOptions,
): Promise<Omit<StoreFacts, 'newestFullBytes'>> {
  const { cluster, spec, probe, signal } = options;
  const facts = { description: store.description, prefix: keyPrefix(spec) + clusterPrefix(cluster) };
  const oldProbes = await orError(async () => await listOldProbes(store, cluster, signal));
  if (!Array.isArray(oldProbes)) return { ...facts, list: oldProbes };
  // `removeOldProbes` returns true if a test object of the past 24 hours is still locked. Then no new one is written, so that locked
  // objects do not pile up. A full probe is run anyway.
  const hasLockedProbe = probe && (await removeOldProbes(store, oldProbes)) && options.fullProbe !== true;
  // In a bucket, the test objects get their own key prefix, which is cheap to list. A local store gets no such prefix, because an empty
  // directory would be left behind.
  const key = probePrefix(cluster) + randomBytes(8).toString('hex') + (spec.provider === 'Local' ? '' : '/object');
  const probed = probe && !hasLockedProbe ? await tryObject(store, key) : undefined;
  if (options.multipart === true && probed?.write === true && spec.provider !== 'Local') {
    probed.multipart = await tryMultipart(store, `${key}-parts`, { partBytes: spec.partBytes, signal });
  }
  return {
    ...facts,
    list: true,
    probe: hasLockedProbe ? 'locked-today' : probed,
    behaviours: options.fullProbe === true && probed?.write === true ? await tryBehaviours(store, options) : undefined,
    bucket: await orError(async () => await store.bucketFacts?.({ signal })),
    freeBytes: spec.provider === 'Local' ? await readFreeBytes(spec.bucket) : undefined,
  };
}

/** Runs the tests of --full-probe. An Azure container with an immutability policy keeps about 20 test objects until a later check. */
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
 * Writes, reads, lists and deletes two small objects below the cluster's prefix. Programs that read the repository ignore the keys of these
 * objects. The objects are deleted even if a step fails.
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
  // The second object's key begins with the first object's key. This imitates real backups, where a manifest's key begins with the key of
  // its full snapshot.
  const neighbour = `${key}-2`;
  const written = [key];
  try {
    probe.read = await orError(async () => ((await readsBack(store, key, body)) ? 'same' : 'other'));
    probe.conditional = await orError(async () => {
      const outcome = await store.put(key, randomBytes(64), { ifAbsent: true });
      // Test the conditional put with a new key. With an existing key, our storage client might see that the key exists and refuse the put
      // itself. That would not show whether the store supports conditional puts.
      await store.put(neighbour, body, { ifAbsent: true });
      written.push(neighbour);
      // The repeated put must be refused and change nothing, and the refusal must come from the store itself.
      return outcome === 'exists' && (await store.get(key)).equals(body) && store.capabilities.conditionalPut;
    });
    probe.list = await orError(async () => {
      // Test both ways in which long listings are read: page by page, and in ranges that start between two keys.
      const found = [
        ...(await findListed(store, written, { pageKeysMax: 1 })),
        ...(await findListed(store, written, { after: key.slice(0, -1) })),
      ];
      if (found[0] !== undefined) probe.clockAheadMs = clockSkewMs(found[0].modifiedAtMs, startedMs, endedMs);
      return found.every((object) => object?.bytes === body.length);
    });
  } finally {
    // An error is ignored here, because deleting the other test object would fail with the same error, and that failure is reported.
    await store.delete([neighbour]).catch(() => undefined);
    probe.remove = await orError(async () => {
      await store.delete([key]);
      return true as const;
    });
    if (probe.remove !== true) probe.isLocked = await isLockedNow(store, key, Date.now());
  }
  return probe;
}

/** Uploads an object in two parts, reads the bytes at their boundary, and deletes the object. A failed upload cleans up its own parts. */
async function tryMultipart(
  store: ObjectStore,
  key: string,
  { partBytes = PART_BYTES_MIN, signal }: { partBytes: number | undefined; signal: AbortSignal },
): Promise<NonNullable<ProbeFacts['multipart']>> {
  const border = randomBytes(64);
  const chunks = [Buffer.alloc(partBytes - border.length / 2), border];
  try {
    return await orError(async () => {
      await store.putStream(key, Readable.from(chunks), { bytesMax: partBytes + border.length, signal });
      return (await store.get(key, { offset: -border.length, signal })).equals(border) ? 'same' : 'other';
    });
  } finally {
    // An error is ignored here. If deletions are refused, the test with small objects reports it. If this object is locked, a later check
    // deletes it.
    await store.delete([key]).catch(() => undefined);
  }
}

/** Reads an object in each way that a restore does: completely, a range, resumed from an offset, its last bytes, and its size. */
async function readsBack(store: ObjectStore, key: string, body: Buffer): Promise<boolean> {
  // A negative offset counts from the end. The last range asks for more bytes than the object has.
  const ranges = [
    { offset: 0 },
    { offset: 10, length: 20 },
    { offset: 30 },
    { offset: -8 },
    { offset: -2 * body.length },
  ];
  for (const range of ranges) {
    if (!(await store.get(key, range)).equals(body.subarray(range.offset).subarray(0, range.length))) return false;
  }
  return (await store.stat(key))?.bytes === body.length;
}

/** Lists the directory of these keys, which must be sorted, and returns the entry for each key. */
async function findListed(
  store: ObjectStore,
  keys: string[],
  options: Parameters<ObjectStore['list']>[1],
): Promise<(ObjectInfo | undefined)[]> {
  const listed = new Map<string, ObjectInfo>();
  for await (const object of store.list(`${dirname(keys[0]!)}/`, { ...options, readsAll: true })) {
    if (object.key > keys.at(-1)!) break;
    listed.set(object.key, object);
  }
  return keys.map((key) => listed.get(key));
}

/** Estimates how far the store's clock is ahead, from an object's modification time. Stores report whole seconds. */
function clockSkewMs(modifiedAtMs: number, startedMs: number, endedMs: number): number {
  if (modifiedAtMs > endedMs) return modifiedAtMs - endedMs;
  // The store may have cut off up to a second, so only a larger difference shows that its clock is behind.
  return modifiedAtMs + 1000 < startedMs ? modifiedAtMs + 1000 - startedMs : 0;
}

/** Returns the free bytes of the directory's file system, minus the reserve. The directory does not have to exist yet. */
async function readFreeBytes(directory: string): Promise<number | undefined> {
  for (let path = directory; ; path = dirname(path)) {
    try {
      const { freeBytes, reserveBytes } = await readFreeSpace(path);
      return freeBytes === Infinity ? undefined : Math.max(0, freeBytes - reserveBytes);
    } catch {
      // Try the parent directory, unless this is the root.
      if (path === dirname(path)) return undefined;
    }
  }
}
