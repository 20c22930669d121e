import type { Activity, Selection, Timeline } from '@etcd-ops/http-api';
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { ask, clusterPath } from '../base/api.ts';
import type { ClusterRoute } from '../base/route.ts';
import { isStillInPlace, STEPS, type View } from './view.ts';

/** A spike of deletions. `before` is the last revision before it, and `under` is the common prefix of its keys. */
export type Burst = Activity['bursts'][number];

/** Fetches the writes and deletes of a time span, and refetches them when new changes in that span are backed up. */
export function useActivity(
  cluster: string,
  view: View,
  { timeline, enabled }: { timeline: Timeline | undefined; enabled: boolean },
): UseQueryResult<Activity> {
  const span = { from: new Date(view.fromMs).toISOString(), to: new Date(view.toMs).toISOString(), steps: STEPS };
  const newest = timeline?.newest;
  const canStillGrow = Date.parse(newest?.time ?? '') <= view.toMs;
  return useQuery({
    // The newest revision is part of the key only while new backups can still fall into the span.
    queryKey: ['activity', cluster, span, canStillGrow ? newest?.revision : 0],
    queryFn: async () => await ask<Activity>(clusterPath(cluster, 'activity'), span),
    enabled,
    // Keep showing the previous bars of the same cluster while the new ones load.
    placeholderData: (last, query) =>
      last !== undefined && query?.queryKey[1] === cluster && isStillInPlace(last, view) ? last : undefined,
    staleTime: Infinity,
  });
}

/** Returns the route of the page that shows the keys just before a deletion, or of the page that previews undeleting them. */
export function burstRoute(
  cluster: string,
  page: 'keys' | 'undelete',
  { before, namespace, under, select }: Burst,
): ClusterRoute {
  // Without a selection, use the namespace or the prefix.
  const keys: Selection = select ?? (namespace === undefined ? { prefix: under } : { namespace });
  return { page, cluster, at: `${before.revision}@${before.timeline}`, select: JSON.stringify(keys) };
}
