import { blaming } from '../../base/damaged-object.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { encodeRevisionKey } from '../../formats/rows/revision.ts';
import { appendDeltas, type AppendedDeltas } from './append-deltas.ts';
import { beginFull } from './begin-full.ts';
import { readFullFacts, type FullFacts } from './build-database.ts';
import { fetchDeltas } from './fetch-deltas.ts';
import {
  bytesOfDeltas,
  finishRows,
  createWriteThrottle,
  syncBehind,
  type RowsJob,
  type WrittenRows,
} from './written-rows.ts';

/**
 * Restores a full snapshot that is followed by few deltas. A copy of the snapshot becomes the database file, and the deltas' changes are
 * appended to its `key` bucket. If the snapshot is newer than the requested revision, its later changes are removed instead. Appending may
 * start while the snapshot is still being copied.
 */
export async function appendToFull(job: RowsJob): Promise<WrittenRows> {
  const { options, settings, phases, path, opened } = job;
  const { plan, store, identities, signal, isDurable, isLayered, unpacked } = options;
  const { full } = plan;
  const { verify, sha256, skipHashCheck } = settings;
  const { onBytes: onCopied, end: onWhole } = phases.begin('full', full.manifest.storedBytes);
  const checks = { verify, sha256, skipHashCheck };
  const destination = { path, isDurable, isLayered, unpacked };
  // `opened` keeps what it is given open until the database is finished.
  const fetched = opened.use(
    await beginFull({ store, full, identities, signal, ...checks, ...destination, onBytes: onCopied, onWhole }),
  );
  const syncing = await syncBehind(job);
  // `pages` and `lower` both refer to the stored full snapshot, which supplies any page that the new file does not have. `pages` is needed
  // at least until the copy ends. `lower` is needed permanently if the new file holds only changed pages (`isLayered`).
  const { lower, pages } = fetched;
  // `plan.cutFull` means that the snapshot has rows after the requested revision, which are removed.
  if (lower !== undefined && !plan.cutFull) options.onLower?.(lower);
  const facts = await blaming(full.key, async () => {
    using file = BoltFile.open(path, { lower: pages });
    return await readFullFacts(file, options);
  });
  const writer = opened.use(
    await blaming(full.key, async () => BoltWriter.open(path, { writeBehind: true, lower: pages })),
  );
  const appended = await phases.run('rows', bytesOfDeltas(options), (onBytes) =>
    appendRows(writer, facts, job, { onBytes, settle: createWriteThrottle(writer, syncing) }),
  );
  // Wait for the copy of the snapshot, and for its verification.
  await fetched.finish();
  return { writer, syncing, fetched, facts, appended };
}

async function appendRows(
  writer: BoltWriter,
  facts: FullFacts,
  job: RowsJob,
  { onBytes, settle }: { onBytes: (bytes: number) => void; settle: () => Promise<void> },
): Promise<AppendedDeltas> {
  const { options, settings, spoolDir } = job;
  const { store, plan, identities, signal } = options;
  const { full, deltas, revision, cutFull, timeline } = plan;
  let appended: AppendedDeltas = {
    lastRevision: revision,
    rows: 0,
    rowBytes: 0,
    referencedLeases: facts.referencedLeases,
  };
  // The snapshot is already the wanted state.
  if (!cutFull && deltas.length === 0 && settings.bumpedRevision === undefined) return appended;
  const dropFrom = cutFull ? encodeRevisionKey(revision + 1) : undefined;
  const edge = await blaming(full.key, async () => writer.rightEdge(ROW_BUCKET, { dropFrom, isDense: true }));
  if (deltas.length > 0) {
    const { fetchersMax } = settings;
    // The SHA-256 of small deltas is always verified.
    const sha256 = settings.sha256 ? 'all' : 'small';
    appended = await appendDeltas({
      deltas: fetchDeltas({
        store,
        deltas,
        spoolDir,
        fetchersMax,
        sha256,
        isTransient: true,
        identities,
        signal,
        onBytes,
      }),
      edge,
      leases: facts.chainLeases,
      settle,
      after: facts.info.revision,
      upTo: revision,
      clusterId: BigInt(`0x${full.manifest.clusterId}`),
      timeline,
      signal,
    });
  }
  // This checks that the planned revision was reached, and writes the placeholder row of a revision bump.
  await blaming(full.key, async () => finishRows(edge, appended, job));
  return appended;
}
