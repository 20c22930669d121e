import { keysNotRolledBack, rollbackFailure, type RollbackResult } from '../../rollback/index.ts';
import { missingKeys, undeleteFailure, type UndeleteResult } from '../index.ts';
import { ROOT } from './memory-objects.ts';

/**
 * Returns what a result says about each key, such as `{ 'configmaps/shop/a': 'create, refused !' }`. A `!` marks the keys that count as
 * missing. The entry `fails` is set if the run ends with a failure although none is marked, and `succeeds` in the opposite case.
 */
export function outcomeOf(result: UndeleteResult | RollbackResult): Record<string, string> {
  const isUndelete = 'returns' in result;
  const said = new Map<string, string[]>();
  const say = <Entry extends { key: string }>(
    entries: readonly Entry[] | undefined,
    wordOf: (entry: Entry) => string,
  ): void => {
    for (const one of entries ?? []) said.set(one.key, [...(said.get(one.key) ?? []), wordOf(one)]);
  };
  say<{ key: string; action: string }>(isUndelete ? result.returns : result.changes, ({ action }) => action);
  say(result.leftOut, ({ reason }) => reason);
  say(result.pendingDeletions, ({ action }) => `pending ${action}`);
  say(result.claims, ({ data }) => `data ${data}`);
  say(result.replacedClaims, () => 'replaced');
  say(result.volumes, ({ state }) => state);
  say(
    result.changedMeanwhile?.map((key) => ({ key })),
    () => 'changed meanwhile',
  );
  say(result.refused, () => 'refused');
  say(result.vanished, () => 'vanished');
  say(result.changedAgain, () => 'changed again');
  say(isUndelete ? [] : result.remaining, () => 'remaining');
  say(
    result.notFound?.map((key) => ({ key })),
    () => 'not found',
  );
  const missing = isUndelete ? missingKeys(result) : keysNotRolledBack(result);
  const fails = (isUndelete ? undeleteFailure(result) : rollbackFailure(result)) !== undefined;
  const entries = [...said].map(([key, words]): [string, string] => [
    key.replace(ROOT, ''),
    words.join(', ') + (missing.includes(key) ? ' !' : ''),
  ]);
  return {
    ...Object.fromEntries(entries),
    ...(fails !== missing.length > 0 && { [fails ? 'fails' : 'succeeds']: '!' }),
  };
}
