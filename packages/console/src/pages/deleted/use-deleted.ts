import type { Deleted, DeletedQuery, Timeline } from '@etcd-ops/http-api';
import { deletionInWords, type Language } from '@etcd-ops/texts';
import { keepPreviousData, useQuery, type UseQueryResult } from '@tanstack/react-query';
import { ask, clusterPath } from '../base/api.ts';
import { hrefOf } from '../base/place.ts';
import { readableKey } from '../keys/readable.ts';
import type { Burst } from '../timeline/use-activity.ts';

export type Deletion = Deleted['deletions'][number];

/** Reads the list again with each new backup; with routine only once, because that reads every delta. */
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

export function wordsOf(deletion: Deletion, language: Language): string {
  return readableKey(deletionInWords(deletion)[language]);
}

/** The address of the plan that undoes a deletion. */
export function undoHref(cluster: string, present: number, { id, revision, timeline = present }: Deletion): string {
  return hrefOf({ page: 'undelete', cluster, at: `${revision}@${timeline}`, select: JSON.stringify({ deletion: id }) });
}

/** A deletion that is dated by its first change may have begun a little before its bar. */
const EARLIER_MS = 60_000;

/** Returns a test of whether the keys of a deletion on the timeline exist again. */
export function useIsBack(cluster: string, timeline: Timeline, bursts: readonly Burst[]): (burst: Burst) => boolean {
  const sinceMs = Math.min(...bursts.map(({ time }) => Date.parse(time))) - EARLIER_MS;
  const query = bursts.length === 0 ? undefined : { since: new Date(sinceMs).toISOString(), limit: 1_000 };
  const { data } = useDeleted(cluster, timeline, query);
  return ({ before }) =>
    data?.timeline === before.timeline &&
    data.deletions.some(({ revision, state }) => revision === before.revision && state === 'back');
}
