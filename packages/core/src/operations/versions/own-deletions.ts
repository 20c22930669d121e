import { isEtcdOpsError } from '../../base/errors.ts';
import { fetchAll } from '../../base/prefetch.ts';
import { clusterPrefix, type ParsedKey } from '../../repository/keys/object-key.ts';
import { decodeMark } from '../../repository/retention-records.ts';
import type { BucketFacts, StoreVersions } from '../../storage/common/object-store.ts';
import { currentVersion, type KeyHistory } from '../../storage/common/object-versions.ts';
import { readRecord } from './compare-versions.ts';

const READS_PARALLEL = 16;
const DAY_MS = 86_400_000;

/** Distinguishes the objects that garbage collection deleted from those that a user or another program deleted. */
export interface OwnDeletions {
  /** Returns whether garbage collection made a deletion. `atMs` is its time, or undefined if the provider does not record it. */
  has(key: string, atMs: number | undefined): boolean;
}

interface MarkPeriod {
  /** This version of the mark explains the deletions from this time on, by the store's clock. */
  fromMs: number;
  untilMs: number;
}

type History = KeyHistory & { parsed: ParsedKey };

/**
 * Finds out which deletions in a versioned bucket were made by garbage collection. Garbage collection lists each object in a mark record
 * before deleting it, and deletes the mark afterwards. The mark remains readable as an old version.
 */
export async function readOwnDeletions(
  versions: StoreVersions,
  histories: readonly History[],
  options: { cluster: string; nowMs: number; bucket?: BucketFacts | undefined; signal?: AbortSignal | undefined },
): Promise<OwnDeletions> {
  const marks = await readMarks(versions, histories, options);
  const manifests = histories.filter(({ parsed }) => parsed.kind === 'manifest');
  const hasNoFullLeft =
    manifests.length > 0 && manifests.every((history) => currentVersion(history.versions) === undefined);
  // Garbage collection never deletes the newest full snapshot, so a mark that lists this snapshot was forged. That mark and all later marks
  // are ignored.
  const forged = hasNoFullLeft ? (marks.get(manifests.at(-1)!.key) ?? []) : [];
  const forgedFromMs = forged.length === 0 ? Infinity : Math.max(...forged.map(({ fromMs }) => fromMs));
  const isTrusted = ({ fromMs }: MarkPeriod): boolean => fromMs < forgedFromMs;
  // A deletion that is older than any remaining mark is assumed to be ours, unless all full snapshots are gone.
  const expiredBeforeMs = hasNoFullLeft ? -Infinity : marksExpireBeforeMs(options);
  return {
    has: (key, atMs) =>
      (atMs ?? Infinity) < expiredBeforeMs ||
      (marks.get(key) ?? []).some(
        // If the time of the deletion is unknown, any trusted mark for the object explains it.
        (mark) => isTrusted(mark) && (atMs === undefined || (mark.fromMs <= atMs && atMs <= mark.untilMs)),
      ),
  };
}

/**
 * Returns the time before which it is unknown who made a deletion. Garbage collection announces its deletions in mark records, but the
 * marks for older deletions may have expired. A lifecycle rule removes the old versions of a mark and of the marked objects on the same
 * day, in any order.
 */
function marksExpireBeforeMs({ bucket, nowMs }: { bucket?: BucketFacts | undefined; nowMs: number }): number {
  const days = (bucket?.lifecycle ?? []).flatMap(({ expireVersionsAfterDays }) => expireVersionsAfterDays ?? []);
  return days.length === 0 ? -Infinity : nowMs - Math.min(...days) * DAY_MS;
}

/**
 * Deletions of marked objects are still attributed to garbage collection for this long after the mark is gone. The reason is that one run
 * may delete the mark while a concurrent run is still deleting the objects.
 */
const MARK_LINGERS_MS = 3_600_000;

/** Reads every version of every mark. Returns, by object key, the periods in which a mark listed the object. */
async function readMarks(
  versions: StoreVersions,
  histories: readonly History[],
  { cluster, signal }: { cluster: string; signal?: AbortSignal | undefined },
): Promise<Map<string, MarkPeriod[]>> {
  const prefix = clusterPrefix(cluster);
  const marks = new Map<string, MarkPeriod[]>();
  const jobs = histories
    .filter(({ parsed }) => parsed.kind === 'mark')
    .flatMap(({ key, versions: markVersions }) =>
      markVersions.map((version, at) => async (): Promise<void> => {
        if (version.isDeleteMarker) return;
        const record = await readRecord(versions, { key, version, decode: decodeMark }, signal).catch(
          (error: unknown) => {
            // A lifecycle rule may have deleted the version since the listing.
            if (!isEtcdOpsError(error, 'STORE_NOT_FOUND')) throw error;
          },
        );
        const endMs = version.endedAtMs ?? markVersions[at + 1]?.createdAtMs ?? Infinity;
        const mark = { fromMs: version.createdAtMs, untilMs: endMs + MARK_LINGERS_MS };
        for (const relativeKey of record?.keys ?? []) {
          marks.set(prefix + relativeKey, [...(marks.get(prefix + relativeKey) ?? []), mark]);
        }
      }),
    );
  await fetchAll(jobs, (job) => job(), { readsAhead: READS_PARALLEL, signal });
  return marks;
}
