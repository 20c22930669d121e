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

/** After the mark. The controller begins at five seconds; a namespace that is whole two seconds later is left to the next delta. */
const AWAITED_MS = 7_000;
/** What the controller did to an older suspect is in the delta. */
const ASKED_MS = 10_000;
/** For the first resources of a definition. */
const MARKING_MS = 2_000;
const POLL_MS = 150;
const SUSPECTS_MAX = 16;

interface Waiting {
  cluster: ClusterReads;
  clock: Pick<Clock, 'now' | 'sleep'>;
}

/**
 * Asks the cluster about the suspects that a delta cannot decide: namespaces that their controller would empty just after it, and definitions
 * whose resources are only marked. Otherwise their alarms would come later than one period and five seconds. Takes three seconds at most.
 */
export async function confirmSuspects(hidden: HiddenMarks, waiting: Waiting): Promise<HiddenMarks> {
  if (hidden.suspects.length === 0) return hidden;
  const nowMs = waiting.clock.now();
  const isDue = ({ key, atMs, isLikely, sizesOf }: Suspect): boolean =>
    sizesOf === 'answer' ||
    (isLikely && standardObjectsOf(key).length > 0 && nowMs - atMs >= CONTROLLER_WAITS_MS && nowMs - atMs <= ASKED_MS);
  const due = hidden.suspects.filter(isDue).slice(0, SUSPECTS_MAX);
  const verdicts = await Promise.all(
    due.map((one) => (one.sizesOf === 'answer' ? losesResources(one, waiting) : isEmptied(one, waiting))),
  );
  const going = due.filter((_, index) => verdicts[index]);
  // Over time, controllers write all resources of a definition that stays.
  const judged = (suspect: Suspect): Suspect => {
    const { sizesOf: _, ...rest } = suspect;
    return rest;
  };
  const suspects = hidden.suspects
    .filter((one) => !going.includes(one))
    .map((one) => (due.includes(one) && nowMs - one.atMs > MARKING_MS ? judged(one) : one));
  return { marks: [...hidden.marks, ...going], suspects };
}

/** The API server deletes or marks every resource of a definition that is going. One without resources is gone at once. */
async function losesResources({ key, revision }: Suspect, { cluster }: Waiting): Promise<boolean> {
  const first = (await cluster.firstKeys(resourcesOf(key)[0]!, revision)) ?? [];
  const now = first.length === 0 ? undefined : await cluster.read(first.map((one) => ({ key: one, revision: 0 })));
  return now?.every((one) => one === undefined || one.modRevision > revision) === true;
}

/** Looks for the signs that `findHiddenMarks` finds in a delta. */
async function isEmptied({ key, revision, atMs, bytes }: Suspect, { cluster, clock }: Waiting): Promise<boolean> {
  const standard = standardObjectsOf(key);
  const atMark = await cluster.read(standard.map((one) => ({ key: one, revision })));
  const questions = [key, ...standard.filter((_, index) => atMark?.[index] !== undefined)].map((one) => ({
    key: one,
    revision: 0,
  }));
  for (let wasMissing = false; ; await clock.sleep(POLL_MS)) {
    const answers = await cluster.read(questions);
    if (answers === undefined) return false;
    const [namespace, ...content] = answers;
    if (namespace === undefined || namespace.value.length - bytes >= CONDITIONS_BYTES_MIN) return true;
    // In a namespace that stays, its controller has put such an object back by the next check.
    const isMissing = content.includes(undefined);
    if (isMissing && wasMissing) return true;
    if (!isMissing && clock.now() - atMs >= AWAITED_MS) return false;
    wasMissing = isMissing;
  }
}
