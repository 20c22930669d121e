import { createHash } from 'node:crypto';
import type { Revision } from '@etcd-ops/core';
import type { ObjectLocation } from '@etcd-ops/kubernetes/objects';
import type { Deletion, RevisionTime } from './deletion-types.ts';
import { DeletionBuilder, endedLease, groupIntoBatches, type DeletionBatch, type TimeOf } from './group-removals.ts';
import { closeMs } from './revision-times.ts';
import type { SummaryRemoval } from './summary-removals.ts';

/** A deletion as `etcd-ops deleted` lists it. */
export interface ListedDeletion extends Deletion {
  id: string;
  timeline: number;
  /** The keys that this deletion removed, oldest removal first. */
  removals: SummaryRemoval[];
  /** The namespace or top-level key folder in which the deletion happened. Only removals in the same area are grouped into one deletion. */
  area: string;
  /** Whether it was caused by expired leases or by controllers that replaced objects, instead of by a command. */
  isRoutine: boolean;
  /** When its last key was removed. Undefined if the time is not known precisely. */
  endMs: number | undefined;
}

/**
 * The time spent waiting for finalizers counts as part of a deletion, up to this limit. A script runs its next command only after the
 * finalizers have finished, so the wait must not be mistaken for a pause between two deletions.
 */
export const FINALIZING_MS = 120_000;

/**
 * Groups the removals of single keys into deletions, newest first. Removals are joined if they are close in time and in the same *area*. An
 * area is one deleted namespace or CRD, the objects of one namespace, or one top-level folder of plain keys.
 */
export async function listDeletions(
  removals: readonly SummaryRemoval[],
  { timeline, times }: { timeline: number; times: ReadonlyMap<Revision, RevisionTime> },
): Promise<ListedDeletion[]> {
  const timeOf: TimeOf = (revision) => Promise.resolve(times.get(revision));
  const deletions: ListedDeletion[] = [];
  for (const [area, batches] of Map.groupBy(groupIntoBatches(removals), areaOf)) {
    for (let next = 0; next < batches.length;) {
      const newestBatch = next;
      const builder = new DeletionBuilder(batches[next++]!, timeOf);
      while (next < batches.length && builder.tryPrependSync(batches[next]!, times)) next++;
      const deletion = await builder.finish(() => []);
      // The batches are sorted newest first, and the removals are listed oldest first.
      const own: SummaryRemoval[] = [];
      for (let index = next - 1; index >= newestBatch; index--) {
        for (const one of batches[index]!.removals) own.push(one as SummaryRemoval);
      }
      deletions.push({
        ...deletion,
        id: deletionId(timeline, deletion.revision + 1, deletion.firstKey),
        timeline,
        removals: own,
        area,
        isRoutine: isRoutineBatch(builder.first),
        endMs: endOf(times.get(batches[newestBatch]!.revision), times.get(deletion.lastRevision)),
      });
    }
  }
  return deletions.toSorted((left, right) => right.revision - left.revision);
}

/** Returns when a deletion ended: at its last removal, but at most `FINALIZING_MS` after its last batch began. */
function endOf(lastBatch: RevisionTime | undefined, lastRemoval: RevisionTime | undefined): number | undefined {
  const [batchMs, removedMs] = [closeMs(lastBatch), closeMs(lastRemoval)];
  return batchMs === undefined ? removedMs : Math.min(removedMs ?? batchMs, batchMs + FINALIZING_MS);
}

function isRoutineBatch(batch: DeletionBatch): boolean {
  return endedLease(batch) !== undefined || batch.removals.every(({ root }) => root.object?.isRoutine === true);
}

/** Returns whether deleting this object makes Kubernetes delete the objects in it, as for a namespace or a CRD. */
export function isContainer(location: ObjectLocation | undefined): boolean {
  return location?.kind === 'Namespace' || location?.kind === 'CustomResourceDefinition';
}

/** Returns the name of a batch's area. Routine batches never share an area with commands, and each namespace or CRD has its own. */
function areaOf(batch: DeletionBatch): string {
  const { root, registry } = batch.removals[0] as SummaryRemoval;
  const mode = isRoutineBatch(batch) ? 'routine' : 'command';
  if (isContainer(root.object?.location)) return `${mode} ${batch.revision}`;
  if (root.object !== undefined) return `${mode} ${registry} ${root.object.location.namespace ?? ''}`;
  const shared = commonPrefix(batch.removals.map(({ removal }) => removal.key));
  return `${mode} ${shared.slice(0, shared.indexOf('/', 1) + 1)}`;
}

export function commonPrefix(keys: readonly string[]): string {
  let shared = keys[0] ?? '';
  for (const key of keys) {
    if (key.startsWith(shared)) continue;
    let length = 0;
    while (key[length] === shared[length]) length++;
    shared = shared.slice(0, length);
  }
  return shared;
}

/**
 * Returns the deepest folder that contains all of the keys. For keys without a slash, it returns their common prefix up to the last
 * separator character.
 */
export function commonFolder(keys: readonly string[]): string {
  const shared = commonPrefix(keys);
  return (shared.includes('/') ? /^.*\//s : /^.*[:._-]/s).exec(shared)?.[0] ?? '';
}

/**
 * Returns the id of a deletion, such as `48213-a3f9`. The first part is the revision at which the deletion began, so that the deletion can
 * be found without a search. The second part is a checksum, so that a mistyped id or an id from another cluster matches nothing. The id
 * does not change when the deletion goes on to remove more keys.
 */
export function deletionId(timeline: number, began: Revision, firstKey: string): string {
  return `${began}-${createHash('sha256').update(`${timeline} ${began} ${firstKey}`, 'latin1').digest('hex').slice(0, 4)}`;
}

/** Returns the revision in a deletion's id, or undefined if the text is not an id. */
export function revisionOfId(id: string): Revision | undefined {
  return /^[1-9]\d{0,14}-[0-9a-f]{4}$/.test(id) ? Number.parseInt(id, 10) : undefined;
}

/** Finds a deletion by its id. It also accepts the different id of an alarm that reported only the later keys of the deletion. */
export function deletionWithId(
  deletions: readonly ListedDeletion[],
  id: string,
  timeline: number,
): ListedDeletion | undefined {
  const revision = revisionOfId(id) ?? 0;
  // An alarm builds its id from the first key that it reported, and from a revision within that key's removal.
  const matchesId = ({ removal: { began, ended = Infinity, key } }: SummaryRemoval): boolean =>
    began <= revision && revision <= ended && deletionId(timeline, revision, key) === id;
  return deletions.find((one) => one.id === id) ?? deletions.find(({ removals }) => removals.some(matchesId));
}
