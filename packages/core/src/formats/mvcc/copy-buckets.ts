import type { BoltFile } from '../bolt/bolt-file.ts';
import type { BoltWriter } from '../bolt/bolt-writer.ts';
import { ELEMENT_BYTES, PAGE_HEADER_BYTES } from '../bolt/format.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { ROW_BUCKET } from './store-info.ts';
import { encodeRevisionKey, type Revision } from '../rows/revision.ts';
import type { PhaseProgress } from '../../file-io/phase-progress.ts';

interface Entry {
  key: Buffer;
  value: Buffer;
}

/**
 * The keys in the bucket `meta` that hold the revisions of the last finished and the last requested compaction. Source: etcd
 * server/storage/mvcc/util.go, kvstore_compaction.go.
 */
const COMPACT_KEYS = ['finishedCompactRev', 'scheduledCompactRev'];
const META_BUCKET = 'meta';

/**
 * Copies all bbolt buckets except `key`, which holds the rows. If `compactRevision` is given, the copied `meta` bucket records a finished
 * compaction at that revision. A bucket in `replaced` gets the given entries, and its own never reach the file, not even a free page.
 */
export async function copyOtherBuckets(
  source: BoltFile,
  writer: BoltWriter,
  compactRevision: Revision | undefined,
  progress: PhaseProgress,
  replaced: Readonly<Record<string, readonly { key: Uint8Array; value: Uint8Array }[]>> = {},
): Promise<void> {
  for (const name of source.bucketNames()) {
    if (name === ROW_BUCKET) continue;
    if (Object.hasOwn(replaced, name)) writer.replaceBucket(name, replaced[name]!);
    else if (name === META_BUCKET && compactRevision !== undefined) writeCompactedMeta(source, writer, compactRevision);
    else await copyBucket(source, writer, name, progress);
  }
}

/** Copies a bucket entry by entry, with bounded memory. The copy is inline if bbolt would store it inline, and otherwise a tree. */
async function copyBucket(source: BoltFile, writer: BoltWriter, name: string, progress: PhaseProgress): Promise<void> {
  const inlineEntries = entriesIfInline(source, name);
  if (inlineEntries !== undefined) return writer.replaceBucket(name, inlineEntries);
  const edge = writer.rightEdge(name);
  const cursor = source.bucket(name)!.cursor();
  for (let found = cursor.first(); found; found = cursor.next()) {
    refuseNestedBucket(cursor.isBucket, name);
    const { key, value } = cursor;
    edge.append(key, value);
    if (progress.due(key.length + value.length + ELEMENT_BYTES)) await progress.turn();
  }
  edge.finish();
}

/** Writes the bucket `meta` with the new compact revision. */
function writeCompactedMeta(source: BoltFile, writer: BoltWriter, revision: Revision): void {
  const kept = readEntries(source, META_BUCKET, Infinity)!.filter(
    ({ key }) => !COMPACT_KEYS.includes(key.toString('latin1')),
  );
  const compacted = COMPACT_KEYS.map((key) => ({ key: Buffer.from(key), value: encodeRevisionKey(revision) }));
  writer.replaceBucket(
    META_BUCKET,
    [...kept, ...compacted].sort((left, right) => Buffer.compare(left.key, right.key)),
  );
}

/** Returns all entries of a bucket that is small enough for bbolt to store inline. Returns undefined for a larger bucket. */
function entriesIfInline(source: BoltFile, name: string): Entry[] | undefined {
  return readEntries(source, name, source.pageSize / 4);
}

/** Returns copies of all entries of a bucket, or undefined if they would need a page of more than `bytesMax`. */
function readEntries(source: BoltFile, name: string, bytesMax: number): Entry[] | undefined {
  const entries: Entry[] = [];
  let bytes = PAGE_HEADER_BYTES;
  const cursor = source.bucket(name)!.cursor();
  for (let found = cursor.first(); found; found = cursor.next()) {
    refuseNestedBucket(cursor.isBucket, name);
    bytes += ELEMENT_BYTES + cursor.key.length + cursor.value.length;
    if (bytes > bytesMax) return undefined;
    entries.push({ key: Buffer.from(cursor.key), value: Buffer.from(cursor.value) });
  }
  return entries;
}

/** Throws for a nested bucket. etcd has none, and skipping one would silently lose data. */
function refuseNestedBucket(isBucket: boolean, name: string): void {
  if (!isBucket) return;
  throw new EtcdOpsError('MVCC_DAMAGED', {
    message: `The bucket ${name} contains a nested bucket: this is not an etcd database`,
  });
}
