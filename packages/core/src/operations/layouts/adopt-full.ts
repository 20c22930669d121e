import { createHash, randomUUID } from 'node:crypto';
import { open, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';
import { RunSummer, type RunChecksums } from '../../base/run-checksums.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { checkBoltFile } from '../../formats/bolt/check.ts';
import { targetOfVersion, type EtcdTarget } from '../../formats/datadir/store-buckets.ts';
import { sealDigest } from '../../formats/encryption/sealed-digest.ts';
import { transferDamage } from '../../formats/bolt/transfer-damage.ts';
import { readStoreInfo, type StoreInfo } from '../../formats/mvcc/store-info.ts';
import { encodeManifest, type FullManifest } from '../../repository/full-manifest.ts';
import { fullKey, manifestKey } from '../../repository/keys/object-key.ts';
import { checksumFields, encryptionOfPacking, packFile } from '../../repository/packing.ts';
import { cloneOrCopy } from '../../file-io/clone-file.ts';
import { readAhead, SnapshotHasher, TRAILER_BYTES, type SnapshotHashes } from '../../file-io/copy-with-hash.ts';
import { blaming } from '../../base/damaged-object.ts';
import type { AdoptTarget, ImportSource } from './adopt-delta.ts';
import { decompressed, writeNewFile } from './foreign-bytes.ts';
import { boundedDatabase } from './packed-snapshot.ts';
import type { ForeignCodec } from './snapshot-name.ts';

const NEVER_ABORTED = new AbortController().signal;

/** A full snapshot that another tool took. It may have any file name. */
export interface ForeignFull {
  key: string;
  timeline: number;
  createdAtMs: number;
  codec: ForeignCodec;
}

export interface AdoptedFull {
  key: string;
  manifest: FullManifest;
}

/**
 * Imports another tool's full snapshot. It decompresses the file, verifies etcd's trailing SHA-256 and every page, and reads the exact
 * revision and compact revision. The snapshot is then stored with a manifest, like a snapshot that etcd-ops took itself.
 * @throws DamagedObjectError naming the source snapshot; EtcdOpsError STORE_..., CANCELLED.
 */
export async function adoptFull(source: ImportSource, full: ForeignFull, target: AdoptTarget): Promise<AdoptedFull> {
  const { signal, scratchDir } = target;
  const path = join(scratchDir, `full-${randomUUID()}`);
  try {
    const checked = await blaming(full.key, async () => {
      await fetchPlain(source, full, path, signal);
      return await checkFull(path, signal);
    });
    return await storeFull(path, full, checked, target);
  } finally {
    await rm(path, { force: true });
    await rm(`${path}.packed`, { force: true });
  }
}

/** Returns the `taskId` that marks a full snapshot as imported from this key, so that it is not imported twice. */
export function importIdOf(key: string): string {
  return `import-${createHash('sha256').update(key).digest('hex').slice(0, 32)}`;
}

/**
 * Infers the etcd release line, such as `3.5`, that wrote a database. etcd has stored a storage version since 3.6, and the raft term since
 * 3.5. The stored cluster version is only a lower bound, because it is the lowest version that any member runs.
 */
export function targetOfStore(info: Pick<StoreInfo, 'storageVersion' | 'clusterVersion' | 'term'>): EtcdTarget {
  const written = info.storageVersion ?? info.clusterVersion;
  const storedLine = written === undefined ? undefined : targetOfVersion(written);
  // A database with a term was written by 3.5 or later, even if its cluster version is still 3.4.
  if (storedLine !== undefined && (storedLine !== '3.4' || info.term === undefined)) return storedLine;
  return info.term === undefined ? '3.4' : '3.5';
}

async function fetchPlain(
  source: ImportSource,
  full: ForeignFull,
  path: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  const local = full.codec === 'none' ? source.localPath?.(full.key) : undefined;
  if (local !== undefined) return await cloneOrCopy(local, path, signal);
  const chunks = source.stream(full.key, signal === undefined ? {} : { signal });
  const plain = full.codec === 'none' ? chunks : boundedDatabase(full.key, decompressed(chunks, full.codec));
  await writeNewFile(plain, path, signal);
}

interface CheckedFull {
  hashes: SnapshotHashes;
  runs: RunChecksums;
  info: StoreInfo;
}

async function checkFull(path: string, signal: AbortSignal | undefined): Promise<CheckedFull> {
  const { size } = await stat(path);
  const damage = transferDamage(path, 'it');
  if (damage !== undefined) throw damage;
  // A database consists of whole pages, so only the appended hash leaves this remainder.
  if (size % 512 !== TRAILER_BYTES) {
    throw new EtcdOpsError('SNAPSHOT_HASH_MISMATCH', {
      message: 'the SHA-256 that etcd appends is missing (was the file copied from a data directory?)',
    });
  }
  const hasher = new SnapshotHasher(size);
  const runs = new RunSummer();
  {
    await using file = await open(path, 'r');
    for await (const chunk of readAhead(file, { signal })) {
      hasher.update(chunk);
      runs.update(chunk);
    }
  }
  const hashes = hasher.finish();
  if (hashes.bodySha256 !== hashes.trailer) {
    throw new EtcdOpsError('SNAPSHOT_HASH_MISMATCH', {
      message: `its SHA-256 is ${hashes.bodySha256}, but etcd appended ${hashes.trailer}`,
    });
  }
  using file = BoltFile.open(path);
  await checkBoltFile(file, { signal });
  return { hashes, runs: runs.finish(), info: readStoreInfo(file) };
}

async function storeFull(
  path: string,
  { key: foreignKey, timeline, createdAtMs }: ForeignFull,
  { hashes, runs, info }: CheckedFull,
  { store, cluster, clusterId, packing, signal = NEVER_ABORTED }: AdoptTarget,
): Promise<AdoptedFull> {
  const plain = { path, bytes: hashes.bytes, sha256: hashes.sha256, runs, isReadBack: true };
  const stored = await packFile(plain, { target: `${path}.packed`, packing, signal });
  const { codec, recipients } = packing;
  const { revision, compactRevision, lastRevisionDigest: digest, lastRevisionRows } = info;
  const facts = { cluster, timeline, revision, codec };
  const keyFields = { ...facts, createdAtMs, ...encryptionOfPacking(packing) };
  // Other tools put only whole seconds into their file names, so two snapshots can have the same revision and time. Add milliseconds to the
  // time until the object name is unused, so that neither snapshot overwrites the other.
  while ((await store.stat(manifestKey(fullKey(keyFields)))) !== undefined) keyFields.createdAtMs++;
  const key = fullKey(keyFields);
  const manifest: FullManifest = {
    version: 1,
    kind: 'full',
    ...facts,
    compactRevision,
    lastRevisionRows,
    lastRevisionDigest: recipients === undefined || digest === null ? digest : await sealDigest(digest),
    clusterId: clusterId.toString(16),
    // The member that took the snapshot is unknown.
    memberId: '0',
    etcdVersion: info.storageVersion ?? `${targetOfStore(info)}.0`,
    createdAt: new Date(keyFields.createdAtMs).toISOString(),
    finishedAt: new Date(keyFields.createdAtMs).toISOString(),
    ...(recipients === undefined ? {} : { encryption: { format: 'age', recipients: [...recipients.fingerprints] } }),
    ...checksumFields(plain, stored, packing),
    authRevision: Number(info.authRevision),
    authEnabled: info.authEnabled,
    cause: 'import',
    taskId: importIdOf(foreignKey),
  };
  const encoded = encodeManifest(manifest);
  await store.putFile(key, stored.path, { move: true, signal });
  await store.put(manifestKey(key), encoded, { signal });
  return { key, manifest };
}
