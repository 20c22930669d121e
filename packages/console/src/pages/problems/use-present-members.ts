import type { HealthProblem } from '@etcd-ops/http-api';
import { ApiProblem } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
import { useClusterState } from '../cluster/use-cluster-state.ts';
import { useClusters } from '../base/queries.ts';
import { useLive } from '../live/use-live.ts';
import { useMembers } from '../live/use-members.ts';

const OUTAGES = new Set(['split', 'no-quorum', 'quorum-unknown', 'etcd-unreachable']);

export interface PresentMembers {
  /** The names of the members that respond. */
  answering: string[];
  problems: HealthProblem[];
  /** The problems that keep the cluster from serving. */
  outages: HealthProblem[];
}

/** Returns the current state of the members. If the console's server cannot reach them, it uses the watcher's last observation. */
export function usePresentMembers(cluster: string, enabled = true): PresentMembers {
  const { language } = usePreferences();
  const isWatched = useClusters().data?.find(({ name }) => name === cluster)?.source === 'fleet';
  const { data: watched, isOld: isWatchedOld } = useClusterState(cluster, enabled && isWatched);
  // Without a quorum, the request for the cluster's state fails, but the members can still be polled.
  const liveState = useLive(cluster);
  const isReached =
    liveState.data === undefined ? liveState.error instanceof ApiProblem : liveState.data.state !== 'none';
  const { data: polled, isOld } = useMembers(cluster, enabled && isReached);
  const freshPoll = isOld ? undefined : polled;
  const members =
    freshPoll?.members ?? (isOld || isWatchedOld || watched?.isSilent === true ? [] : watched?.members) ?? [];
  const reported = watched?.cluster.problems ?? [];
  // Prefer the watcher service's report of the same problem, so that every page shows the same repair command.
  const problems =
    freshPoll?.problems?.[language].map((seen) => reported.find(({ message }) => message === seen.message) ?? seen) ??
    reported;
  return {
    answering: members.filter(({ answers }) => answers).map(({ name }) => name),
    problems,
    outages: problems.filter(({ id }) => OUTAGES.has(id)),
  };
}
