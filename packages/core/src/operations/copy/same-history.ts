// Decides whether two repositories hold one history, so that a copy may join them. A cluster id proves nothing, because
// all clusters with the same settings have the same one. Equal timeline records prove it, but a store that was emptied
// or is new gets a record of its own. Then the backups themselves have to show it.
import { isDeepStrictEqual } from 'node:util';
import { DOCUMENT_BYTES_MAX } from '../../base/checked-json.ts';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { firstFailure } from '../../base/first-failure.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import type { TimelineInventory } from '../../repository/inventory.ts';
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
  /** Loads the keys. It is called only if rows have to be compared. */
  identities?: () => Promise<Identities | undefined>;
  signal?: AbortSignal | undefined;
}

type Mismatch =
  | { kind: 'id'; ours: string; theirs: string }
  | { kind: 'row'; revision: number }
  | { kind: 'unknown'; cause?: EtcdOpsError };

/** @throws EtcdOpsError STORE_EXISTS unless the timelines that both sides have are the same; STORE_..., CANCELLED. */
export async function requireSameHistory({ source, target }: CopySides, options: HistoryOptions): Promise<void> {
  for (const theirs of target.inventory.timelines) {
    const ours = source.inventory.timelines.find(({ timeline }) => timeline === theirs.timeline);
    const key = timelineRecordKey(options.cluster, theirs.timeline);
    // Imported timelines have no record, and neither has one whose copy was interrupted.
    if (ours === undefined || !target.objects.has(key)) continue;
    if (ours.record !== undefined && isDeepStrictEqual(ours.record, theirs.record)) continue;
    const mismatch = await findMismatch(ours, theirs, options);
    if (mismatch !== undefined) throw refusal(mismatch, key, options);
  }
}

/**
 * Returns whether a timeline record that has appeared in the target during a copy is of the same history. A daemon writes
 * one just after a move. The `sides` are those from before the copy, because the copied backups would prove anything.
 */
export async function isLateRecordOfSameHistory(
  key: string,
  sides: CopySides,
  options: HistoryOptions,
): Promise<boolean> {
  const [ours, theirs] = [sides.source, sides.target].map(({ inventory }) =>
    inventory.timelines.find(({ timeline }) => timelineRecordKey(options.cluster, timeline) === key),
  );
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
    if (!isEtcdOpsError(error) || error.retriable || error.code === 'CANCELLED') throw error;
    return { kind: 'unknown', cause: error };
  }
}

/** The name of a backup has its revision and its millisecond, so only a copy has the same one. */
function sharesBackup(ours: TimelineInventory, theirs: TimelineInventory): boolean {
  const keys = new Set([...ours.fulls, ...ours.deltas].map(({ key }) => key));
  return [...theirs.fulls, ...theirs.deltas].some(({ key }) => keys.has(key));
}

/**
 * A capture begins a new timeline at each fork, whatever its store holds. Revisions that go back show that a fleet has
 * removed the cluster, and given its name to another.
 */
function isOneCapture(ours: TimelineInventory, theirs: TimelineInventory): boolean {
  const captures = new Set(ours.fulls.flatMap(({ manifest }) => manifest.capturedBy ?? []));
  const fulls = [...ours.fulls, ...theirs.fulls]
    .filter(({ manifest }) => captures.has(manifest.capturedBy ?? ''))
    .toSorted((left, right) => reachedMsOf(left) - reachedMsOf(right));
  const ascends = fulls.every(({ revision }, index) => revision >= (fulls[index - 1]?.revision ?? 0));
  return ascends && fulls.some((full) => theirs.fulls.includes(full));
}

/** Compares the rows up to the end of the shorter side. A compaction keeps those of all keys that did not change since. */
async function compareRows(
  ours: TimelineInventory,
  theirs: TimelineInventory,
  { source, target, identities, signal }: HistoryOptions,
): Promise<Mismatch | undefined> {
  const { keyHistory } = await import('../moments/key-history.ts');
  const to = Math.min(endOf(ours), endOf(theirs));
  const reading = { range: {}, to, identities: await identities?.(), signal };
  await using others = keyHistory(target, chainTo(theirs, to), reading);
  let other = (await others.next()).value;
  let isShared = false;
  for await (const row of keyHistory(source, chainTo(ours, to), reading)) {
    while (other !== undefined && compareOrder(other, row) < 0) other = (await others.next()).value;
    if (other === undefined || compareOrder(other, row) > 0) continue;
    if (!isSameChange(row, other)) return { kind: 'row', revision: row.revision };
    isShared = true;
  }
  // Revision 1 is the empty state with which every history begins.
  return isShared || to === 1 ? undefined : { kind: 'unknown' };
}

function compareOrder(left: StoredHistoryEntry, right: StoredHistoryEntry): number {
  return left.revision - right.revision || left.sub - right.sub;
}

function isSameChange({ key, put }: StoredHistoryEntry, other: StoredHistoryEntry): boolean {
  if (!key.equals(other.key)) return false;
  if (put === undefined || other.put === undefined) return put === other.put;
  return put.lease === other.put.lease && Buffer.compare(put.value, other.put.value) === 0;
}

function refusal(mismatch: Mismatch, key: string, { target, cluster }: HistoryOptions): EtcdOpsError {
  const place = target.description;
  if (mismatch.kind === 'unknown') {
    return new EtcdOpsError('STORE_EXISTS', {
      message: {
        en: `The backups of ${cluster} in ${place} were started independently of the source, and it could not be verified that both are from the same cluster`,
        zh: `${place} 中 ${cluster} 的备份是独立于源开始的，且无法确认两者来自同一个集群`,
      },
      remedy: {
        en: 'Nothing was copied. If the backups are encrypted, run copy once with --identity-file and the encryption keys of both stores. Otherwise, copy into an empty bucket or directory.',
        zh: '未复制任何内容。若备份已加密，请运行一次 copy，并用 --identity-file 给出两个存储的密钥；否则请复制到空的 bucket 或目录。',
      },
      facts: { key },
      cause: mismatch.cause,
    });
  }
  const evidence =
    mismatch.kind === 'id'
      ? {
          en: `That cluster has the ID ${mismatch.theirs}, but the cluster in the source has the ID ${mismatch.ours}`,
          zh: `该集群的 ID 为 ${mismatch.theirs}，而源中集群的 ID 为 ${mismatch.ours}`,
        }
      : {
          en: `Revision ${mismatch.revision} contains a different change there than in the source`,
          zh: `其 revision ${mismatch.revision} 的变更与源中的不同`,
        };
  return new EtcdOpsError('STORE_EXISTS', {
    message: {
      en: `${place} contains backups of a different cluster under the name ${cluster}. ${evidence.en}`,
      zh: `${place} 中名为 ${cluster} 的备份属于另一个集群：${evidence.zh}`,
    },
    remedy: {
      en: 'Nothing was copied. Use a separate bucket or directory as the copy destination of each cluster.',
      zh: '未复制任何内容。请为每个集群使用单独的副本位置：另一个 bucket 或目录。',
    },
    facts: { key },
  });
}
