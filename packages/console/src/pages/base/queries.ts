import type { Cluster, Moment, Opening, Timeline } from '@etcd-ops/http-api';
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { useState } from 'react';
import { ask, clusterPath, momentPath } from './api.ts';
import { askedTime } from './asked-times.ts';
import { useRepeated, type Repeated } from './use-repeated.ts';

const TIMELINE_POLL_MS = 15_000;
const DAEMON_POLL_MS = 3_000;
const OPENING_POLL_MS = 300;

/** Fetches the list of clusters. That of a daemon is polled, because their source changes when the daemon stops or becomes active. */
export function useClusters(): UseQueryResult<Cluster[]> {
  return useQuery({
    queryKey: ['clusters'],
    queryFn: async () => (await ask<{ clusters: Cluster[] }>('clusters')).clusters,
    refetchInterval: ({ state: { data } }) =>
      data?.length === 0 || data?.[0]?.isOfDaemon === true ? DAEMON_POLL_MS : false,
  });
}

/** Polls the overview of a cluster's backups: restorable ranges, full snapshots, gaps and pins. */
export function useTimeline(cluster: string): Repeated<Timeline> {
  const query = useQuery({
    queryKey: ['timeline', cluster],
    queryFn: async () => await ask<Timeline>(clusterPath(cluster, 'timeline')),
    refetchInterval: TIMELINE_POLL_MS,
    refetchOnWindowFocus: true,
    // Do not cache the response. Pages use its newest backup as "now", so a cached response would show an outdated state on a later visit.
    gcTime: 0,
  });
  return useRepeated(query);
}

/** Fetches the details of a point in time. `at` is its id, `revision@timeline`. */
export function useMoment(cluster: string, at: string | undefined): UseQueryResult<Moment> {
  const [revision, timeline] = (at ?? '').split('@');
  return useQuery({
    queryKey: ['moment', cluster, at],
    queryFn: async () => {
      const [path, time] = [clusterPath(cluster, 'moments'), askedTime(cluster, at!)];
      const byTime = time === undefined ? undefined : await ask<Moment>(path, { time });
      // Later backups may have changed what the time selects.
      return byTime !== undefined && byTime.id === at ? byTime : await ask<Moment>(path, { revision, timeline });
    },
    enabled: at !== undefined,
    staleTime: Infinity,
  });
}

/** Asks the server to restore a point in time so that its keys can be read, and polls the progress. */
export function useOpening(cluster: string, at: string | undefined): UseQueryResult<Opening> {
  return useQuery({
    queryKey: ['opening', cluster, at],
    queryFn: async () => await ask<Opening>(momentPath(cluster, at!)),
    enabled: at !== undefined,
    // Polling stops after a failure, because another request would restart the work. Only the user retries.
    refetchInterval: ({ state: { status, data } }) =>
      status === 'success' && data?.state === 'opening' ? OPENING_POLL_MS : false,
    staleTime: Infinity,
  });
}

/** Returns the id of the point in time that was newest when the page opened. It stays fixed, so that new backups do not change the page. */
export function useNow(timeline: Timeline | undefined): string | undefined {
  const [now, setNow] = useState<string>();
  const newest = timeline?.newest;
  if (now === undefined && newest !== undefined) {
    const id = `${newest.revision}@${newest.timeline}`;
    setNow(id);
    return id;
  }
  return now;
}
