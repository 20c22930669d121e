import { blaming } from '../../../base/damaged-object.ts';
import { EtcdOpsError } from '../../../base/errors.ts';
import { keyText } from '../../../base/key-text.ts';
import { Yielder } from '../../../base/yielding.ts';
import type { BoltFile } from '../../../formats/bolt/bolt-file.ts';
import { ELEMENT_BYTES } from '../../../formats/bolt/format.ts';
import type { LeafView } from '../../../formats/bolt/page.ts';
import { isTombstoneRow, rowMain } from '../../../formats/mvcc/row-key.ts';
import { ROW_BUCKET } from '../../../formats/mvcc/store-info.ts';
import {
  encodeRevisionKey,
  REVISION_KEY_BYTES,
  TOMBSTONE_KEY_BYTES,
  type Revision,
} from '../../../formats/rows/revision.ts';
import { endsEarly, requireContiguous } from '../append-deltas.ts';
import type { ChainBlock, ChainDeltas } from './chain-deltas.ts';
import { CompactionChooser, type Compaction } from './choose-compaction.ts';
import type { FullLeaves } from './full-leaves.ts';
import type { HistoryLimits, HistoryOptions } from './history-limits.ts';

/** The full snapshot and the deltas of a restore plan, opened so that they can be read in two passes. */
export interface Chain {
  full: BoltFile;
  leaves: FullLeaves;
  deltas: ChainDeltas;
  /** The total size of the rows that are restored from the deltas. */
  deltaBytes: number;
  /** Waits until the background verification of the full snapshot has finished. Only large snapshots are verified in the background. */
  checkRead(): Promise<void>;
}

/**
 * Runs the first pass of a restore that drops history. It reads the full snapshot and the deltas until it has chosen the compact revision,
 * and writes nothing.
 * @throws DamagedObjectError naming the full snapshot or the delta; EtcdOpsError USAGE if no key matches `onlyPrefix`.
 */
export async function scanChain(chain: Chain, limits: HistoryLimits, options: HistoryOptions): Promise<Compaction> {
  let compaction: Compaction;
  try {
    compaction = await chooseCompaction(chain, limits, options);
  } finally {
    // If the full snapshot is damaged, this throws. The damage then replaces any error of the scan, because it is the cause.
    await chain.checkRead();
  }
  // The scan forgets expired leases as it advances. If it has forgotten leases that expired after the chosen compact revision, those leases
  // may still be needed, so the lease records must be read again.
  if (compaction.revision < (chain.deltas.leases?.leaseIndex.forgottenUpTo ?? -1)) chain.deltas.restart();
  const { plan, onlyPrefix } = options;
  if (onlyPrefix === undefined || compaction.survivors.length > 0) return compaction;
  const names = onlyPrefix.map(keyText).join(', ');
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `At revision ${plan.revision} no key began with ${names}`,
      zh: `revision ${plan.revision} 时没有以 ${names} 开头的 key`,
    },
    remedy: (say) => ({
      en: `Check the spelling. ${say.command('usage')} lists the key prefixes at a point in time.`,
      zh: `请检查拼写。${say.command('usage')} 可列出某个时间点的 key 前缀。`,
    }),
  });
}

async function chooseCompaction(chain: Chain, limits: HistoryLimits, options: HistoryOptions): Promise<Compaction> {
  const { plan, signal } = options;
  const yielder = new Yielder({ signal });
  const { chooser, found } = await blaming(plan.full.key, () => chooseInFull(chain, limits, options, yielder));
  if (found !== undefined) return found;
  let scannedTo = plan.full.revision;
  for await (const rows of chain.deltas.blocks()) {
    scannedTo = requireContiguous(rows.block, rows.from, rows.to, scannedTo, rows.objectKey);
    const inDelta = scanBlock(rows, chooser);
    if (inDelta !== undefined) return inDelta;
    // The compact revision will be `scannedTo` or later, so the index may forget leases that ended earlier.
    chain.deltas.leases?.leaseIndex.compactedAt(scannedTo);
    await yielder.tick(rows.block.bytes.length);
  }
  if (scannedTo < plan.revision) throw endsEarly(scannedTo, plan.revision);
  return chooser.finish();
}

/** Searches the full snapshot for the compact revision. If the result has no `found`, the search continues in the deltas. */
async function chooseInFull(
  { full, leaves, deltaBytes }: Chain,
  limits: HistoryLimits,
  { plan, onlyPrefix }: HistoryOptions,
  yielder: Yielder,
): Promise<{ chooser: CompactionChooser; found: Compaction | undefined }> {
  const span = { after: limits.lowest, to: plan.revision };
  const rules = { keepsTombstones: keepsTombstonesAtCompaction(plan.full.manifest.etcdVersion), onlyPrefix };
  let sizes = { unreadBytes: deltaBytes, otherBytes: bytesOfOtherBuckets(full) };
  // If the deltas are this large, the compact revision rarely lies within the full snapshot. So try to read the snapshot only once,
  // measuring its size and collecting its keys in the same pass.
  if (deltaBytes > limits.clusterBytes / 2) {
    const survey = new CompactionChooser(limits, sizes, { ...rules, isSurvey: true });
    await scanFull(leaves, survey, span, yielder);
    const surveyed = survey.endSurvey();
    // The survey suffices if the compact revision is the lowest allowed one, or lies in the deltas. Otherwise, scan again.
    if (surveyed.kind === 'at-lowest') return { chooser: survey, found: surveyed.compaction };
    if (surveyed.kind === 'in-deltas') return { chooser: survey, found: undefined };
    sizes = surveyed.sizes;
  } else {
    // The chooser must know in advance the size of all rows after `limits.lowest`, including those in the full snapshot.
    sizes.unreadBytes += await bytesOfRows(leaves.file, span, yielder);
  }
  const chooser = new CompactionChooser(limits, sizes, rules);
  return { chooser, found: await scanFull(leaves, chooser, span, yielder) };
}

/** The revisions in (after, to]. */
interface Span {
  after: Revision;
  to: Revision;
}

/** Passes the snapshot's rows to the chooser. Returns the compaction as soon as it is chosen, or undefined if the rows end first. */
async function scanFull(
  leaves: FullLeaves,
  chooser: CompactionChooser,
  { after, to }: Span,
  yielder: Yielder,
): Promise<Compaction | undefined> {
  for (const { leaf, firstPosition } of leaves.firstPass()) {
    for (let entry = 0; entry < leaf.count; entry++) {
      const main = rowMain(leaf, entry);
      if (main > to) return undefined;
      const found = chooser.beginRevision(main);
      if (found !== undefined) return found;
      const valueStart = leaf.keyOffset(entry) + leaf.keyLength(entry);
      const bytes = bytesOfEntry(leaf, entry);
      // A tombstone gets no position, because it never counts among the survivors.
      const position = isTombstoneRow(leaf, entry) ? undefined : firstPosition + entry;
      chooser.addRow(leaf.buffer, valueStart, valueStart + leaf.valueLength(entry), bytes, position);
      if (main > after) chooser.countAsRead(bytes);
    }
    if (yielder.due(leaf.byteLength)) await yielder.turn();
  }
  return undefined;
}

/** Does the same as `scanFull`, for one block of a delta. */
function scanBlock(rows: ChainBlock, chooser: CompactionChooser): Compaction | undefined {
  const { block, from, to, first } = rows;
  const { data, offsets } = block;
  for (let row = from; row < to; row++) {
    const found = chooser.beginRevision(block.main(row));
    if (found !== undefined) return found;
    const isTombstone = block.isTombstone(row);
    const valueStart = offsets[row]! + (isTombstone ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES);
    const bytes = offsets[row + 1]! - offsets[row]! + ELEMENT_BYTES;
    chooser.addRow(data, valueStart, offsets[row + 1]!, bytes, isTombstone ? undefined : first + row);
    chooser.countAsRead(bytes);
  }
  return undefined;
}

async function bytesOfRows(file: BoltFile, { after, to }: Span, yielder: Yielder): Promise<number> {
  let bytes = 0;
  for (const leaf of file.bucket(ROW_BUCKET)!.leaves({ fromKey: encodeRevisionKey(after + 1) })) {
    for (let entry = leaf.first; entry < leaf.count; entry++) {
      if (rowMain(leaf, entry) > to) return bytes;
      bytes += bytesOfEntry(leaf, entry);
    }
    if (yielder.due(leaf.byteLength)) await yielder.turn();
  }
  return bytes;
}

function bytesOfOtherBuckets(file: BoltFile): number {
  let bytes = 0;
  // Count only the buckets for leases and auth data. The membership and the raft index are replaced by the restore, and can differ between
  // snapshots of the same revision.
  for (const name of file.bucketNames().filter((one) => one === 'lease' || one.startsWith('auth'))) {
    for (const leaf of file.bucket(name)!.leaves()) {
      for (let entry = 0; entry < leaf.count; entry++) bytes += bytesOfEntry(leaf, entry);
    }
  }
  return bytes;
}

function bytesOfEntry(leaf: LeafView, entry: number): number {
  return ELEMENT_BYTES + leaf.keyLength(entry) + leaf.valueLength(entry);
}

/**
 * Returns whether this etcd version keeps the tombstones of the compact revision itself. etcd does so since 3.4.34 and 3.5.16, so that a
 * watch from that revision sees the deletions. Source: etcd server/storage/mvcc/hash.go and key_index.go.
 */
function keepsTombstonesAtCompaction(etcdVersion: string): boolean {
  const [, minor, patch] = /^v?3\.(\d+)\.(\d+)/.exec(etcdVersion)?.map(Number) ?? [];
  if (minor === undefined || patch === undefined) return false;
  return minor > 5 || (minor === 5 && patch >= 16) || (minor === 4 && patch >= 34);
}
