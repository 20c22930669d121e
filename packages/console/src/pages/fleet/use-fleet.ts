import type { Fleet } from '@etcd-ops/http-api';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { ask } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
import { usePresent, type Present } from '../base/use-present.ts';

const REFRESH_MS = 5_000;

function useFleetRequest(): { queryKey: string[]; queryFn: () => Promise<Fleet> } {
  return { queryKey: ['fleet', usePreferences().language], queryFn: async () => await ask<Fleet>('fleet') };
}

/** Polls the list of clusters. */
export function useFleet(): Present<Fleet> {
  return usePresent({ ...useFleetRequest(), refetchInterval: REFRESH_MS });
}

/** Returns the name of the cluster if the fleet has exactly one. It uses the response that the browser preloaded with the page. */
export function useOnlyCluster(hasFleet: boolean): string | undefined {
  return useQuery({
    ...useFleetRequest(),
    enabled: hasFleet,
    select: ({ clusters }) => (clusters.length === 1 ? clusters[0]!.name : undefined),
    // Keeps the old data visible while a change of language reloads it.
    placeholderData: keepPreviousData,
  }).data;
}
