import { createHash } from 'node:crypto';
import { appendFile, stat } from 'node:fs/promises';
import {
  checksumFields,
  encodeManifest,
  encryptionOfPacking,
  fullKey,
  isStoredAsIs,
  manifestKey,
  putPacked,
  readFileAhead,
  readStoreInfoAt,
  RunSummer,
  sealDigest,
  seenMsOfSources,
  type Codec,
  usersOf,
  type FullManifest,
  type ObjectStore,
  type Packing,
  type PlainFile,
  type StoredBytes,
} from '@etcd-ops/core';
import type { BuiltStore } from './build-compacted.ts';

export interface StoreFullOptions {
  store: ObjectStore;
  built: Omit<BuiltStore, 'report'>;
  packing: Packing;
  isInterim?: boolean;
  /** The cutoff time, by which the cluster is known to have reached this state. The manifest's `seenAt` is never later. */
  reachedByMs?: number | undefined;
  signal: AbortSignal;
  onProgress: (phase: string, bytesDone: number, bytesTotal: number) => void;
}

/**
 * Uploads a compacted database as a new full snapshot. It appends the SHA-256 that every etcd snapshot ends with, and uploads the manifest
 * last. No existing object is overwritten.
 */
export async function storeFull(options: StoreFullOptions): Promise<{ key: string; manifest: FullManifest }> {
  const { store, built, packing, signal, onProgress } = options;
  const { codec, recipients } = packing;
  const { plan, path } = built;
  const base = plan.full.manifest;
  // `seenMs` is when the cluster was last seen in this state. If the state lies inside a delta, that delta's own time is too late.
  const isInsideDelta = plan.revision < (plan.deltas.at(-1)?.last ?? 0);
  const sourcesMs = isInsideDelta ? plan.latestObservedMs : seenMsOfSources(plan.full, plan.deltas);
  const { reachedByMs } = options;
  const seenMs = reachedByMs === undefined ? sourcesMs : Math.min(sourcesMs ?? Infinity, reachedByMs);
  const beganMs = Date.now();
  const plain = await appendSnapshotHash(path, signal);
  const facts = { cluster: plan.cluster, timeline: plan.timeline, revision: built.hash.revision, codec };
  const { key, createdAtMs } = await freeKey(store, { ...facts, ...encryptionOfPacking(packing) }, beganMs);
  const info = readStoreInfoAt(path);
  const onPlainBytes = (bytes: number): void => onProgress('store', bytes, plain.bytes);
  let stored: StoredBytes = plain;
  if (isStoredAsIs(packing)) await store.putFile(key, path, { move: true, signal, onProgress: onPlainBytes });
  else stored = await putPacked(store, key, plain, { packing, signal, onPlainBytes });
  const digest = info.lastRevisionDigest;
  // The users and roles come from the base snapshot, so the manifest records how old they are.
  const authSeenAt = usersOf(base).asOf;
  const manifest: FullManifest = {
    version: 1,
    kind: 'full',
    ...facts,
    compactRevision: info.compactRevision,
    // The manifest is not encrypted. For an encrypted backup, the digest is sealed, so that the content cannot be guessed from it.
    lastRevisionDigest: recipients === undefined || digest === null ? digest : await sealDigest(digest),
    lastRevisionRows: info.lastRevisionRows,
    clusterId: base.clusterId,
    memberId: base.memberId,
    etcdVersion: base.etcdVersion,
    createdAt: new Date(createdAtMs).toISOString(),
    finishedAt: new Date().toISOString(),
    ...(seenMs === undefined ? {} : { seenAt: new Date(seenMs).toISOString() }),
    ...(recipients === undefined ? {} : { encryption: { format: 'age', recipients: [...recipients.fingerprints] } }),
    ...checksumFields(plain, stored, packing),
    authRevision: Number(info.authRevision),
    authEnabled: info.authEnabled,
    ...(authSeenAt === undefined ? {} : { authSeenAt }),
    // A snapshot from a member without a quorum stays `stale`, unless deltas were applied to it.
    ...(base.stale === true && plan.deltas.length === 0 ? { stale: true } : {}),
    ...(base.origins === undefined ? {} : { origins: base.origins }),
    ...(base.member === undefined ? {} : { member: base.member }),
    ...(base.capturedBy === undefined ? {} : { capturedBy: base.capturedBy }),
    cause: 'compact',
    ...(options.isInterim === true ? { interim: true } : {}),
    proof: { kind: 'hashkv', hash: built.hash.hash, base: plan.full.key, deltas: plan.deltas.length },
  };
  await store.put(manifestKey(key), encodeManifest(manifest), { signal });
  return { key, manifest };
}

/** Appends the file's SHA-256 to the file, as etcd does for a snapshot. Returns the checksums of the file including this trailer. */
async function appendSnapshotHash(path: string, signal: AbortSignal): Promise<PlainFile> {
  const whole = createHash('sha256');
  const runs = new RunSummer();
  for await (const chunk of readFileAhead(path, { signal })) {
    whole.update(chunk);
    runs.update(chunk);
  }
  const trailer = whole.copy().digest();
  runs.update(trailer);
  await appendFile(path, trailer, { flush: true });
  const sha256 = whole.update(trailer).digest('hex');
  return { path, bytes: (await stat(path)).size, sha256, runs: runs.finish(), isReadBack: true };
}

/** Returns an object key that does not exist yet. Two full snapshots of the same revision get different millisecond timestamps. */
async function freeKey(
  store: ObjectStore,
  facts: { cluster: string; timeline: number; revision: number; codec: Codec; encryption?: 'age' },
  fromMs: number,
): Promise<{ key: string; createdAtMs: number }> {
  for (let createdAtMs = fromMs; ; createdAtMs++) {
    const key = fullKey({ ...facts, createdAtMs });
    if ((await store.stat(key)) === undefined && (await store.stat(manifestKey(key))) === undefined) {
      return { key, createdAtMs };
    }
  }
}
