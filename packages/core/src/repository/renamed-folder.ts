import { decodeClusterName } from './keys/cluster-name.ts';
import { clusterPrefix } from './keys/object-key.ts';

interface NamedFull {
  /** The cluster name in the manifest. */
  cluster: string;
  timeline: number;
  createdAtMs: number;
  cause: string;
}

/**
 * Determines why a repository has full snapshots whose manifests name another cluster. Returns the former name if the whole folder was
 * renamed or copied, and undefined if stray snapshots were copied into it.
 *
 * After a rename, all snapshots with the former name are older than those with the current name. A stray snapshot can be older too. It is
 * recognised because it was taken before the start of the timeline whose folder it is in.
 * @param startedAtMs Returns when a timeline began according to its record, or undefined if there is no record.
 */
export function formerName(
  cluster: string,
  fulls: readonly NamedFull[],
  startedAtMs: (timeline: number) => number | undefined,
): string | undefined {
  const oldestFirst = fulls.toSorted((left, right) => left.createdAtMs - right.createdAtMs);
  // The names in the order in which they were used, such as [old, new].
  const namesOverTime = oldestFirst.map((full) => full.cluster).filter((name, index, all) => name !== all[index - 1]);
  // A name that comes back after another name cannot be explained by a rename.
  if (new Set(namesOverTime).size !== namesOverTime.length) return undefined;
  const hasCurrentName = namesOverTime.includes(cluster);
  // The folder was renamed, and no snapshot has been taken since.
  if (!hasCurrentName) return namesOverTime.at(-1);
  const withFormerName = oldestFirst.filter((full) => full.cluster !== cluster);
  const belongsToItsTimeline = ({ timeline, createdAtMs, cause }: NamedFull): boolean =>
    // An imported snapshot may be older than its timeline.
    cause === 'import' || (startedAtMs(timeline) ?? Infinity) <= createdAtMs;
  return namesOverTime.at(-1) === cluster && withFormerName.every(belongsToItsTimeline)
    ? namesOverTime.at(-2)
    : undefined;
}

/** Gives a record the current cluster name after its repository folder was renamed. Object keys inside it are updated too. */
export function inPresentFolder<T extends { cluster: string }>(key: string, record: T): T {
  const cluster = decodeClusterName(key.slice(0, key.indexOf('/')));
  if (cluster === undefined || cluster === record.cluster) return record;
  const [former, present] = [clusterPrefix(record.cluster), clusterPrefix(cluster)];
  return { ...(withPrefix(record, former, present) as T), cluster };
}

/** Replaces the prefix in every string inside a JSON value. */
function withPrefix(value: unknown, former: string, present: string): unknown {
  if (typeof value === 'string') return value.startsWith(former) ? present + value.slice(former.length) : value;
  if (Array.isArray(value)) return value.map((one) => withPrefix(one, former, present));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, withPrefix(one, former, present)]));
}
