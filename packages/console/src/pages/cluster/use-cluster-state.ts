import type { ClusterDetails } from '@etcd-ops/http-api';
import { keepPreviousData } from '@tanstack/react-query';
import { ask, clusterPath } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
import { usePresent, type Present } from '../base/use-present.ts';

const REFRESH_MS = 3_000;

/** Polls what the services report of a cluster: its problems, members and tasks. */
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
