import type { Deleted, DeletedQuery, Timeline } from '@etcd-ops/http-api';
import { accidentInWords, deletionInWords, type Language, type NamedDeletion } from '@etcd-ops/texts';
import { keepPreviousData, useQuery, type UseQueryResult } from '@tanstack/react-query';
import { ask, clusterPath } from '../base/api.ts';
import { hrefOf } from '../base/route.ts';
import { readableKey } from '../keys/readable.ts';
import type { Burst } from '../timeline/use-activity.ts';
import type { ComparedDeletion } from './use-standings.ts';

const DEFAULT_REGISTRY = '/registry';

export type Deletion = Deleted['deletions'][number] & {
  /** For an accident, the deletion that gives it its name. */
  part?: NamedDeletion;
};

/**
 * Fetches the deletions, and refetches them after each new backup. A query that includes routine deletions (`routine`), such as expired
 * leases, is not refetched, because it reads every delta.
 */
export function useDeleted(
  cluster: string,
  { newest }: Timeline,
  query: DeletedQuery | undefined,
): UseQueryResult<Deleted> {
  return useQuery({
    queryKey: ['deleted', cluster, query, query?.routine ?? newest?.revision],
    queryFn: async () => await ask<Deleted>(clusterPath(cluster, 'deleted'), { ...query }),
    enabled: query !== undefined && newest !== undefined,
    placeholderData: keepPreviousData,
  });
}

/** Describes what was deleted, and adds the Kubernetes registry prefix if it is not the default. */
export function wordsOf(deletion: Deletion, language: Language): string {
  const { id, accident, part, registryPrefix = DEFAULT_REGISTRY } = deletion;
  const registrySuffix = registryPrefix === DEFAULT_REGISTRY ? '' : ` (${registryPrefix})`;
  const isAccidentWithoutName = id === accident?.id && part === undefined;
  return readableKey(
    (isAccidentWithoutName ? accidentInWords(accident.parts) : deletionInWords(part ?? deletion))[language] +
      registrySuffix,
  );
}

/** Returns the accident that a deletion belongs to, as a single `Deletion`. Other deletions are returned as they are. */
export function accidentOrDeletion(deletion: Deletion): Deletion {
  const { before: _, accident, ...rest } = deletion;
  // The accident's fields, such as its id and its counts, replace those of the deletion.
  return accident === undefined
    ? deletion
    : { ...rest, ...accident, accident, part: { ...deletion, moreDeletions: accident.parts - 1 } };
}

/** Returns the URL of the page that previews undoing a deletion. `present` is the number of the cluster's current timeline. */
export function undoHref(cluster: string, present: number, { id, revision, timeline = present }: Deletion): string {
  return hrefOf({ page: 'undelete', cluster, at: `${revision}@${timeline}`, select: JSON.stringify({ deletion: id }) });
}

/** How long before a burst to search for its deletion. A deletion is dated by its first key, which may be shortly before the burst. */
const SEARCH_MARGIN_MS = 60_000;

/** Returns a function that finds the deletion of a burst. It returns undefined while that is not possible. */
export function useBurstDeletions(
  cluster: string,
  timeline: Timeline,
  bursts: readonly Burst[],
): (burst: Burst) => ComparedDeletion | undefined {
  const sinceMs = Math.min(...bursts.map(({ time }) => Date.parse(time))) - SEARCH_MARGIN_MS;
  const query = bursts.length === 0 ? undefined : { since: new Date(sinceMs).toISOString(), limit: 1_000 };
  const { data, isPlaceholderData } = useDeleted(cluster, timeline, query);
  return ({ deletion: id, before }) => {
    if (data === undefined || id === undefined) return undefined;
    const listed = data.deletions.find((one) => one.id === id);
    if (listed !== undefined || (isPlaceholderData && before.timeline === data.timeline)) return listed;
    // The list leaves out a deletion that a restore to an earlier time has skipped, so only a comparison shows what became of its keys.
    return { id, revision: before.revision, timeline: before.timeline, state: 'unknown', back: 0, lasting: 0 };
  };
}
