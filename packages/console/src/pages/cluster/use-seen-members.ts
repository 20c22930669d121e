import type { ClusterDetails, HealthProblem } from '@etcd-ops/http-api';
import { useMemo } from 'react';
import { ApiProblem } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
import type { Present } from '../base/use-present.ts';
import { withLastAnswers } from '../live/last-answers.ts';
import { useLive } from '../live/use-live.ts';
import { useMembers } from '../live/use-members.ts';

export interface SeenMembers extends Pick<ClusterDetails, 'members' | 'alarms'> {
  /** When they were asked; 0 if never. */
  seenMs: number;
  /** They have not answered since. */
  isUnknown: boolean;
  /** The first answer to the console's own poll is outstanding. */
  isAsking: boolean;
  /** What that poll has found since the watcher's last one. */
  problems: readonly HealthProblem[];
}

/** Returns the newer of two observations: that of the watcher, which may be two minutes old, and the console's own. */
export function useSeenMembers(cluster: string, { data: details, isOld }: Present<ClusterDetails>): SeenMembers {
  const { language } = usePreferences();
  const reach = useLive(cluster);
  const isReached = reach.data === undefined ? reach.error instanceof ApiProblem : reach.data.state === 'live';
  const live = useMembers(cluster, isReached);
  const watchedMs = Date.parse(details?.seenAt ?? '') || 0;
  const own = live.data?.members.length !== 0 && live.dataUpdatedAt > watchedMs ? live.data : undefined;
  const { members = [], alarms = [] } = own ?? details ?? {};
  const awaited = isReached ? live : reach;
  // A status below 500 is a refusal, which says nothing of the members.
  const hasFailed = live.error instanceof ApiProblem && live.error.problem.status >= 500;
  const problems = (live.isOld ? undefined : live.data?.problems?.[language]) ?? [];
  // A fault counts until the watcher has looked, too. If the watcher does not find it, it lies between the console and etcd.
  const faults = hasFailed ? 'request' : problems.map(({ id }) => id).join();
  const noticedMs = useMemo(() => (faults === '' ? 0 : Date.now()), [faults]);
  const isNews = noticedMs > watchedMs;
  return {
    members: withLastAnswers(members, details),
    alarms,
    seenMs: own === undefined ? watchedMs : live.dataUpdatedAt,
    isUnknown: own === undefined ? details?.isSilent === true || isOld || (hasFailed && isNews) : live.isOld,
    isAsking: awaited.data === undefined && awaited.error === null,
    problems: isNews ? problems : [],
  };
}
