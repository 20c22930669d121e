import type { RestoreBody, RestorePlan } from '@etcd-ops/http-api';
import { comparePositions } from '@etcd-ops/texts';
import {
  keepPreviousData,
  useMutation,
  useQuery,
  type UseMutationResult,
  type UseQueryResult,
} from '@tanstack/react-query';
import { useEffect } from 'react';
import { ask, clusterPath } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
import { useTimeline } from '../base/queries.ts';
import { useKept } from '../base/use-kept.ts';

interface BegunRestore {
  id: string;
  plan: RestorePlan;
  /** The request as JSON, which identifies the restore. */
  requestJson: string;
}

export interface Restore {
  plan: UseQueryResult<RestorePlan>;
  begin: UseMutationResult<BegunRestore, Error, RestorePlan>;
  /** The restore that was started for the current request, if any. */
  begun: BegunRestore | undefined;
  /** Forgets a failed restore, so that it can begin again. */
  reset: () => void;
}

/** Keeps the state of the restore wizard: fetches a plan whenever the request changes, and starts the restore. */
export function useRestore(cluster: string, request: RestoreBody, isReady: boolean): Restore {
  const requestJson = JSON.stringify(request);
  const [begunRestores, setBegunRestores] = useKept<readonly BegunRestore[]>('restores', []);
  const { language } = usePreferences();
  const plan = useQuery({
    queryKey: ['restore-plan', cluster, language, requestJson],
    queryFn: async () => await ask<RestorePlan>(clusterPath(cluster, 'restore-plan'), {}, request),
    enabled: isReady,
    placeholderData: keepPreviousData,
    // Do not cache the plan, because each restore needs a new cluster token.
    gcTime: 0,
  });
  const begin = useMutation({
    mutationFn: async (shown: RestorePlan) => {
      // Restore the point in time that the plan showed, even if the cluster has changed since.
      const { revision, timeline, token } = shown;
      const body = { ...request, revision, timeline, token };
      const { id } = await ask<{ id: string }>(clusterPath(cluster, 'restores'), {}, body);
      return { id, plan: shown, requestJson };
    },
    onSuccess: (one) => setBegunRestores((others) => [...others, one]),
  });
  const begun = begunRestores.find((one) => one.requestJson === requestJson);
  return { plan, begin, begun, reset: () => setBegunRestores(begunRestores.filter((one) => one !== begun)) };
}

/** Plans a restore of the newest backup again when a newer backup has arrived, unless the restore has begun. */
export function useFollowedPlan(
  cluster: string,
  restore: { plan: UseQueryResult<{ revision: number; timeline: number }>; begun: unknown } | undefined,
): void {
  const newest = useTimeline(cluster).data?.newest;
  const { data, refetch } = restore?.plan ?? {};
  const isOld = restore?.begun === undefined && comparePositions(newest, data) > 0;
  useEffect(() => {
    if (isOld) void refetch?.({ cancelRefetch: false });
  }, [isOld, newest?.revision, refetch]);
}
