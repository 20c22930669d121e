import { isOfCluster } from '../../repository/full-of-cluster.ts';
import type { DeltaEntry, FullEntry } from '../../repository/inventory.ts';
import { parseObjectKey, timelinePrefix } from '../../repository/keys/object-key.ts';
import { settledTo } from '../../repository/proofs/proof-doubts.ts';
import type { ProofRecord } from '../../repository/proofs/proof-record.ts';
import { listProofs, readManifest, readProof, writeProof } from '../../repository/proofs/read-proofs.ts';
import type { EdgeTimeline } from './edge-span.ts';
import { proveEdge, type ProveEdgeOptions } from './prove-edge.ts';

export interface ProveStoredEdgeOptions extends Omit<ProveEdgeOptions, 'timeline' | 'settledTo' | 'onBytes'> {
  /** The full snapshot that was just stored, including its manifest. */
  full: FullEntry;
}

/** The maximum number of results of earlier edge proofs to read. More than the newest result is read only if a check has failed. */
const EDGES_READ_MAX = 200;

/**
 * Runs the edge proof of a newly uploaded full snapshot against the deltas before it, and stores the result. Nothing is stored if there was
 * nothing to compare, as for the first snapshot, or for a cluster whose changes are not captured.
 */
export async function proveStoredEdge(options: ProveStoredEdgeOptions): Promise<ProofRecord> {
  const { store, full, signal } = options;
  const { fullKeys, deltas } = await listTimeline(options);
  const settledRevision = await settledBefore(options);
  // An earlier full snapshot is needed only to find where the comparison begins, if no earlier proof has settled that.
  const fulls = settledRevision > 0 ? [] : await newestOfCluster(fullKeys, options);
  const record = await proveEdge({ ...options, timeline: { fulls, deltas }, settledTo: settledRevision });
  // An empty range means that nothing was compared.
  if (record.to >= record.from) {
    const { revision, createdAtMs } = full;
    await writeProof(store, record, { revision, createdAtMs }, { signal });
  }
  return record;
}

/**
 * Lists the backups in the new snapshot's timeline. No manifest is read, because the object names already show which revisions they cover.
 * `fullKeys` has the keys of the earlier full snapshots in ascending order.
 */
async function listTimeline({ store, full, signal }: ProveStoredEdgeOptions): Promise<{
  fullKeys: string[];
  deltas: DeltaEntry[];
}> {
  const fullKeys: string[] = [];
  const deltas: DeltaEntry[] = [];
  const { cluster } = full.manifest;
  const listOptions = signal === undefined ? {} : { signal };
  for await (const { key, bytes, modifiedAtMs } of store.list(timelinePrefix(cluster, full.timeline), listOptions)) {
    const parsed = parseObjectKey(key);
    if (parsed?.kind === 'delta') deltas.push({ ...parsed, key, bytes, modifiedAtMs });
    else if (parsed?.kind === 'manifest' && parsed.revision < full.revision) fullKeys.push(parsed.fullKey);
  }
  return { fullKeys: fullKeys.toSorted(), deltas };
}

/**
 * Finds the newest full snapshot that was taken from the cluster, as opposed to built from other backups. Only the manifest shows which
 * kind a snapshot is, and usually only the newest manifest has to be read.
 */
async function newestOfCluster(
  fullKeys: readonly string[],
  { store, signal }: ProveStoredEdgeOptions,
): Promise<EdgeTimeline['fulls']> {
  for (const key of fullKeys.toReversed()) {
    const found = await readManifest(store, key, { signal });
    if (found !== undefined && isOfCluster(found)) return [{ revision: found.manifest.revision, ...found }];
  }
  return [];
}

/** Returns the last revision for which earlier edge proofs have a result, or 0. Open proofs do not count. */
async function settledBefore({ store, full, signal }: ProveStoredEdgeOptions): Promise<number> {
  const { timeline, revision, manifest } = full;
  const entries = (await listProofs(store, manifest.cluster, { signal })).filter((entry) => {
    return entry.proof === 'edge' && entry.timeline === timeline && entry.revision <= revision;
  });
  const conclusive = entries.filter(({ verdict }) => verdict !== 'open');
  const hasFailed = conclusive.some(({ verdict }) => verdict === 'failed');
  // The newest result is enough, unless a proof has failed. `settledTo` then has to weigh the results against each other.
  const wanted = hasFailed ? conclusive.slice(-EDGES_READ_MAX) : conclusive.slice(-1);
  const records = await Promise.all(wanted.map(async ({ key }) => await readProof(store, key, [], { signal })));
  return settledTo(
    records.filter((record) => record !== undefined),
    timeline,
  );
}
