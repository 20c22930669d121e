import type { Timeline } from '@etcd-ops/http-api';
import { useEffect, useState, type ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { adjust, type ClusterRoute } from '../base/route.ts';
import { DAY_MS } from '../base/times.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { burstRoute, useActivity } from './use-activity.ts';

/**
 * Finds the deletion that explains a loss of keys, and redirects to the key browser at the revision just before that deletion. It picks the
 * largest deletion between the second-newest full snapshot and the time `lost`. If there is no deletion, it redirects to the cluster's
 * overview.
 */
export function FindLoss({
  route: { cluster, lost },
  timeline,
}: {
  route: ClusterRoute;
  timeline: Timeline;
}): ReactNode {
  const texts = useTexts();
  // The range is computed once, so that a refreshed timeline does not restart the search.
  const [view] = useState(() => {
    const toMs = Date.parse(lost ?? '') || Date.now();
    const fullTimesMs = timeline.fulls.map(({ time }) => Date.parse(time ?? '')).filter((timeMs) => timeMs <= toMs);
    return { fromMs: fullTimesMs.at(-2) ?? toMs - DAY_MS, toMs };
  });
  const { data, error, refetch } = useActivity(cluster, view, { timeline: undefined, enabled: true });
  useEffect(() => {
    if (data === undefined) return;
    // The bursts are sorted by size. `adjust` replaces the current URL.
    const [largest] = data.bursts;
    adjust(largest === undefined ? { page: 'timeline', cluster } : burstRoute(cluster, 'keys', largest));
  }, [cluster, data]);
  return (
    <main className="page">
      <h1>{texts.keys}</h1>
      {error === null ? (
        <Waiting>{texts.findingDeletion}</Waiting>
      ) : (
        <Failure error={error} onRetry={() => void refetch()} />
      )}
    </main>
  );
}
