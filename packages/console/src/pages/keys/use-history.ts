import type { History } from '@etcd-ops/http-api';
import { useInfiniteQuery } from '@tanstack/react-query';
import { ask, clusterPath } from '../base/api.ts';

const PAGE_VERSIONS = 50;

export interface StoredVersions {
  /** The versions, newest first. They are undefined until the first page has loaded. */
  versions: History['versions'] | undefined;
  /** Number of older versions that are not loaded yet. */
  older: number;
  error: Error | null;
  isFetching: boolean;
  readOlder: () => void;
  retry: () => void;
}

/** Reads the versions of a key in the backups, page by page. The changes of a Secret are hidden unless `reveals` is set. */
export function useHistory(
  cluster: string,
  wanted: { key: string; timeline: number | undefined; reveals: boolean },
): StoredVersions {
  const { key, timeline, reveals } = wanted;
  const { data, error, isFetching, fetchNextPage, refetch } = useInfiniteQuery({
    queryKey: ['history', cluster, wanted],
    queryFn: async ({ pageParam: before }) =>
      await ask<History>(clusterPath(cluster, 'history'), {
        key,
        timeline,
        before,
        limit: PAGE_VERSIONS,
        secrets: reveals ? undefined : 'hide',
      }),
    initialPageParam: undefined as number | undefined,
    getNextPageParam: ({ versions, older }) => (older > 0 ? versions.at(-1)?.revision : undefined),
    enabled: timeline !== undefined,
    // Cache the history briefly, because clicking a version opens a page that shows the same history.
    staleTime: 30_000,
    ...(reveals && { gcTime: 0 }),
  });
  return {
    versions: data?.pages.flatMap(({ versions }) => versions),
    older: data?.pages.at(-1)?.older ?? 0,
    error,
    isFetching,
    readOlder: () => void fetchNextPage(),
    retry: () => void refetch(),
  };
}
