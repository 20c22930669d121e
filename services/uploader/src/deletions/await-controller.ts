import type { Clock } from '@etcd-ops/core';
import type { ClusterPast } from './cluster-past.ts';
import { CONDITIONS_BYTES_MIN, CONTROLLER_WAITS_MS, type HiddenMarks, type Suspect } from './hidden-marks.ts';

/** After the mark. The controller begins at five seconds; a namespace that is whole two seconds later is left to the next delta. */
const AWAITED_MS = 7_000;
/** What the controller did to an older suspect is in the delta. */
const ASKED_MS = 10_000;
const POLL_MS = 150;
const SUSPECTS_MAX = 16;
const NAMESPACE = /^(.*)\/namespaces\/([^/]+)$/s;

interface Waiting {
  cluster: ClusterPast;
  clock: Pick<Clock, 'now' | 'sleep'>;
}

/**
 * Asks the cluster about the encrypted namespaces that their controller would empty just after this delta. With the next delta, their alarm
 * would come later than one period and five seconds after the deletion. Takes three seconds at most.
 */
export async function awaitController({ marks, suspects }: HiddenMarks, waiting: Waiting): Promise<HiddenMarks> {
  const isDue = ({ key, atMs, isLikely }: Suspect): boolean => {
    const ageMs = waiting.clock.now() - atMs;
    return isLikely && NAMESPACE.test(key) && ageMs >= CONTROLLER_WAITS_MS && ageMs <= ASKED_MS;
  };
  const due = suspects.filter(isDue).slice(0, SUSPECTS_MAX);
  const verdicts = await Promise.all(due.map((suspect) => isEmptied(suspect, waiting)));
  const going = due.filter((_, index) => verdicts[index]);
  return { marks: [...marks, ...going], suspects: suspects.filter((suspect) => !going.includes(suspect)) };
}

/** Looks for the signs that `findHiddenMarks` finds in a delta. */
async function isEmptied({ key, revision, atMs, bytes }: Suspect, { cluster, clock }: Waiting): Promise<boolean> {
  const [, registry, name] = NAMESPACE.exec(key)!;
  const standard = [`${registry}/serviceaccounts/${name}/default`, `${registry}/configmaps/${name}/kube-root-ca.crt`];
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
    // In a namespace that stays, its controller has put such an object back by the next look.
    const isMissing = content.includes(undefined);
    if (isMissing && wasMissing) return true;
    if (!isMissing && clock.now() - atMs >= AWAITED_MS) return false;
    wasMissing = isMissing;
  }
}
