import type { Deleted, DeletedQuery, Timeline } from '@etcd-ops/http-api';
import { deletionInWords, type Language } from '@etcd-ops/texts';
import { keepPreviousData, useQuery, type UseQueryResult } from '@tanstack/react-query';
import { ask, clusterPath } from '../base/api.ts';
import { hrefOf } from '../base/place.ts';
import { readableKey } from '../keys/readable.ts';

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
