import { open } from 'node:fs/promises';
import { startWorkTimer } from '../../disk/disk-pace.ts';
import { Yielder } from '../../base/yielding.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { checkBoltFile } from '../../formats/bolt/check.ts';
import { digestFits } from '../../formats/encryption/sealed-digest.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { isTombstoneRow, rowMain } from '../../formats/mvcc/row-key.ts';
import { leaseOfRow } from '../../formats/mvcc/row-value.ts';
import { readStoreInfo, ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import type { FullEntry } from '../../repository/inventory.ts';
import { readAhead, SnapshotHasher } from '../../file-io/copy-with-hash.ts';
import { asUnopened, blaming, DamagedObjectError } from '../../base/damaged-object.ts';
import { fetchFull, isStoredPlain, type UnpackedFull } from '../restore/fetch-full.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { makeScratch } from '../../disk/scratch-directory.ts';

export interface CheckFullOptions {
  store: ObjectStore;
  full: FullEntry;
  /** Keys to decrypt objects; without them, encrypted objects are not read. */
  identities?: Identities | undefined;
  /** The temporary directory for a copy of the snapshot, if it is remote, compressed or encrypted. */
  scratchDir: string;
  signal?: AbortSignal | undefined;
  onBytes?: (bytes: number) => void;
}

/**
 * Reads and verifies a whole full snapshot: its hashes, the structure of its pages, every row, and the values in its manifest. Returns the
 * database file, so that a test restore need not fetch it again.
 */
export async function checkFullObject(options: CheckFullOptions): Promise<UnpackedFull & AsyncDisposable> {
  const { store, full, scratchDir, signal } = options;
  // A plain local snapshot is verified in place. Any other is first unpacked into a temporary file.
  const localPath = isStoredPlain(full) ? store.localPath?.(full.key) : undefined;
  await using cleanup = new AsyncDisposableStack();
  const path = localPath ?? cleanup.use(await makeScratch(scratchDir)).file('db');
  const elapsedMs = startWorkTimer();
  if (localPath === undefined) {
    // The CRCs are verified as well as the SHA-256, because a wrong CRC would make a restore fail.
    await fetchFull({ ...options, path, verify: true, sha256: 'also', skipHashCheck: false });
  } else await hashLocalFull(localPath, options);
  const fetchMs = elapsedMs();
  await blaming(full.key, async () => await checkDatabase(path, full, signal));
  // The checks have passed, so the caller now owns the temporary file.
  const scratchFiles = cleanup.move();
  return {
    key: full.key,
    path,
    isCopy: localPath === undefined,
    fetchMs,
    [Symbol.asyncDispose]: () => scratchFiles.disposeAsync(),
  };
}

/** Checks the size and SHA-256 of a local snapshot against its manifest, and against the hash that etcd appended. */
async function hashLocalFull(path: string, { full, signal, onBytes }: CheckFullOptions): Promise<void> {
  const { storedBytes, storedSha256 } = full.manifest;
  await using file = await open(path, 'r').catch((cause: unknown) => {
    throw asUnopened(full.key, cause);
  });
  const hasher = new SnapshotHasher(storedBytes);
  let bytes = 0;
  await blaming(full.key, async () => {
    for await (const chunk of readAhead(file, { signal })) {
      hasher.update(chunk);
      onBytes?.((bytes += chunk.length));
    }
  });
  const found = hasher.finish();
  if (found.bytes !== storedBytes) {
    throw damaged(full, `it has ${found.bytes} bytes, but its manifest says ${storedBytes}`);
  }
  if (found.sha256 !== storedSha256) {
    throw damaged(full, `its SHA-256 is ${found.sha256}, which is not what its manifest says`);
  }
  if (found.bodySha256 !== found.trailer) {
    const rule = `its SHA-256 is ${found.bodySha256}, but etcd appended ${found.trailer}`;
    throw new DamagedObjectError('SNAPSHOT_HASH_MISMATCH', full.key, { rule });
  }
}

async function checkDatabase(path: string, full: FullEntry, signal: AbortSignal | undefined): Promise<void> {
  using file = BoltFile.open(path);
  await checkBoltFile(file, { signal });
  const info = readStoreInfo(file);
  for (const field of ['revision', 'compactRevision', 'lastRevisionRows'] as const) {
    if (info[field] === full.manifest[field]) continue;
    throw damaged(full, `its ${field} is ${info[field]}, but its manifest says ${full.manifest[field]}`);
  }
  const { lastRevisionDigest } = full.manifest;
  const digest = info.lastRevisionDigest;
  // The manifest of an encrypted snapshot may have a sealed digest, which `digestFits` can compare with a plain one.
  const digestMatches =
    lastRevisionDigest === null || digest === null
      ? lastRevisionDigest === digest
      : digestFits(lastRevisionDigest, digest);
  if (!digestMatches) {
    throw damaged(full, `its changes at revision ${info.revision} do not match the checksum in its manifest`);
  }
  const yielder = new Yielder({ signal });
  for (const leaf of file.bucket(ROW_BUCKET)!.leaves()) {
    for (let entry = 0; entry < leaf.count; entry++) {
      // This throws if the entry's key is not a valid revision.
      rowMain(leaf, entry);
      // The result is not needed. Reading the lease parses all fields of the value, and so detects an invalid KeyValue. The placeholder
      // entry that `--bump-revision` writes has no value to parse.
      if (!isTombstoneRow(leaf, entry) && leaf.valueLength(entry) > 0) leaseOfRow(leaf, entry);
    }
    if (yielder.due(leaf.byteLength)) await yielder.turn();
  }
}

function damaged(full: FullEntry, rule: string): DamagedObjectError {
  return new DamagedObjectError('OBJECT_DAMAGED', full.key, { rule });
}
