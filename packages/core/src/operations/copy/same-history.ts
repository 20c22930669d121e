// Decides whether two repositories contain the same history, so that one may be copied into the other. Equal cluster IDs do not prove this,
// because all clusters with the same settings have the same ID. Each timeline in a repository has a record that identifies it, and equal
// records do prove it. However, the records can differ for the same history, because a new or emptied store gets a new record. In that
// case, the backups themselves are compared.
import { isDeepStrictEqual } from 'node:util';
import { DOCUMENT_BYTES_MAX } from '../../base/checked-json.ts';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { firstFailure } from '../../base/first-failure.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import type { Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { timelineRecordKey } from '../../repository/keys/object-key.ts';
import { endOf } from '../../repository/planning/lineage.ts';
import { decodeTimelineRecord } from '../../repository/repository-records.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { chainTo } from '../moments/history-plan.ts';
import type { StoredHistoryEntry } from '../moments/key-history.ts';
import type { CopySides } from './copy-plan.ts';

export interface HistoryOptions {
  source: ObjectStore;
  target: ObjectStore;
  cluster: string;
  /** Loads the decryption keys. It is called only if the contents of the backups have to be compared. */
  identities?: () => Promise<Identities | undefined>;
  signal?: AbortSignal | undefined;
}

/** Why two histories do not count as the same. In this file, `ours` is the source and `theirs` is the target. */
type Mismatch =
  | { kind: 'id'; ours: string; theirs: string }
  | { kind: 'row'; revision: number }
  | { kind: 'unknown'; cause?: EtcdOpsError };

/**
 * @throws EtcdOpsError STORE_EXISTS if the two stores hold different histories under the same timeline number, or if their timelines would
 * be out of order together; STORE_..., CANCELLED.
 */
export async function requireSameHistory({ source, target }: CopySides, options: HistoryOptions): Promise<void> {
  requireOrder(source.inventory, target.inventory, { anew: options.source, older: options.target }, options.cluster);
  requireOrder(target.inventory, source.inventory, { anew: options.target, older: options.source }, options.cluster);
  for (const theirs of target.inventory.timelines) {
    const ours = source.inventory.timelines.find(({ timeline }) => timeline === theirs.timeline);
    const key = timelineRecordKey(options.cluster, theirs.timeline);
    // Each timeline normally has a record that identifies it. Skip the comparison if that record is missing in one of the stores, which is
    // normal after an import or an interrupted copy.
    if (ours === undefined || !target.objects.has(key)) continue;
    if (ours.record !== undefined && isDeepStrictEqual(ours.record, theirs.record)) continue;
    const mismatch = await findMismatch(ours, theirs, options);
    if (mismatch !== undefined) throw refusal(mismatch, key, options);
  }
}

/**
 * Refuses a repository that was begun anew below the timelines of the other one, as when a daemon has lost both its store and its state
 * directory. A restore chooses the highest timeline, so the older backups would hide the newer ones.
 */
function requireOrder(
  anew: Inventory,
  older: Inventory,
  stores: Record<'anew' | 'older', ObjectStore>,
  cluster: string,
): void {
  const low = anew.timelines.at(-1);
  if (low === undefined || isShared(low, older)) return;
  const high = older.timelines.findLast((one) => one.timeline > low.timeline && beganMs(one) < beganMs(low));
  if (high === undefined) return;
  const [fresh, old] = [stores.anew.description, stores.older.description];
  throw new EtcdOpsError('STORE_EXISTS', {
    message: {
      en: `The backups of ${cluster} in ${fresh} were begun anew at timeline ${low.timeline}, but ${old} has older backups in timeline ${high.timeline}. In one store, the older backups would hide the newer ones`,
      zh: `${fresh} 中 ${cluster} 的备份从时间线 ${low.timeline} 重新开始，而 ${old} 的时间线 ${high.timeline} 中有更早的备份。若放在同一个存储中，较早的备份会遮住较新的备份`,
    },
    remedy: {
      en: 'Nothing was copied. Copy into an empty bucket or directory instead. Or stop the daemon, move the new backups aside, and copy the older ones back: docs/operations/copies.md#when-the-first-store-is-lost.',
      zh: '未复制任何内容。请改为复制到空的 bucket 或目录；或者停止守护进程，把新的备份移开，再把较早的备份复制回来：docs/zh/operations/copies.md#when-the-first-store-is-lost。',
    },
    facts: { key: timelineRecordKey(cluster, high.timeline) },
  });
}

/** Returns whether a timeline was copied to or from the other repository before. */
function isShared(ours: TimelineInventory, { timelines }: Inventory): boolean {
  const theirs = timelines.find(({ timeline }) => timeline === ours.timeline);
  if (theirs === undefined) return false;
  return sharesBackup(ours, theirs) || (ours.record !== undefined && isDeepStrictEqual(ours.record, theirs.record));
}

/** Returns when a timeline began. Its first full snapshot may be stored before its record. Without either, the result is NaN. */
function beganMs({ record, fulls }: TimelineInventory): number {
  const times = [...fulls.map(({ createdAtMs }) => createdAtMs), ...(record ? [Date.parse(record.startedAt)] : [])];
  return times.length === 0 ? NaN : Math.min(...times);
}

/**
 * Handles a timeline record that appeared in the target during the copy. Returns whether it describes the same history as the source. A
 * daemon writes this record when it is reconfigured to use the target store. `sides` must be the listings from before the copy, because the
 * copied backups would always match the source.
 */
export async function isLateRecordOfSameHistory(
  key: string,
  sides: CopySides,
  options: HistoryOptions,
): Promise<boolean> {
  const [ours, theirs] = [sides.source, sides.target].map(({ inventory }) =>
    inventory.timelines.find(({ timeline }) => timelineRecordKey(options.cluster, timeline) === key),
  );
  // Without a full snapshot in the target, there is nothing to compare.
  if (ours === undefined || theirs === undefined || theirs.fulls.length === 0) return false;
  const { target, signal } = options;
  const record = decodeTimelineRecord(
    await target.get(key, { bytesMax: DOCUMENT_BYTES_MAX, ...(signal && { signal }) }),
  );
  return (await findMismatch(ours, { ...theirs, record }, options)) === undefined;
}

async function findMismatch(
  ours: TimelineInventory,
  theirs: TimelineInventory,
  options: HistoryOptions,
): Promise<Mismatch | undefined> {
  const [ourId, theirId] = [ours, theirs].map(({ record }) => record?.clusterId);
  if (ourId && theirId && ourId !== theirId) return { kind: 'id', ours: ourId, theirs: theirId };
  if (sharesBackup(ours, theirs) || isOneCapture(ours, theirs)) return undefined;
  try {
    return await compareRows(ours, theirs, options);
  } catch (thrown) {
    const error = firstFailure(thrown);
    // A permanent error, such as a missing key, leaves the question open. A temporary one must not lead to a refusal.
    if (!isEtcdOpsError(error) || error.retriable || error.code === 'CANCELLED') throw error;
    return { kind: 'unknown', cause: error };
  }
}

/** Returns whether both stores have a backup of the same name, and so a copy of it: a name has the revision and the time in ms. */
function sharesBackup(ours: TimelineInventory, theirs: TimelineInventory): boolean {
  const keys = new Set([...ours.fulls, ...ours.deltas].map(({ key }) => key));
  return [...theirs.fulls, ...theirs.deltas].some(({ key }) => keys.has(key));
}

/**
 * Returns whether both stores have full snapshots that were taken during the same continuous capture of changes, which `capturedBy`
 * identifies. Such snapshots belong to the same history, because a capture starts a new timeline whenever the history diverges. The
 * exception is when the later snapshot has the lower revision. That means that the cluster was removed from a fleet, and its name was
 * reused for another cluster.
 */
function isOneCapture(ours: TimelineInventory, theirs: TimelineInventory): boolean {
  const captures = new Set(ours.fulls.flatMap(({ manifest }) => manifest.capturedBy ?? []));
  const fulls = [...ours.fulls, ...theirs.fulls]
    .filter(({ manifest }) => captures.has(manifest.capturedBy ?? ''))
    .toSorted((left, right) => reachedMsOf(left) - reachedMsOf(right));
  const ascends = fulls.every(({ revision }, index) => revision >= (fulls[index - 1]?.revision ?? 0));
  return ascends && fulls.some((full) => theirs.fulls.includes(full));
}

/**
 * Compares the rows in two timelines, up to the last revision of the shorter one. This also works after a compaction, which keeps the
 * newest version of every existing key.
 */
async function compareRows(
  ours: TimelineInventory,
  theirs: TimelineInventory,
  { source, target, identities, signal }: HistoryOptions,
): Promise<Mismatch | undefined> {
  const { keyHistory } = await import('../moments/key-history.ts');
  const to = Math.min(endOf(ours), endOf(theirs));
  const reading = { range: {}, to, identities: await identities?.(), signal };
  await using theirRows = keyHistory(target, chainTo(theirs, to), reading);
  let theirRow = (await theirRows.next()).value;
  let hasCommonRow = false;
  // Walk both histories in step. A row that only one of them has is skipped, because the other may have compacted it.
  for await (const row of keyHistory(source, chainTo(ours, to), reading)) {
    while (theirRow !== undefined && compareOrder(theirRow, row) < 0) theirRow = (await theirRows.next()).value;
    if (theirRow === undefined || compareOrder(theirRow, row) > 0) continue;
    if (!isSameChange(row, theirRow)) return { kind: 'row', revision: row.revision };
    hasCommonRow = true;
  }
  // Revision 1 is the empty state with which every history begins.
  return hasCommonRow || to === 1 ? undefined : { kind: 'unknown' };
}

function compareOrder(left: StoredHistoryEntry, right: StoredHistoryEntry): number {
  return left.revision - right.revision || left.sub - right.sub;
}

function isSameChange({ key, put }: StoredHistoryEntry, other: StoredHistoryEntry): boolean {
  if (!key.equals(other.key)) return false;
  // A change without `put` is a deletion.
  if (put === undefined || other.put === undefined) return put === other.put;
  return put.lease === other.put.lease && Buffer.compare(put.value, other.put.value) === 0;
}

function refusal(mismatch: Mismatch, key: string, { target, cluster }: HistoryOptions): EtcdOpsError {
  const location = target.description;
  if (mismatch.kind === 'unknown') {
    return new EtcdOpsError('STORE_EXISTS', {
      message: {
        en: `The backups of ${cluster} in ${location} were not copied from the source store, but were started independently. It could not be verified that both stores have backups of the same cluster`,
        zh: `${location} 中 ${cluster} 的备份是独立于源开始的，且无法确认两者来自同一个集群`,
      },
      remedy: {
        en: 'Nothing was copied. If the backups are encrypted, run `etcd-ops copy` once with --identity-file and the encryption keys of both stores. Otherwise, copy into an empty bucket or directory.',
        zh: '未复制任何内容。若备份已加密，请运行一次 copy，并用 --identity-file 给出两个存储的密钥；否则请复制到空的 bucket 或目录。',
      },
      facts: { key },
      cause: mismatch.cause,
    });
  }
  const evidence =
    mismatch.kind === 'id'
      ? {
          en: `The cluster in the target has the ID ${mismatch.theirs}, but the cluster in the source has the ID ${mismatch.ours}`,
          zh: `该集群的 ID 为 ${mismatch.theirs}，而源中集群的 ID 为 ${mismatch.ours}`,
        }
      : {
          en: `The change at revision ${mismatch.revision} differs between the target and the source`,
          zh: `其 revision ${mismatch.revision} 的变更与源中的不同`,
        };
  return new EtcdOpsError('STORE_EXISTS', {
    message: {
      en: `${location} contains backups of another cluster under the name ${cluster}. ${evidence.en}`,
      zh: `${location} 中名为 ${cluster} 的备份属于另一个集群：${evidence.zh}`,
    },
    remedy: {
      en: 'Nothing was copied. Use a separate bucket or directory as the copy destination of each cluster.',
      zh: '未复制任何内容。请为每个集群使用单独的复制目标：另一个 bucket 或目录。',
    },
    facts: { key },
  });
}
