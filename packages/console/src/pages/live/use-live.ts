import type { LiveState } from '@etcd-ops/http-api';
import { useQuery, type QueryClient } from '@tanstack/react-query';
import { ask, clusterPath } from '../base/api.ts';
import { useRepeated, type Repeated } from '../base/use-repeated.ts';
import { askAgainMs } from './ask-again.ts';

/** How often the page looks for changes in the running cluster. */
export const LIVE_MS = 4_000;

export type Live = Extract<LiveState, { state: 'live' }>;

export function livePath(cluster: string, rest = ''): string {
  return clusterPath(cluster, `live${rest}`);
}

/** Polls the state of the running cluster. The state is `none` if the console's server has no access to that etcd. */
export function useLive(cluster: string): Repeated<LiveState> {
  const query = useQuery({
    queryKey: ['live', cluster],
    queryFn: async () => await ask<LiveState>(livePath(cluster)),
    refetchInterval: ({ state }) => (state.data?.state === 'none' ? askAgainMs(state.data) : LIVE_MS),
    refetchOnWindowFocus: true,
    // Do not cache the response. The page reads keys at the revision in the response, and a cached revision would be outdated on a later
    // visit.
    gcTime: 0,
  });
  return useRepeated(query);
}

/** Invalidates all cached queries about the running cluster. */
export function refreshLive(queries: QueryClient): void {
  void queries.invalidateQueries({ predicate: ({ queryKey }) => String(queryKey[0]).startsWith('live') });
}
