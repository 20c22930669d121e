import type { LiveMembers } from '@etcd-ops/http-api';
import { useQuery } from '@tanstack/react-query';
import { ask } from '../base/api.ts';
import { useRepeated, type Repeated } from '../base/use-repeated.ts';
import { LIVE_MS, livePath } from './use-live.ts';

/** Asks the members of the running cluster, again and again. */
export function useMembers(cluster: string, enabled = true): Repeated<LiveMembers> {
  const query = useQuery({
    queryKey: ['live-members', cluster],
    queryFn: async () => await ask<LiveMembers>(livePath(cluster, '/members')),
    refetchInterval: LIVE_MS,
    enabled,
  });
  return useRepeated(query);
}
