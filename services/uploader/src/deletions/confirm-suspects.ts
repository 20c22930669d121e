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

/** How long a namespace is polled after the write that may have started its deletion. Kubernetes begins to empty it after 5 s. */
const POLL_UNTIL_MS = 7_000;
/**
 * The maximum age of a write that is checked in etcd because it may have started a deletion. Encryption at rest hides whether a write has
 * set a deletionTimestamp. An older write needs no check, because the delta already shows how the Kubernetes controller reacted to it.
 */
const SUSPECT_AGE_MS_MAX = 10_000;
/** The time within which the API server deletes the first custom resources of a deleted CRD, or sets their deletionTimestamp. */
const CRD_CHECK_MS = 2_000;
const POLL_MS = 150;
const SUSPECTS_MAX = 16;

interface ConfirmContext {
  cluster: ClusterReads;
  clock: Pick<Clock, 'now' | 'sleep'>;
}

/**
 * Checks in the running cluster whether encrypted namespaces and CRDs are being deleted. It takes at most three seconds.
 *
 * Encryption at rest hides the deletionTimestamp, so a write that may have set it is only a *suspect* (see hidden-marks.ts). The write is
 * confirmed as a *mark* when the contents of the namespace or CRD begin to disappear. If that happens just after the end of a delta,
 * waiting for the next delta would delay the alarm by a whole delta interval.
 */
export async function confirmSuspects(hidden: HiddenMarks, context: ConfirmContext): Promise<HiddenMarks> {
  if (hidden.suspects.length === 0) return hidden;
  const nowMs = context.clock.now();
  // Check a CRD whose size changed twice as in a deletion (`answer`). Check a namespace that grew by at most a deletionTimestamp
  // (`isLikely`), once its controller should have begun to empty it. Only a namespace has standard objects.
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
  // Check a CRD only for a short time. Later, ordinary writes to all its custom resources could be mistaken for their deletion.
  const withoutSizeHint = (suspect: Suspect): Suspect => {
    const { sizesOf: _, ...rest } = suspect;
    return rest;
  };
  const suspects = hidden.suspects
    .filter((one) => !confirmed.includes(one))
    .map((one) => (due.includes(one) && nowMs - one.atMs > CRD_CHECK_MS ? withoutSizeHint(one) : one));
  return { marks: [...hidden.marks, ...confirmed], suspects };
}

/** Returns whether the first few resources of a CRD were all deleted or modified after the suspected write, as in a deletion. */
async function isCrdBeingDeleted({ key, revision }: Suspect, { cluster }: ConfirmContext): Promise<boolean> {
  const firstKeys = (await cluster.firstKeys(resourcesOf(key)[0]!, revision)) ?? [];
  // Revision 0 reads the current state.
  const currentValues =
    firstKeys.length === 0 ? undefined : await cluster.read(firstKeys.map((one) => ({ key: one, revision: 0 })));
  return currentValues?.every((one) => one === undefined || one.modRevision > revision) === true;
}

/**
 * Polls a namespace for signs that it is being deleted. The signs are that the namespace is gone, that its value has grown by the size of
 * the termination conditions, or that one of its default objects is missing.
 */
async function pollNamespace(
  { key, revision, atMs, bytes }: Suspect,
  { cluster, clock }: ConfirmContext,
): Promise<boolean> {
  const defaultObjectKeys = standardObjectsOf(key);
  const valuesAtMark = await cluster.read(defaultObjectKeys.map((one) => ({ key: one, revision })));
  // Poll the namespace, and those of its default objects that existed at the time of the write. Revision 0 is the current state.
  const requests = [key, ...defaultObjectKeys.filter((_, index) => valuesAtMark?.[index] !== undefined)].map((one) => ({
    key: one,
    revision: 0,
  }));
  for (let wasMissing = false; ; await clock.sleep(POLL_MS)) {
    const answers = await cluster.read(requests);
    if (answers === undefined) return false;
    const [namespace, ...defaultObjects] = answers;
    if (namespace === undefined || namespace.value.length - bytes >= CONDITIONS_BYTES_MIN) return true;
    // In an active namespace, Kubernetes recreates a default object immediately, so the object must be missing in two consecutive polls.
    const isMissing = defaultObjects.includes(undefined);
    if (isMissing && wasMissing) return true;
    if (!isMissing && clock.now() - atMs >= POLL_UNTIL_MS) return false;
    wasMissing = isMissing;
  }
}
