import type { Fleet } from '@etcd-ops/http-api';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { ask } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
import { useRepeated, type Repeated } from '../base/use-repeated.ts';

const REFRESH_MS = 5_000;

function useFleetRequest(): { queryKey: string[]; queryFn: () => Promise<Fleet> } {
  return { queryKey: ['fleet', usePreferences().language], queryFn: async () => await ask<Fleet>('fleet') };
}

/** Polls the list of clusters. A cached list from an earlier visit is shown only together with the failure to refresh it. */
export function useFleet(): Repeated<Fleet> {
  const [openedMs] = useState(() => Date.now());
  const fleet = useRepeated(useQuery({ ...useFleetRequest(), refetchInterval: REFRESH_MS }));
  const isOld = fleet.error === null && fleet.dataUpdatedAt < openedMs - REFRESH_MS;
  return isOld ? { ...fleet, data: undefined } : fleet;
}

/** Returns the name of the cluster if the fleet has exactly one. It uses the answer that the browser has loaded with the page. */
export function useOnlyCluster(hasFleet: boolean): string | undefined {
  return useQuery({
    ...useFleetRequest(),
    enabled: hasFleet,
    select: ({ clusters }) => (clusters.length === 1 ? clusters[0]!.name : undefined),
    // Keeps the old data visible while a change of language reloads it.
    placeholderData: keepPreviousData,
  }).data;
}
