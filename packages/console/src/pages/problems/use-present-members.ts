import type { HealthProblem } from '@etcd-ops/http-api';
import { ApiProblem } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
import { useClusterState } from '../cluster/use-cluster-state.ts';
import { useClusters } from '../base/queries.ts';
import { useLive } from '../live/use-live.ts';
import { useMembers } from '../live/use-members.ts';

const OUTAGES = new Set(['split', 'no-quorum', 'quorum-unknown', 'etcd-unreachable']);

export interface PresentMembers {
  answering: string[];
  problems: HealthProblem[];
  /** The problems that keep the cluster from serving. */
  outages: HealthProblem[];
}

/** Returns the current state of the members. If the console's server cannot reach them, it uses the watcher's last observation. */
export function usePresentMembers(cluster: string, enabled = true): PresentMembers {
  const { language } = usePreferences();
  const hasWatcher = useClusters().data?.find(({ name }) => name === cluster)?.source === 'fleet';
  const { data: watcherState, isOld: isWatcherOld } = useClusterState(cluster, enabled && hasWatcher);
  // Without a quorum, the request of `useLive` gets an error response, but the members can still be polled.
  const liveState = useLive(cluster);
  const canPoll =
    liveState.data === undefined ? liveState.error instanceof ApiProblem : liveState.data.state !== 'none';
  const { data: polled, isOld: isPollOld } = useMembers(cluster, enabled && canPoll);
  const freshPoll = isPollOld ? undefined : polled;
  // If our own poll has failed, or the watcher's result is stale or empty, no member counts as responding.
  const members =
    freshPoll?.members ??
    (isPollOld || isWatcherOld || watcherState?.isSilent === true ? [] : watcherState?.members) ??
    [];
  const reported = watcherState?.cluster.problems ?? [];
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
