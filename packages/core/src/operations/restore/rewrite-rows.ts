import { blaming } from '../../base/damaged-object.ts';
import { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { copyOtherBuckets } from '../../formats/mvcc/copy-buckets.ts';
import { PhaseProgress } from '../../file-io/phase-progress.ts';
import { readFullFacts } from './build-database.ts';
import { copyKeptRows } from './history/copy-kept-rows.ts';
import { openChain } from './history/open-chain.ts';
import { scanChain } from './history/scan-chain.ts';
import { usersOfPrefixes } from './prefix-users.ts';
import {
  bytesOfDeltas,
  finishRows,
  createWriteThrottle,
  syncBehind,
  type RowsJob,
  type WrittenRows,
} from './written-rows.ts';

/**
 * Restores a full snapshot with many deltas into a compacted database. The first pass chooses a compact revision, and finds the rows that
 * survive the compaction. The second pass writes only those rows and all later ones into a new file. The result equals what etcd would have
 * after the same compaction and a defragmentation.
 */
export async function rewriteRows(job: RowsJob): Promise<WrittenRows> {
  const { options, settings, history, phases, path, spoolDir, opened } = job;
  const { full } = options.plan;
  const { signal } = options;
  const fetching = phases.begin('full', full.manifest.storedBytes);
  const reading = phases.begin('rows', bytesOfDeltas(options));
  const progress = { onFullBytes: fetching.onBytes, onDeltaBytes: reading.onBytes };
  await using chain = await openChain({ ...options, settings, sizes: history.sizes, spoolDir, ...progress });
  fetching.end();
  const facts = await blaming(full.key, () => readFullFacts(chain.full, options));
  chain.deltas.leases = facts.chainLeases;
  const compaction = await scanChain(chain, history.limits, options);

  const writer = opened.use(BoltWriter.create(path, { pageSize: chain.full.pageSize, writeBehind: true }));
  const syncing = await syncBehind(job);
  const settle = createWriteThrottle(writer, syncing);
  const edge = writer.rightEdge(ROW_BUCKET, { isDense: true });
  const appended = await copyKeptRows(chain, compaction, { edge, settle }, options);
  for (const [id, revision] of facts.referencedLeases) appended.referencedLeases.set(id, revision);
  finishRows(edge, appended, job);
  const lockedUsers = await blaming(full.key, async () => {
    const users = options.onlyPrefix && usersOfPrefixes(chain.full, options.onlyPrefix);
    const compactRevision = compaction.revision > 0 ? compaction.revision : undefined;
    await copyOtherBuckets(chain.full, writer, compactRevision, new PhaseProgress({ signal, settle }), users?.buckets);
    await chain.checkUnread();
    return users?.locked;
  });
  reading.end();
  const method = chain.fetched.method === 'streamed' ? 'streamed' : 'copied';
  return { writer, syncing, fetched: { method }, facts, appended, compaction, lockedUsers };
}
