import { decodeClusterName } from './keys/cluster-name.ts';
import { clusterPrefix } from './keys/object-key.ts';

/** A full snapshot with the cluster name that its manifest records. */
interface NamedFull {
  /** The cluster name in the manifest. */
  cluster: string;
  timeline: number;
  createdAtMs: number;
  cause: string;
}

/**
 * Decides why a repository folder has fulls whose manifests name another cluster. Returns the former name if the folder was renamed or
 * copied as a whole, and undefined if stray fulls were copied into it.
 *
 * After a rename, the names follow each other in time, with the present one last. A stray old full looks the same, except that it was taken
 * before its timeline began.
 * @param startedAtMs when a timeline began, by its record; undefined where there is none.
 */
export function formerName(
  cluster: string,
  fulls: readonly NamedFull[],
  startedAtMs: (timeline: number) => number | undefined,
): string | undefined {
  const ordered = fulls.toSorted((left, right) => left.createdAtMs - right.createdAtMs);
  const names = ordered.map((full) => full.cluster).filter((name, index, all) => name !== all[index - 1]);
  if (new Set(names).size !== names.length) return undefined;
  const isContinued = names.includes(cluster);
  if (!isContinued) return names.at(-1);
  const others = ordered.filter((full) => full.cluster !== cluster);
  const isOfTimeline = ({ timeline, createdAtMs, cause }: NamedFull): boolean =>
    cause === 'import' || (startedAtMs(timeline) ?? Infinity) <= createdAtMs;
  return names.at(-1) === cluster && others.every(isOfTimeline) ? names.at(-2) : undefined;
}

/** Adapts a record to the folder's present name, including its keys: pins, holds and proofs refer to objects by key. */
export function inPresentFolder<T extends { cluster: string }>(key: string, record: T): T {
  const cluster = decodeClusterName(key.slice(0, key.indexOf('/')));
  if (cluster === undefined || cluster === record.cluster) return record;
  const [former, present] = [clusterPrefix(record.cluster), clusterPrefix(cluster)];
  return { ...(withPrefix(record, former, present) as T), cluster };
}

function withPrefix(value: unknown, former: string, present: string): unknown {
  if (typeof value === 'string') return value.startsWith(former) ? present + value.slice(former.length) : value;
  if (Array.isArray(value)) return value.map((one) => withPrefix(one, former, present));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, withPrefix(one, former, present)]));
}
