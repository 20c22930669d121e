import type { Clock } from '@etcd-ops/core';
import type { ClusterReads } from './cluster-reads.ts';
import {
  CONDITIONS_BYTES_MIN,
  CONTROLLER_WAITS_MS,
  resourcesOf,
  type HiddenMarks,
  type Suspect,
} from './hidden-marks.ts';
import { standardObjectsOf } from './standard-objects.ts';

/** A namespace is polled until this long after the suspected write. Its controller begins to empty it after five seconds. */
const POLL_UNTIL_MS = 7_000;
/** An older suspect needs no request, because the delta already contains what the controller did. */
const SUSPECT_AGE_MS_MAX = 10_000;
/** The API server deletes or marks the first resources of a deleted CRD within this time. */
const CRD_CHECK_MS = 2_000;
const POLL_MS = 150;
const SUSPECTS_MAX = 16;

interface ConfirmContext {
  cluster: ClusterReads;
  clock: Pick<Clock, 'now' | 'sleep'>;
}

/**
 * Asks the live cluster whether encrypted namespaces and CRDs are being deleted. Takes three seconds at most.
 *
 * Encryption hides a deletionTimestamp, so a write that may have set one is only a *suspect* (hidden-marks.ts). It becomes a
 * confirmed *mark* when the content of the namespace or CRD begins to disappear. If that happens just after the end of a delta,
 * waiting for the next delta would delay the alarm by a whole period.
 */
export async function confirmSuspects(hidden: HiddenMarks, context: ConfirmContext): Promise<HiddenMarks> {
  if (hidden.suspects.length === 0) return hidden;
  const nowMs = context.clock.now();
  // Two kinds of suspect are checked. With `sizesOf: 'answer'`, a CRD's size changed as it does for a deletionTimestamp and the API
  // server's reaction. With `isLikely`, a namespace grew by no more than a deletionTimestamp adds.
  const isDue = ({ key, atMs, isLikely, sizesOf }: Suspect): boolean =>
    sizesOf === 'answer' ||
    (isLikely &&
      standardObjectsOf(key).length > 0 &&
      nowMs - atMs >= CONTROLLER_WAITS_MS &&
      nowMs - atMs <= SUSPECT_AGE_MS_MAX);
  const due = hidden.suspects.filter(isDue).slice(0, SUSPECTS_MAX);
  const verdicts = await Promise.all(
    due.map((one) => (one.sizesOf === 'answer' ? isCrdBeingDeleted(one, context) : pollNamespace(one, context))),
  );
  const confirmed = due.filter((_, index) => verdicts[index]);
  // A CRD is checked only briefly. Later, ordinary writes to all its resources would look like their deletion.
  const withoutSizeHint = (suspect: Suspect): Suspect => {
    const { sizesOf: _, ...rest } = suspect;
    return rest;
  };
  const suspects = hidden.suspects
    .filter((one) => !confirmed.includes(one))
    .map((one) => (due.includes(one) && nowMs - one.atMs > CRD_CHECK_MS ? withoutSizeHint(one) : one));
  return { marks: [...hidden.marks, ...confirmed], suspects };
}

/** Returns whether the first resources of a CRD were all deleted or written since the suspected write, as its deletion would cause. */
async function isCrdBeingDeleted({ key, revision }: Suspect, { cluster }: ConfirmContext): Promise<boolean> {
  const first = (await cluster.firstKeys(resourcesOf(key)[0]!, revision)) ?? [];
  const now = first.length === 0 ? undefined : await cluster.read(first.map((one) => ({ key: one, revision: 0 })));
  return now?.every((one) => one === undefined || one.modRevision > revision) === true;
}

/** Polls until a namespace is gone, has grown by the conditions of its termination, or has lost an object that every namespace has. */
async function pollNamespace(
  { key, revision, atMs, bytes }: Suspect,
  { cluster, clock }: ConfirmContext,
): Promise<boolean> {
  const standard = standardObjectsOf(key);
  const atMark = await cluster.read(standard.map((one) => ({ key: one, revision })));
  const requests = [key, ...standard.filter((_, index) => atMark?.[index] !== undefined)].map((one) => ({
    key: one,
    revision: 0,
  }));
  for (let wasMissing = false; ; await clock.sleep(POLL_MS)) {
    const answers = await cluster.read(requests);
    if (answers === undefined) return false;
    const [namespace, ...content] = answers;
    if (namespace === undefined || namespace.value.length - bytes >= CONDITIONS_BYTES_MIN) return true;
    // A live namespace gets such an object back at once, so it must be missing in two polls in a row.
    const isMissing = content.includes(undefined);
    if (isMissing && wasMissing) return true;
    if (!isMissing && clock.now() - atMs >= POLL_UNTIL_MS) return false;
    wasMissing = isMissing;
  }
}
