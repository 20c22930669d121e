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
  /** The problems that the console found by polling etcd itself, after the watcher service's most recent poll. */
  problems: readonly HealthProblem[];
}

/**
 * Returns the state of the etcd members. Both the watcher service and the console poll the members, and the newer of the two results is
 * used. The watcher's result may be two minutes old.
 */
export function useSeenMembers(cluster: string, { data: details, isOld }: Present<ClusterDetails>): SeenMembers {
  const { language } = usePreferences();
  const liveState = useLive(cluster);
  // An error response means that the server has access to etcd, but that etcd is failing. The members can still be polled.
  const canPoll =
    liveState.data === undefined ? liveState.error instanceof ApiProblem : liveState.data.state === 'live';
  const memberPoll = useMembers(cluster, canPoll);
  const watcherSeenMs = Date.parse(details?.seenAt ?? '') || 0;
  // The console's own poll is used if it is newer than the watcher's, and has found members.
  const ownPoll =
    memberPoll.data?.members.length !== 0 && memberPoll.dataUpdatedAt > watcherSeenMs ? memberPoll.data : undefined;
  const { members = [], alarms = [] } = ownPoll ?? details ?? {};
  // A status below 500 means that the request was rejected, not that the members are down.
  const hasFailed = memberPoll.error instanceof ApiProblem && memberPoll.error.problem.status >= 500;
  const problems = (memberPoll.isOld ? undefined : memberPoll.data?.problems?.[language]) ?? [];
  // A fault that the console has found counts only until the watcher service polls etcd again. If the watcher does not see the fault, then
  // the fault lies in the connection between the console and etcd.
  const faultSignature = hasFailed ? 'request' : problems.map(({ id }) => id).join();
  // The time is taken anew only when the set of faults changes.
  const faultNoticedMs = useMemo(() => (faultSignature === '' ? 0 : Date.now()), [faultSignature]);
  const isFaultNewer = faultNoticedMs > watcherSeenMs;
  return {
    members: withLastAnswers(members, details),
    alarms,
    unasked: ownPoll?.unasked.length ?? 0,
    seenMs: ownPoll === undefined ? watcherSeenMs : memberPoll.dataUpdatedAt,
    isUnknown:
      ownPoll === undefined ? details?.isSilent === true || isOld || (hasFailed && isFaultNewer) : memberPoll.isOld,
    problems: isFaultNewer ? problems : [],
  };
}
