import type { LiveMembers } from '@etcd-ops/http-api';
import { useQueryClient } from '@tanstack/react-query';
import { ask } from '../base/api.ts';
import { usePresent, type Present } from '../base/use-present.ts';
import { withLastAnswers } from './last-answers.ts';
import { LIVE_MS, livePath } from './use-live.ts';

/** Polls the status of the running cluster's members. */
export function useMembers(cluster: string, enabled = true): Present<LiveMembers> {
  const queries = useQueryClient();
  return usePresent({
    queryKey: ['live-members', cluster],
    queryFn: async ({ queryKey }): Promise<LiveMembers> => {
      const { data, dataUpdatedAt = 0 } = queries.getQueryState<LiveMembers>(queryKey) ?? {};
      const answer = await ask<LiveMembers>(livePath(cluster, '/members'));
      const earlier = data && { members: data.members, seenAt: new Date(dataUpdatedAt).toISOString() };
      return { ...answer, members: withLastAnswers(answer.members, earlier) };
    },
    refetchInterval: LIVE_MS,
    enabled,
  });
}
