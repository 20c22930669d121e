import { isDeepStrictEqual } from 'node:util';
import type { ClusterSpec } from '@etcd-ops/bus';
import { isPlain } from '../fleet-defaults.ts';

export interface FieldChange {
  path: string[];
  before?: unknown;
  after?: unknown;
}

/**
 * Lists every field that differs between two specs. A list is compared as a whole, except `destinations`, whose entries are matched by
 * name.
 */
export function compareSpecs(before: ClusterSpec, after: ClusterSpec): FieldChange[] {
  return compare(withNamedDestinations(before), withNamedDestinations(after), []);
}

function withNamedDestinations({ destinations = [], ...spec }: ClusterSpec): unknown {
  return { ...spec, destinations: Object.fromEntries(destinations.map(({ name, ...rest }) => [name, rest])) };
}

function compare(before: unknown, after: unknown, path: string[]): FieldChange[] {
  if (isDeepStrictEqual(before, after)) return [];
  const [left, right] = [before ?? {}, after ?? {}];
  if (!isPlain(left) || !isPlain(right)) return [{ path, before, after }];
  const [old, next] = [new Map(Object.entries(left)), new Map(Object.entries(right))];
  return [...new Set([...old.keys(), ...next.keys()])].flatMap((key) =>
    compare(old.get(key), next.get(key), [...path, key]),
  );
}
