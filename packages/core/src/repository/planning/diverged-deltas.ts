import { blaming, DamagedObjectError } from '../../base/damaged-object.ts';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { prefetch } from '../../base/prefetch.ts';
import type { Surface } from '../../base/remedy/remedy.ts';
import { digestOfRevisionIn, firstDifference } from '../../formats/delta/delta-digest.ts';
import type { DeltaReader } from '../../formats/delta/delta-reader.ts';
import { digestFits } from '../../formats/encryption/sealed-digest.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { openStoredDelta, type OpenDeltaOptions } from '../delta-source.ts';
import type { DeltaEntry, Inventory } from '../inventory.ts';
import { findOverlaps, type Overlap } from './overlaps.ts';
import type { RestorePlan } from './plan-restore.ts';

/** Two backups that should belong to the same history, but contain different changes. They first differ at `revision`. */
export interface Divergence {
  keys: [string, string];
  revision: number;
}

type PlannedChain = Pick<RestorePlan, 'full' | 'deltas' | 'timeline' | 'revision'>;
type ReadOptions = Pick<OpenDeltaOptions, 'identities' | 'signal'>;

/** A delta up to this size is fetched with one request. */
const WHOLE_BYTES_MAX = 1024 * 1024;

/**
 * Refuses a restore plan if two daemons have uploaded different changes for the same revisions. The repository does not show which daemon's
 * changes belong to the real cluster. If no objects overlap, nothing is downloaded.
 * @throws EtcdOpsError PROOF_FAILED, which names the newest unaffected revision; STORE_..., CANCELLED.
 */
export async function requireOneHistory(
  store: ObjectStore,
  inventory: Pick<Inventory, 'timelines'>,
  plan: PlannedChain,
  readOptions: ReadOptions,
): Promise<void> {
  const { full, deltas, timeline, revision: to } = plan;
  if (deltas.length === 0) return;
  const candidates = inventory.timelines.find((one) => one.timeline === timeline)?.deltas ?? deltas;
  // Also compare the deltas at the snapshot's own revision. If they differ there, the deltas after the snapshot could belong to either
  // history.
  const overlaps = findOverlaps(candidates, { from: full.revision, to });
  const found =
    (await compareWithFull(store, plan, readOptions)) ?? (await findDivergence(store, overlaps, readOptions));
  if (found === undefined || found.revision > to) return;
  const { keys, revision } = found;
  const newest = Math.max(full.revision, revision - 1);
  const flags = (say: Surface): string => `${say.option('revision', newest)} ${say.option('timeline', timeline)}`;
  throw new EtcdOpsError('PROOF_FAILED', {
    message: {
      en: `Timeline ${timeline} contains two diverged histories, for example because a host was cloned: ${keys.join(' and ')} differ at revision ${revision}`,
      zh: `时间线 ${timeline} 中出现了历史分叉（例如主机被克隆后）：${keys.join(' 与 ')} 在 revision ${revision} 处不一致`,
    },
    remedy: (say) => ({
      en: `Revision ${newest} can still be restored, with ${flags(say)}. Each full snapshot can also be restored, with ${say.option('snapshot')}. If the cluster is still running, stop the second daemon that writes to this repository and take a full snapshot.`,
      zh: `仍可用 ${flags(say)} 恢复到 revision ${newest}，也可用 --snapshot 恢复任一全量备份。若集群仍在运行，请停止向该仓库写入的第二个守护进程并做一次全量备份。`,
    }),
    facts: { key: keys[1], revision, newest, timeline },
  });
}

/** Compares pairs of overlapping deltas, and returns the lowest revision at which two of them differ. */
export async function findDivergence(
  store: ObjectStore,
  overlaps: readonly Overlap[],
  readOptions: ReadOptions,
): Promise<Divergence | undefined> {
  let lowest: Divergence | undefined;
  const compare = async ([one, other]: Overlap, signal: AbortSignal): Promise<Divergence | undefined> => {
    const span = { from: Math.max(one.first, other.first), to: Math.min(one.last, other.last) };
    // This pair cannot lower the result.
    if (span.from >= (lowest?.revision ?? Infinity)) return undefined;
    const revision = await readIfPossible(store, one, { ...readOptions, signal }, (ours) =>
      readIfPossible(store, other, { ...readOptions, signal }, (theirs) => firstDifference(ours, theirs, span, signal)),
    );
    return revision === undefined ? undefined : { keys: [one.key, other.key], revision };
  };
  const bytesOf = (pair: Overlap): number => pair.reduce((sum, { bytes }) => sum + Math.min(bytes, WHOLE_BYTES_MAX), 0);
  for await (const found of prefetch(overlaps, compare, { bytesOf, signal: readOptions.signal })) {
    if (found !== undefined && found.revision < (lowest?.revision ?? Infinity)) lowest = found;
  }
  return lowest;
}

/** If the plan's first delta overlaps the snapshot's last revision, checks that both have the same rows for that revision. */
async function compareWithFull(
  store: ObjectStore,
  { full: { key, revision, manifest }, deltas: [delta] }: PlannedChain,
  readOptions: ReadOptions,
): Promise<Divergence | undefined> {
  const { lastRevisionDigest: recorded, compactRevision } = manifest;
  // If the snapshot was compacted at that revision, some of its rows may be gone, so its digest cannot be compared.
  if (delta === undefined || delta.first > revision || recorded === null || compactRevision >= revision) {
    return undefined;
  }
  const digest = await readIfPossible(store, delta, readOptions, (reader) =>
    digestOfRevisionIn(reader, revision, readOptions.signal),
  );
  return digest === undefined || digestFits(recorded, digest.hex()) ? undefined : { keys: [key, delta.key], revision };
}

/**
 * Reads a delta for the comparison, but skips a delta that is damaged, missing or encrypted with another key. Such a delta is no evidence
 * of a diverged history. A restore that needs it reports the error later.
 */
async function readIfPossible<Result>(
  store: ObjectStore,
  delta: DeltaEntry,
  { identities, signal }: ReadOptions,
  read: (reader: DeltaReader) => Promise<Result>,
): Promise<Result | undefined> {
  try {
    return await blaming(delta.key, async () => {
      const reader = await openStoredDelta(store, delta, {
        identities,
        signal,
        isWhole: delta.bytes <= WHOLE_BYTES_MAX,
      });
      const { firstRevision, lastRevision } = reader.facts;
      // A delta whose content does not match its name is damaged.
      return firstRevision === delta.first && lastRevision === delta.last ? await read(reader) : undefined;
    });
  } catch (error) {
    if (error instanceof DamagedObjectError || isEtcdOpsError(error, 'IDENTITY_MISSING')) return undefined;
    throw error;
  }
}
