import type { Revision } from '@etcd-ops/core';
import { DEFINITIONS_PATH } from '@etcd-ops/kubernetes/objects';
import type { HistoryRow, Removal } from './deletion-types.ts';
import type { TimeOf } from './group-removals.ts';

/**
 * The number of bytes by which a CRD grows when its deletion begins. If the CRD is encrypted, this growth is used to recognise the write
 * that began the deletion. That write adds a timestamp, a finalizer and the condition InstanceDeletionPending, about 320 bytes. The
 * controller's next write replaces that condition with one that is 44 bytes shorter, and may add 62 bytes to managedFields. The ranges
 * allow for AES block padding. Source: k8s.io/apiextensions-apiserver, pkg/registry/customresourcedefinition/etcd.go.
 */
export const DEFINITION_MARK_BYTES = { min: 288, max: 352 };
export const DEFINITION_ANSWER_BYTES = { min: -48, max: 32 };
/**
 * The longest expected pause between two writes of a CRD that is being deleted. While remaining resources block the deletion, the API
 * server retries and writes the status at least every 1,000 seconds.
 */
const PAUSE_MS_MAX = 20 * 60_000;
const CRD_FOLDER = `/${DEFINITIONS_PATH}/`;

/**
 * Infers which write set the deletionTimestamp of an encrypted CRD. Only a version from before that write can be restored, because
 * Kubernetes would delete any later version again, together with its custom resources. A CRD that was deleted directly in etcd never got a
 * deletionTimestamp, so its last version is used.
 */
export class HiddenDefinitions {
  /** The size of each CRD's value, by key and revision, for all revisions that have been read so far. */
  readonly #sizes = new Map<string, Map<Revision, number>>();

  note({ key, revision, isTombstone, put }: HistoryRow): void {
    if (isTombstone || !key.includes(CRD_FOLDER)) return;
    this.#sizes.set(key, (this.#sizes.get(key) ?? new Map<Revision, number>()).set(revision, put().value.length));
  }

  /**
   * Finds the write that set the deletionTimestamp of each encrypted CRD, and records that write as the start of the CRD's removal. Returns
   * the keys of the CRDs whose deletionTimestamp may have been set before the revisions that were read so far.
   */
  async reveal(removals: Iterable<Removal>, timeOf: TimeOf): Promise<string[]> {
    const unresolvedKeys: string[] = [];
    for (const removal of removals) {
      const { key, object, began, ended } = removal;
      // Skips all but encrypted CRDs, which have no readable uid, whose removal so far consists only of the tombstone.
      if (object?.location.kind !== 'CustomResourceDefinition' || object.uid !== undefined || began !== ended) continue;
      const mark = await this.#findMark(removal, timeOf);
      if (mark === 'older') unresolvedKeys.push(key);
      // The write before the mark is not known, which `written` shows as 0.
      else if (mark !== undefined) [removal.began, removal.written] = [mark, 0];
    }
    return unresolvedKeys;
  }

  /** Returns the revision that set the deletionTimestamp, undefined if none did, or `older` if earlier revisions must be read. */
  async #findMark({ key, created, began }: Removal, timeOf: TimeOf): Promise<Revision | 'older' | undefined> {
    // The writes of this life of the CRD, newest first. Below, NaN stands for an unknown size, and makes every comparison false.
    const writes = [...(this.#sizes.get(key) ?? [])]
      .filter(([revision]) => created <= revision && revision < began)
      .toSorted(([left], [right]) => right - left);
    let nextWrite = { revision: began, bytes: NaN };
    for (const [index, [revision, bytes]] of writes.entries()) {
      const pauseMs =
        ((await timeOf(nextWrite.revision))?.earliestMs ?? 0) - ((await timeOf(revision))?.ms ?? Infinity);
      // After a long pause, or at the CRD's creation, no earlier write can belong to the deletion.
      if (pauseMs > PAUSE_MS_MAX || revision === created) return undefined;
      const [growth, nextWriteGrowth] = [bytes - (writes[index + 1]?.[1] ?? NaN), nextWrite.bytes - bytes];
      const isFollowedByController =
        nextWriteGrowth >= DEFINITION_ANSWER_BYTES.min && nextWriteGrowth <= DEFINITION_ANSWER_BYTES.max;
      // Check only that the value grew by the minimum. It can grow by more, if this was its first write after encryption was enabled.
      if (isFollowedByController && growth >= DEFINITION_MARK_BYTES.min) return revision;
      nextWrite = { revision, bytes };
    }
    return 'older';
  }
}
