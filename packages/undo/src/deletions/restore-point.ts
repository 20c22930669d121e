import { EtcdOpsError, KeyHash, KeyTable, type Inventory, type ObjectStore, type Revision } from '@etcd-ops/core';
import { settleRegistries } from '../undelete/find-registries.ts';
import { resolveSelection, type SelectionWords } from '../undelete/resolve-selection.ts';
import { BackupHistory } from './backup-history.ts';
import { scopeOf } from './deletion-scope.ts';
import type {
  BeforeDelete,
  BeforeDeleteOptions,
  Deletion,
  HistoryRow,
  HistorySegment,
  WantedDeletion,
} from './deletion-types.ts';
import { findDeletions, type FindOptions } from './find-deletions.ts';
import { noDeletion } from './no-deletion.ts';

/**
 * Finds the last revision before the newest deletion of a key, prefix, namespace or objects. `findBeforeDelete` imports this module only
 * when it is needed.
 */
export async function findRestorePoint(
  store: ObjectStore,
  inventory: Inventory,
  { key, prefix, namespace, objects, timeline }: WantedDeletion,
  options: BeforeDeleteOptions,
): Promise<BeforeDelete> {
  const words: Partial<SelectionWords> = {
    keys: key === undefined ? undefined : [key],
    prefix,
    namespaces: namespace === undefined ? undefined : [namespace],
    ...objects,
  };
  await using history = await BackupHistory.open(store, inventory, { ...options, timeline });
  // Unless the user has given the key prefixes of the API servers, they are detected in the backups.
  const registryPrefixes = await settleRegistries(words, () => history.registries());
  const selected = resolveSelection({ ...words, registryPrefixes });
  if (selected === undefined || [key, prefix, namespace].includes('')) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'Specify one non-empty key, prefix or namespace',
        zh: '必须指定一个非空的 key、前缀或命名空间',
      },
    });
  }
  const scope = scopeOf(selected);
  const segmentCounts: { segment: HistorySegment; counts: KeyCounts }[] = [];
  const creations: Revision[] = [];
  // While the history is read, this notes when named keys were created. For a prefix or namespace, it counts the keys instead.
  const observe: FindOptions['observe'] = (segment) => {
    if (scope.isNamed) {
      return {
        onChange: (row) => {
          if (row.isTombstone || scope.targetOf(row.key) === undefined) return;
          if (row.put().createRevision === row.revision) creations.push(row.revision);
        },
      };
    }
    const counts = new KeyCounts();
    segmentCounts.push({ segment, counts });
    return { onLife: (row) => void (scope.targetOf(row.key) !== undefined && counts.add(row)) };
  };
  const found = [...(await findDeletions(history, scope, { observe })).values()].map(({ newest }) => newest);
  if (found.length === 0) throw noDeletion(words, history.lineage);
  const revision = commonRevision(found);
  const lastRevision = Math.max(...found.map((one) => one.lastRevision));
  // Each segment has its own counts. The segments are sorted newest first, so this finds the one that contains `inSegmentOf`.
  const countAt = (wanted: Revision, inSegmentOf: Revision): number =>
    (segmentCounts.find(({ segment }) => segment.after < inSegmentOf) ?? segmentCounts.at(-1))?.counts.at(wanted) ?? 0;
  const [recreatedAt] = creations.filter((one) => one > lastRevision).toSorted((left, right) => left - right);
  return {
    ...(key === undefined ? {} : { key }),
    ...(prefix === undefined ? {} : { prefix }),
    ...(namespace === undefined ? {} : { namespace }),
    timeline: history.timelineOf(revision),
    revision,
    objectKey: history.objectKeyOf(revision + 1),
    ...(recreatedAt === undefined ? {} : { recreatedAt }),
    ...(scope.isNamed
      ? {}
      : { keysBefore: countAt(revision, revision + 1), keysAfter: countAt(lastRevision, lastRevision) }),
  };
}

/**
 * Returns the revision just before the selected objects were deleted.
 * @throws EtcdOpsError USAGE if the objects were removed by several separate deletions, because no single revision comes directly before
 * all of those deletions.
 */
function commonRevision(deletions: readonly Deletion[]): Revision {
  const revisions = [...new Set(deletions.map(({ revision }) => revision))].toSorted((left, right) => left - right);
  if (revisions.length === 1) return revisions[0]!;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `The selected objects were removed in ${revisions.length} separate deletions. The last revision before each deletion is: ${revisions.join(', ')}`,
      zh: `所选对象分 ${revisions.length} 次被删除，分别在 revision ${revisions.join('、')} 之后`,
    },
    remedy: (say) => ({
      en: `Select one object or namespace at a time, or choose one of these revisions with ${say.option('revision')}.`,
      zh: '请每次只选择一个对象或命名空间，或用 --revision 指定其中一个 revision。',
    }),
  });
}

/**
 * Counts the existing keys at each revision. It needs 30 bytes of memory for each key, and 16 bytes for each row that creates or deletes a
 * key.
 */
class KeyCounts {
  /** For the hash of each key, 1 if the key exists and 0 if it has been deleted. */
  readonly #exists = new KeyTable();
  readonly #hash = new KeyHash();
  readonly #revisions: Revision[] = [];
  readonly #counts: number[] = [];

  /** Adds one put or delete. The changes must be added in revision order. */
  add({ key, revision, isTombstone }: HistoryRow): void {
    this.#hash.update(Buffer.from(key, 'latin1'), 0, key.length);
    const slot = this.#exists.find(this.#hash);
    const existed = slot !== -1 && this.#exists.value(slot) === 1;
    if (slot === -1) this.#exists.insert(this.#hash, isTombstone ? 0 : 1);
    else this.#exists.set(slot, isTombstone ? 0 : 1);
    // The count changes only if an existing key is deleted, or a missing key is created.
    if (existed !== isTombstone) return;
    this.#revisions.push(revision);
    this.#counts.push((this.#counts.at(-1) ?? 0) + (isTombstone ? -1 : 1));
  }

  at(revision: Revision): number {
    return this.#counts[this.#revisions.findLastIndex((one) => one <= revision)] ?? 0;
  }
}
