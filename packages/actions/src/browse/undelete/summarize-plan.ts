import { keyBytes, keyText } from '@etcd-ops/core';
import { commonFolder } from '@etcd-ops/undo/deletions';
import { LISTED_KEYS_MAX } from '../schemas/common.ts';
import type { PlanRequest, UndeleteSummary } from '../schemas/undelete-plan.ts';
import { compareValues } from '../../undelete/compare-values.ts';
import { releaseSteps } from '../../undelete/helm-releases.ts';
import { summarizeNeeds } from '../../undelete/summarize-needs.ts';
import { keyNamer, type UndeleteResult } from '../../undelete/undelete-result.ts';
import { summarizeVolumes } from './summarize-volumes.ts';

const EXAMPLES_MAX = 12;
const DIFFERENT_MAX = 100;
/** Plain keys are grouped by their folders, unless they have more folders than this. */
const FOLDERS_MAX = 500;

/**
 * Condenses an undelete plan into the counts and example keys that the console shows. In the plan, `returns` lists the keys to write, and
 * `leftOut` lists the keys that are skipped. `present` counts the keys that are still in etcd, unchanged.
 */
export function summarizePlan(
  result: UndeleteResult,
  { listsAll = false }: Pick<PlanRequest, 'listsAll'> = {},
  flags: readonly string[] = [],
): Omit<UndeleteSummary, 'comparedWith' | 'command'> {
  const { returns, leftOut, present, otherCluster, notFound } = result;
  const nameOf = keyNamer(result);
  // The groups of one list share `LISTED_KEYS_MAX` in proportion to their sizes.
  const examplesOf = (entries: readonly { key: string }[], total: number): string[] =>
    entries
      .slice(0, Math.max(EXAMPLES_MAX, listsAll ? (LISTED_KEYS_MAX * entries.length) / total : 0))
      .map(({ key }) => nameOf(key));
  const counts = (steps: typeof returns): { returns: number; overwritten: number } => {
    const created = steps.filter(({ action }) => action === 'create').length;
    return { returns: created, overwritten: steps.length - created };
  };
  // Objects are grouped by the name that kubectl uses for their kind. A user can also select the objects by that name.
  const folders = new Set(returns.flatMap(({ key, kind }) => (kind === undefined ? folderOf(key) : [])));
  const sharedFolder = folders.size > FOLDERS_MAX ? commonFolder([...folders]) : undefined;
  const groups = Map.groupBy(returns, ({ key, kind }) =>
    kind === undefined ? (sharedFolder ?? folderOf(key)) : nameOf(key).split('/')[0]!,
  );
  const changed = leftOut.filter(({ reason }) => ['changed', 'recreated', 'uninstalled'].includes(reason));
  const different = [...returns.filter(({ action }) => action !== 'create'), ...changed].slice(
    0,
    listsAll ? LISTED_KEYS_MAX : DIFFERENT_MAX,
  );
  const guessed = returns.flatMap(({ guessedTtlSeconds }) => guessedTtlSeconds ?? []);
  const volumes = summarizeVolumes(result, nameOf);
  const manualSteps = [...(volumes.manualSteps ?? []), ...releaseSteps(result, flags)];
  return {
    ...counts(returns),
    ...(guessed.length === 0 ? {} : { guessedTtl: { keys: guessed.length, seconds: guessed[0]! } }),
    ...volumes,
    ...(manualSteps.length > 0 && { manualSteps }),
    changed: changed.length,
    equal: present,
    comparison: compareValues(result),
    groups: [...groups].map(([name, steps]) => ({
      name,
      ...counts(steps),
      examples: examplesOf(steps, returns.length),
    })),
    leftOut: [...Map.groupBy(leftOut, ({ reason }) => reason)].map(([reason, keys]) => ({
      reason,
      keys: keys.length,
      examples: examplesOf(keys, leftOut.length),
    })),
    different: different.map(({ key }) => ({ key, name: nameOf(key) })),
    ...summarizeNeeds(result),
    ...(otherCluster === undefined ? {} : { otherCluster }),
    ...(notFound === undefined ? {} : { notFound }),
  };
}

function folderOf(text: string): string {
  const key = keyBytes(text);
  return keyText(key.subarray(0, key.lastIndexOf(0x2f) + 1));
}
