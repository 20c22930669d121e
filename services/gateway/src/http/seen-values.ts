// Lists the values that each kind of response shows, for the `values` of a route's declaration.
import type { History, SearchPage, Value } from '@etcd-ops/actions/browse/schemas';
import type {
  LiveChange,
  LiveChanges,
  LivePrefixDeleted,
  LiveValue,
  LiveWriteAnswer,
} from '@etcd-ops/actions/live/schemas';
import type { RollbackSummary } from '@etcd-ops/http-api';

/** A value that a user was shown. */
export interface SeenValue {
  key: string;
  /** The revision that wrote the value, or else one at which the key had it. A restorer of version 0.11 does not always report it. */
  revision: number | undefined;
}

/** Lists the values in a response, or in one event of a stream. */
export type ListValues = (answer: never, request: never) => SeenValue[];

interface AskedKey {
  query: { key: string };
}

export function valuesInComparison({ value, since, isHidden }: Value, { query: { key } }: AskedKey): SeenValue[] {
  if (isHidden === true) return [];
  return [since, value].flatMap((one) => (one === undefined ? [] : [{ key, revision: one.modRevision }]));
}

export function valuesInLiveValue({ value, isHidden }: LiveValue, { query: { key } }: AskedKey): SeenValue[] {
  return value === undefined || isHidden ? [] : [{ key, revision: value.modRevision }];
}

/** The changed fields of a version also show a part of the version before it, which may be on the next page. */
export function valuesInHistory({ versions }: Pick<History, 'versions'>, { query: { key } }: AskedKey): SeenValue[] {
  return versions.flatMap(({ revision, changes }, index) => {
    if (changes.length === 0) return [];
    return [versions[index + 1]?.revision ?? revision - 1, revision].map((one) => ({ key, revision: one }));
  });
}

/** A match without an excerpt counts too, because it confirms a part of the value. */
export function valuesInSearch({ keys, modRevisions = [] }: SearchPage): SeenValue[] {
  return keys.map((key, index) => ({ key, revision: modRevisions[index] }));
}

export function valuesInChanges({ changes }: LiveChanges): SeenValue[] {
  return changes.filter(({ action, text }) => action !== 'deleted' && text !== undefined);
}

export function valuesInRollbackPlan({ changes }: RollbackSummary): SeenValue[] {
  return changes.flatMap(({ key, diff, diffRevisions = [undefined] }) =>
    diff === undefined ? [] : diffRevisions.map((revision) => ({ key, revision })),
  );
}

/** The response to a write has the previous values, so that the user can undo it. */
export function valuesInUndo(
  answer: LiveWriteAnswer | LivePrefixDeleted,
  { body }: { body: { changes?: LiveChange[] } },
): SeenValue[] {
  if (answer.outcome !== 'done') return [];
  const expected = new Map(body.changes?.map(({ key, expect }) => [key, expect]));
  return answer.undo
    .filter(({ put }) => put !== undefined)
    .map(({ key }) => ({ key, revision: expected.get(key) ?? answer.revision - 1 }));
}
