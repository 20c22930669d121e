import { pipeline } from 'node:stream/promises';
import { makeScratch } from '../../disk/scratch-directory.ts';
import { newFileSink } from '../../file-io/new-file-sink.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { decompressStream } from '../../formats/codec/codec-stream.ts';
import { decryptStage } from '../../formats/encryption/age-stream.ts';
import { digestFits } from '../../formats/encryption/sealed-digest.ts';
import { RowComparison } from '../../formats/mvcc/compare-rows.ts';
import { digestOfRevision } from '../../formats/mvcc/store-info.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { DeltaEntry, FullEntry } from '../inventory.ts';
import { readIfPossible, unlessUnreadable, type ReadOptions } from '../planning/diverged-deltas.ts';
import { isFull, type Backup } from './backup-signs.ts';

/** The first revision at which two backups differ, `same` if they share revisions and agree on them, or undefined if that is unknown. */
export type Verdict = number | 'same' | undefined;

/**
 * Downloads a full snapshot, and compares its rows with the backups of each history.
 * @param histories The backups of each history in ascending order. None of them begins after the snapshot.
 */
export async function compareFull(
  store: ObjectStore,
  full: FullEntry,
  histories: readonly (readonly Backup[])[],
  options: ReadOptions,
): Promise<Verdict[] | undefined> {
  return await withDatabase(store, full, options, async (file) => {
    const verdicts: Verdict[] = [];
    for (const backups of histories) verdicts.push(await compareBackwards(store, { full, file }, backups, options));
    return verdicts;
  });
}

interface OpenFull {
  full: FullEntry;
  file: BoltFile;
}

/** Diverged histories share their beginning, so the search can stop at the first backup that agrees. */
async function compareBackwards(
  store: ObjectStore,
  open: OpenFull,
  backups: readonly Backup[],
  options: ReadOptions,
): Promise<Verdict> {
  let differsAt: number | undefined;
  for (const backup of backups.toReversed()) {
    const first = isFull(backup) ? backup.revision : backup.first;
    if (first >= (differsAt ?? Infinity)) continue;
    const verdict = isFull(backup)
      ? await compareWithFull(store, open, backup, options)
      : await compareWithDelta(store, open, backup, options);
    if (verdict === 'same') return differsAt ?? 'same';
    differsAt = verdict ?? differsAt;
    // Before its compact revision, a snapshot has too few rows to show where the histories part.
    if (first <= open.full.manifest.compactRevision) break;
  }
  return differsAt;
}

async function compareWithDelta(
  store: ObjectStore,
  { full, file }: OpenFull,
  delta: DeltaEntry,
  options: ReadOptions,
): Promise<Verdict> {
  const [after, upTo] = [delta.first - 1, Math.min(delta.last, full.revision)];
  return await readIfPossible(store, delta, options, async (reader) => {
    const comparison = new RowComparison(file, { after, upTo, compactRevision: full.manifest.compactRevision });
    for await (const block of reader.rowBlocks({ fromRevision: after + 1, toRevision: upTo, signal: options.signal })) {
      if (!comparison.compare(block, block.firstRowAbove(after), block.firstRowAbove(upTo))) break;
    }
    comparison.finish();
    return comparison.difference?.revision ?? 'same';
  });
}

async function compareWithFull(
  store: ObjectStore,
  { full, file }: OpenFull,
  earlier: FullEntry,
  options: ReadOptions,
): Promise<Verdict> {
  const [recorded, found] = [earlier.manifest.lastRevisionDigest, digestOfRevision(file, earlier.revision)];
  if (recorded === null || found === null) return undefined;
  if (digestFits(recorded, found.digest)) return 'same';
  // Both files have every row from `low` on. Throughout the binary search, they differ at `high`.
  let low = Math.max(full.manifest.compactRevision, earlier.manifest.compactRevision, 0) + 1;
  let high = earlier.revision;
  await withDatabase(store, earlier, options, async (other) => {
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (digestOfRevision(file, middle)?.digest === digestOfRevision(other, middle)?.digest) low = middle + 1;
      else high = middle;
    }
  });
  return low;
}

/** Unpacks a full snapshot into a temporary file for `read`. Returns undefined if the snapshot cannot be read. */
async function withDatabase<Result>(
  store: ObjectStore,
  { key, bytes, manifest }: FullEntry,
  { identities, signal }: ReadOptions,
  read: (file: BoltFile) => Promise<Result>,
): Promise<Result | undefined> {
  const isEncrypted = manifest.encryption !== undefined;
  if (isEncrypted && identities === undefined) return undefined;
  await using scratch = await makeScratch();
  scratch.require(manifest.plainBytes);
  const [path, cancel] = [scratch.file('db'), signal && { signal }];
  return await unlessUnreadable(key, async () => {
    const stored = store.stream(key, { objectBytes: bytes, ...cancel });
    const decompressor = decompressStream(manifest.codec, { plainBytesMax: manifest.plainBytes });
    const packed = isEncrypted ? decryptStage(key, identities)(stored) : stored;
    await pipeline(packed, decompressor, await newFileSink(path), { ...cancel });
    using file = BoltFile.open(path);
    return await read(file);
  });
}
