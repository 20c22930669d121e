import { monotonicMs } from '../../base/clock.ts';
import { describeError } from '../../base/errors.ts';
import { firstFailure } from '../../base/first-failure.ts';
import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { LeaseRecord } from '../../formats/mvcc/lease-record.ts';
import { readLeases } from '../../formats/mvcc/leases.ts';
import type { RowBlock } from '../../formats/rows/row-block.ts';
import { digestOfRevision, readStoreRevisions } from '../../formats/mvcc/store-info.ts';
import { chooseDeltas } from '../../repository/planning/choose-deltas.ts';
import type { DeltaEntry, FullEntry } from '../../repository/inventory.ts';
import type { ProofDifference, ProofRecord } from '../../repository/proofs/proof-record.ts';
import { asDamageOf, DamagedObjectError } from '../../base/damaged-object.ts';
import { raisedTo } from '../moments/trace-origin.ts';
import { fetchDeltas } from '../restore/fetch-deltas.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { checkDeltaObject } from './check-delta-object.ts';
import { RowComparison, type RowDifference } from '../../formats/mvcc/compare-rows.ts';
import { digestOfRevisionIn } from '../../formats/delta/delta-digest.ts';
import { edgeSpans, type EdgeTimeline, type RevisionSpan } from './edge-span.ts';
import { isUnreadableHere } from './unreadable.ts';
import { findDivergence } from '../../repository/planning/diverged-deltas.ts';
import { findOverlaps } from '../../repository/planning/overlaps.ts';

export interface ProveEdgeOptions {
  store: ObjectStore;
  timeline: EdgeTimeline;
  /** Keys to decrypt objects; without them, encrypted objects are not read. */
  identities?: Identities | undefined;
  full: FullEntry;
  /** The verified database file of the full snapshot. Nothing else may read it during the comparison. */
  file: BoltFile;
  /** The last revision for which the edge proofs of earlier snapshots have a result, or 0. The comparison begins after it. */
  settledTo: number;
  /** Directory for deltas that are too large for memory; must exist. */
  spoolDir: string;
  worker?: string | undefined;
  now?: () => number;
  signal?: AbortSignal | undefined;
  /** Called with the number of stored delta bytes that were read. */
  onBytes?: (bytes: number) => void;
}

/** Turns off the CRC checks of deltas. They would only cost time, because the deltas are compared with the full snapshot byte for byte. */
const WITHOUT_CRC = { crc: false } as const;
/** The maximum number of deltas that a failed proof lists. */
const DELTA_KEYS_MAX = 1_000;

/**
 * Proves the edge between a full snapshot and the deltas before it: both must have the same rows, byte for byte. At or below the snapshot's
 * compact revision, rows may be missing from the snapshot, but the remaining ones must be in the deltas. Each delta is read once.
 *
 * The proof's verdict is `ok`, `failed` if the rows differ, or `open` if there is nothing to compare or a delta cannot be read.
 *
 * @throws EtcdOpsError STORE_FAILED, CANCELLED, and errors for damage to the snapshot itself.
 */
export async function proveEdge(options: ProveEdgeOptions): Promise<ProofRecord> {
  const { timeline, full, settledTo, now = Date.now } = options;
  const beganMs = monotonicMs();
  const restoreRevision = lastRestoreRevision(options);
  const unsettled = edgeSpans(timeline, full, settledTo).filter(({ to }) => to > restoreRevision);
  const spans = await afterDivergedDeltas(unsettled, options);
  const tally: EdgeTally = { deltas: 0, rows: 0, rowBytes: 0, leases: new Map() };
  // The comparison fills in `tally`.
  const outcome = spans.length === 0 ? NOTHING_TO_COMPARE : await compareSpans(spans, tally, options);
  const leasesDiffering = countDifferingLeases(options.file, tally.leases, full.revision);
  return {
    version: 1,
    kind: 'proof',
    proof: 'edge',
    cluster: full.manifest.cluster,
    timeline: full.timeline,
    full: full.key,
    from: spans[0]?.from ?? full.revision + 1,
    to: spans.at(-1)?.to ?? full.revision,
    ...outcome,
    provedAt: new Date(now()).toISOString(),
    durationMs: Math.round(monotonicMs() - beganMs),
    deltas: tally.deltas,
    rows: tally.rows,
    rowBytes: tally.rowBytes,
    ...(leasesDiffering === 0 ? {} : { leasesDiffering }),
    ...(options.worker === undefined ? {} : { worker: options.worker }),
  };
}

/**
 * Returns the revision at which the cluster started after its last restore, or 0. Deltas before that revision are not compared with the
 * snapshot, because they may come from an etcd that had lost its data and restarted empty. Such deltas can be in the same timeline as the
 * snapshot, because a restore that bumps the revision does not start a new timeline.
 */
function lastRestoreRevision({ full, file }: ProveEdgeOptions): number {
  // `raisedTo` finds a revision bump in the database itself.
  return Math.max(raisedTo(file) ?? 0, ...(full.manifest.origins ?? []).map(({ startsAt }) => startsAt));
}

/** Leaves out the revisions for which deltas contradict each other. A sound snapshot would fail against those of the other history. */
async function afterDivergedDeltas(spans: RevisionSpan[], options: ProveEdgeOptions): Promise<RevisionSpan[]> {
  const overlaps = spans.flatMap((span) => findOverlaps(options.timeline.deltas, span));
  if ((await findDivergence(options.store, overlaps, options)) === undefined) return spans;
  const sharedTo = overlaps.reduce((most, [one, other]) => Math.max(most, Math.min(one.last, other.last)), 0);
  return spans.map(({ from, to }) => ({ from: Math.max(from, sharedTo + 1), to })).filter(({ from, to }) => from <= to);
}

type EdgeOutcome = Pick<ProofRecord, 'verdict' | 'problem' | 'difference' | 'deltaKeys' | 'isUnreadable'>;

interface EdgeTally {
  deltas: number;
  rows: number;
  rowBytes: number;
  /** The newest record for each lease. */
  leases: Map<bigint, LeaseRecord>;
}

const NOTHING_TO_COMPARE: EdgeOutcome = {
  verdict: 'open',
  problem: 'No delta before the full holds anything that is not settled already',
};

/** Compares the ranges in order, up to the first difference. A delta that cannot be read makes the proof open, not failed. */
async function compareSpans(
  spans: readonly RevisionSpan[],
  tally: EdgeTally,
  options: ProveEdgeOptions,
): Promise<EdgeOutcome> {
  try {
    for (const span of spans) {
      const found = await compareSpan(span, tally, options);
      if (found !== undefined) return found;
    }
    return { verdict: 'ok' };
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (isUnreadableHere(error)) {
      return { verdict: 'open', problem: `Not provable here: ${describeError(error)}`, isUnreadable: true };
    }
    const isDeltaDamaged = error instanceof DamagedObjectError && error.objectKey !== options.full.key;
    if (!isDeltaDamaged) throw error;
    return { verdict: 'open', problem: `A delta is damaged: ${describeError(error)}` };
  }
}

/** Compares the full snapshot with the deltas for one range of revisions. Returns a result only if they differ. */
async function compareSpan(
  span: RevisionSpan,
  tally: EdgeTally,
  options: ProveEdgeOptions,
): Promise<EdgeOutcome | undefined> {
  const { store, timeline, full, file, spoolDir, identities, signal } = options;
  // `edgeSpans` returns only ranges that the deltas cover.
  const deltas = chooseDeltas(timeline.deltas, span.from - 1, span.to)!;
  const { compactRevision } = readStoreRevisions(file);
  const comparison = new RowComparison(file, { after: span.from - 1, upTo: span.to, compactRevision });
  let comparedTo = span.from - 1;
  let differingDelta: DeltaEntry | undefined;
  const bytesBefore = tally.rowBytes;
  const fetched = fetchDeltas({
    store,
    deltas,
    spoolDir,
    identities,
    // Skip the SHA-256 of the deltas, because comparing every change with the full snapshot is a stronger check. A delta's checksums are
    // verified only if the comparison finds a difference.
    sha256: 'none',
    signal,
    onBytes: (bytes) => options.onBytes?.(bytesBefore + bytes),
  });
  for await (const { entry, reader } of fetched) {
    requireSameTimeline(entry, reader.facts, full);
    tally.deltas++;
    keepNewestLeases(tally.leases, await reader.leases());
    const range = { ...WITHOUT_CRC, fromRevision: comparedTo + 1, toRevision: span.to, signal };
    for await (const block of withObjectKeyInErrors(entry.key, reader.rowBlocks(range))) {
      if (!comparison.compare(block, block.firstRowAbove(comparedTo), block.firstRowAbove(span.to))) break;
    }
    comparedTo = Math.min(entry.last, span.to);
    if (comparison.difference === undefined) continue;
    differingDelta = entry;
    break;
  }
  // Verify the delta's checksums before reporting a difference. A wrong checksum means that the delta is damaged, so the difference does
  // not show that the histories have diverged.
  const check = { store, spoolDir, identities, claims: [], signal };
  if (differingDelta !== undefined) await checkDeltaObject({ ...check, entry: differingDelta });
  comparison.finish();
  tally.rows += comparison.rows;
  tally.rowBytes += comparison.rowBytes;
  if (comparison.difference === undefined) return undefined;
  return await describeDifference(comparison.difference, deltas, options);
}

/** Adds the delta's name to an error from reading its blocks, to tell it from an error of the snapshot that is read alongside. */
async function* withObjectKeyInErrors(key: string, blocks: AsyncIterable<RowBlock>): AsyncGenerator<RowBlock> {
  try {
    yield* blocks;
  } catch (error) {
    throw asDamageOf(key, error);
  }
}

function requireSameTimeline(
  entry: DeltaEntry,
  facts: { clusterId: bigint; timeline: number },
  { timeline, manifest }: FullEntry,
): void {
  if (facts.timeline === timeline && facts.clusterId === BigInt(`0x${manifest.clusterId}`)) return;
  throw new DamagedObjectError('DELTA_DAMAGED', entry.key, { rule: 'it belongs to another cluster or timeline' });
}

/** Builds the failed outcome. It lists the delta with the differing revision and all later ones, and the digests on both sides. */
async function describeDifference(
  { revision, rule }: RowDifference,
  deltas: readonly DeltaEntry[],
  options: ProveEdgeOptions,
): Promise<EdgeOutcome> {
  const index = deltas.findIndex(({ last }) => last >= revision);
  const fromDifference = deltas.slice(Math.max(0, index)).slice(0, DELTA_KEYS_MAX);
  const [delta] = fromDifference;
  const difference: ProofDifference = {
    revision,
    rule,
    ...(delta === undefined ? {} : { delta: delta.key }),
    fullDigest: digestOfRevision(options.file, revision)?.digest ?? null,
    deltaDigest: delta === undefined ? null : await digestInDelta(delta, revision, options),
  };
  return {
    verdict: 'failed',
    difference,
    deltaKeys: fromDifference.map(({ key }) => key),
    problem: `At revision ${revision}, ${rule}`,
  };
}

/** Returns the digest of one revision's rows in a delta, or null if it has none. The loop runs once. */
async function digestInDelta(
  entry: DeltaEntry,
  revision: number,
  { store, spoolDir, identities, signal }: ProveEdgeOptions,
): Promise<string | null> {
  for await (const { reader } of fetchDeltas({
    store,
    deltas: [entry],
    spoolDir,
    fetchersMax: 1,
    identities,
    signal,
  })) {
    const digest = await digestOfRevisionIn(reader, revision, signal);
    return digest.rowCount === 0 ? null : digest.hex();
  }
  return null;
}

function keepNewestLeases(newest: Map<bigint, LeaseRecord>, records: readonly LeaseRecord[]): void {
  for (const record of records) {
    const known = newest.get(record.id);
    if (known === undefined || known.askedAtRevision <= record.askedAtRevision) newest.set(record.id, record);
  }
}

/**
 * Counts the leases whose TTL in the full snapshot differs from the TTL that the deltas recorded. A difference does not fail the proof,
 * because a lease ID may be reused with another TTL.
 */
function countDifferingLeases(file: BoltFile, newest: ReadonlyMap<bigint, LeaseRecord>, revision: number): number {
  let differing = 0;
  for (const [id, { ttlSeconds }] of readLeases(file)) {
    const record = newest.get(id);
    if (record === undefined || record.grantedTtlSeconds === 0 || record.askedAtRevision > revision) continue;
    if (record.grantedTtlSeconds !== ttlSeconds) differing++;
  }
  return differing;
}
