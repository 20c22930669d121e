import type { ClusterDetails, HealthProblem } from '@etcd-ops/http-api';
import { useMemo } from 'react';
import { ApiProblem } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
import type { Present } from '../base/use-present.ts';
import { withLastAnswers } from '../live/last-answers.ts';
import { useLive } from '../live/use-live.ts';
import { useMembers } from '../live/use-members.ts';

export interface SeenMembers extends Pick<ClusterDetails, 'members' | 'alarms'> {
  /** The number of further members that were not polled, because the console has no address for them. */
  unasked: number;
  /** When the members were last polled, or 0 if they never were. */
  seenMs: number;
  /** Whether the members have stopped responding since `seenMs`. */
  isUnknown: boolean;
  /** Whether the console's own first poll is still pending. */
  isAsking: boolean;
  /** The problems that the console found by polling etcd itself, after the watcher service's most recent poll. */
  problems: readonly HealthProblem[];
}

/**
 * Returns the state of the etcd members. Both the watcher service and the console poll the members, and the newer of the two results is
 * used. The watcher's result may be two minutes old.
 */
export function useSeenMembers(cluster: string, { data: details, isOld }: Present<ClusterDetails>): SeenMembers {
  const { language } = usePreferences();
  const reach = useLive(cluster);
  const isReached = reach.data === undefined ? reach.error instanceof ApiProblem : reach.data.state === 'live';
  const live = useMembers(cluster, isReached);
  const watchedMs = Date.parse(details?.seenAt ?? '') || 0;
  const own = live.data?.members.length !== 0 && live.dataUpdatedAt > watchedMs ? live.data : undefined;
  const { members = [], alarms = [] } = own ?? details ?? {};
  const awaited = isReached ? live : reach;
  // A status below 500 means that the request was rejected, not that the members are down.
  const hasFailed = live.error instanceof ApiProblem && live.error.problem.status >= 500;
  const problems = (live.isOld ? undefined : live.data?.problems?.[language]) ?? [];
  // Show a fault that the console has found only until the watcher service polls etcd again. If the watcher does not see the fault, then
  // the fault lies in the connection between the console and etcd.
  const faults = hasFailed ? 'request' : problems.map(({ id }) => id).join();
  const noticedMs = useMemo(() => (faults === '' ? 0 : Date.now()), [faults]);
  const isNews = noticedMs > watchedMs;
  return {
    members: withLastAnswers(members, details),
    alarms,
    unasked: own?.unasked.length ?? 0,
    seenMs: own === undefined ? watchedMs : live.dataUpdatedAt,
    isUnknown: own === undefined ? details?.isSilent === true || isOld || (hasFailed && isNews) : live.isOld,
    isAsking: awaited.data === undefined && awaited.error === null,
    problems: isNews ? problems : [],
  };
}
