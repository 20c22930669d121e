import type { ClusterDetails, Moment, Timeline } from '@etcd-ops/http-api';
import { keepPreviousData } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { ask, clusterPath } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { usePresent, type Present } from '../base/use-present.ts';
import { Stale } from '../fleet/fleet-page.tsx';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Health } from './health.tsx';
import { Invariants } from './invariants.tsx';
import { Mirrors } from './mirrors.tsx';
import { Pins } from './pins.tsx';
import { Settings } from './settings.tsx';
import { Tasks } from './tasks.tsx';

const REFRESH_MS = 3_000;

export function useClusterState(cluster: string, enabled = true): Present<ClusterDetails> {
  const { language } = usePreferences();
  return usePresent({
    queryKey: ['state', cluster, language],
    queryFn: async () => await ask<ClusterDetails>(clusterPath(cluster, 'state')),
    refetchInterval: REFRESH_MS,
    enabled,
    // Keeps the old data visible while a change of language reloads it.
    placeholderData: keepPreviousData,
  });
}

/** Shows the state of the running cluster and its backup tasks, below the timeline. */
export function ClusterFacts(props: { cluster: string; timeline: Timeline; moment: Moment | undefined }): ReactNode {
  const { cluster, timeline, moment } = props;
  const texts = useTexts();
  const { data, error, refetch, dataUpdatedAt } = useClusterState(cluster);
  if (data === undefined) {
    return error === null ? (
      <Waiting>{texts.loading}</Waiting>
    ) : (
      <Failure error={error} onRetry={() => void refetch()} />
    );
  }
  return (
    <>
      {error !== null && <Stale error={error} sinceMs={dataUpdatedAt} onRetry={() => void refetch()} />}
      <div className="cluster-facts">
        <Health details={data} isOld={error !== null} />
        <Invariants cluster={error === null ? data.cluster : undefined} />
        <Mirrors mirrors={data.mirrors} />
        <Tasks cluster={cluster} tasks={data.tasks} onStart={() => void refetch()} />
        <Pins cluster={cluster} timeline={timeline} moment={moment} />
        <Settings cluster={cluster} />
      </div>
    </>
  );
}
