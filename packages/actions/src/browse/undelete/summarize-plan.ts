import { keyBytes, keyText } from '@etcd-ops/core';
import type { UndeleteDone, UndeleteSummary } from '@etcd-ops/http-api';
import { describeLocation, locateIn, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { missingOf } from '../../undelete/missing-keys.ts';
import type { UndeleteResult } from '../../undelete/undelete-result.ts';

const EXAMPLES_MAX = 12;
const DIFFERENT_MAX = 100;

/** Returns a function that names a key as kubectl names its object, `deployments/web`, or else by itself. */
export async function namerOf({
  registryPrefixes = [REGISTRY_PREFIX],
}: Pick<UndeleteResult, 'registryPrefixes'>): Promise<(key: string) => string> {
  return (key) => {
    const object = locateIn(key, registryPrefixes);
    return object === undefined ? key : describeLocation(object);
  };
}

/** Sums up a plan for the pages. */
export async function summarizePlan(
  result: UndeleteResult,
): Promise<Omit<UndeleteSummary, 'comparedWith' | 'command'>> {
  const { returns, leftOut, present, terminating, otherCluster, notFound, claims = [] } = result;
  const nameOf = await namerOf(result);
  const examplesOf = (entries: readonly { key: string }[]): string[] =>
    entries.slice(0, EXAMPLES_MAX).map(({ key }) => nameOf(key));
  const counts = (steps: typeof returns): { returns: number; overwritten: number } => {
    const created = steps.filter(({ action }) => action === 'create').length;
    return { returns: created, overwritten: steps.length - created };
  };
  // The kind as kubectl names it, which also selects it.
  const groups = Map.groupBy(returns, ({ key, kind }) =>
    kind === undefined ? folderOf(key) : nameOf(key).split('/')[0]!,
  );
  const changed = leftOut.filter(({ reason }) => ['changed', 'recreated', 'uninstalled'].includes(reason));
  const different = [...returns.filter(({ action }) => action !== 'create'), ...changed].slice(0, DIFFERENT_MAX);
  const emptied = claims.filter(({ data }) => ['gone', 'taken', 'empty'].includes(data));
  const guessed = returns.flatMap(({ guessedTtlSeconds }) => guessedTtlSeconds ?? []);
  return {
    ...counts(returns),
    ...(guessed.length === 0 ? {} : { guessedTtl: { keys: guessed.length, seconds: guessed[0]! } }),
    ...(emptied.length === 0 ? {} : { emptyClaims: emptied.map(({ key }) => nameOf(key)) }),
    changed: changed.length,
    equal: present,
    groups: [...groups].map(([name, steps]) => ({ name, ...counts(steps), examples: examplesOf(steps) })),
    leftOut: [...Map.groupBy(leftOut, ({ reason }) => reason)].map(([reason, keys]) => ({
      reason,
      keys: keys.length,
      examples: examplesOf(keys),
    })),
    different: different.map(({ key }) => ({ key, name: nameOf(key) })),
    ...(terminating === undefined ? {} : { terminating }),
    ...(otherCluster === undefined ? {} : { otherCluster }),
    ...(notFound === undefined ? {} : { notFound }),
  };
}

/** Returns the last line of the answer to a write. */
export function summarizeOutcome(result: UndeleteResult): UndeleteDone {
  const { written = 0, changedMeanwhile = [], changedAgain = [], verified, vanished = [], refused, leftOut } = result;
  const busy = leftOut.filter(({ reason }) => reason === 'busy');
  return {
    state: 'done',
    written,
    changedMeanwhile: [...changedMeanwhile, ...[...busy, ...changedAgain].map(({ key }) => key)],
    ...(refused && { refused }),
    // Restorers of 0.2 do not read back.
    ...(verified === undefined ? {} : { verified, vanished, missing: missingOf(result).length }),
  };
}

function folderOf(text: string): string {
  const key = keyBytes(text);
  return keyText(key.subarray(0, key.lastIndexOf(0x2f) + 1));
}
