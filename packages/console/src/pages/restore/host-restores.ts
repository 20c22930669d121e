import type { HostRestoreBody, HostRestorePlan, RestoreBody, RestoreHost } from '@etcd-ops/http-api';
import {
  keepPreviousData,
  useMutation,
  useQuery,
  type UseMutationResult,
  type UseQueryResult,
} from '@tanstack/react-query';
import { ApiProblem, ask, clusterPath } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
import { useKept } from '../base/use-kept.ts';
import {
  beginOnHosts,
  type Begun,
  correctedHost,
  type HostStart,
  planOn,
  type Send,
  startOn,
  withStart,
} from './begin-on-hosts.ts';
import { buildHostRestoreRequest } from './restore-request.ts';

export interface HostRestores {
  request: HostRestoreBody;
  /** The pool that the user entered for each member. */
  pools: ReadonlyMap<string, string>;
  setPool: (member: string, pool: string) => void;
  plan: UseQueryResult<HostRestorePlan>;
  begin: UseMutationResult<Begun, Error, HostRestorePlan>;
  /** The restore that was started. It is kept when the user changes the wizard's answers. */
  begun: Begun | undefined;
  /** Retries the restore of one member to the same revision as the others, with the host settings that are now in the form. */
  again: (host: RestoreHost) => Promise<void>;
}

/** Keeps the state of a restore on the members' hosts: fetches a plan whenever the input changes, and starts it on all hosts. */
export function useHostRestores(cluster: string, members: RestoreBody, isReady: boolean): HostRestores {
  const [typedPools, setPools] = useKept<readonly (readonly [string, string])[]>('pools', []);
  const pools = new Map(typedPools);
  const [begun, setBegun] = useKept<Begun | undefined>('hosts', undefined, (kept) => kept && revived(kept));
  const request = buildHostRestoreRequest(members, pools);
  const send: Send = async (route, body) => await ask(clusterPath(cluster, route), {}, body);
  const { language } = usePreferences();
  const plan = useQuery({
    queryKey: ['host-restore-plan', cluster, language, JSON.stringify(request)],
    queryFn: async () => await planOn(send, request),
    enabled: isReady,
    placeholderData: keepPreviousData,
    // Do not cache the plan, because each restore needs a new cluster token.
    gcTime: 0,
  });
  const begin = useMutation({
    mutationFn: async (shown: HostRestorePlan) => await beginOnHosts(send, request, shown),
    onSuccess: setBegun,
  });
  const again = async (host: RestoreHost): Promise<void> => {
    if (begun === undefined) return;
    const replace = (one: HostStart): void => setBegun((all) => all && withStart(all, one));
    const corrected = correctedHost(request, host);
    replace({ host: corrected });
    replace(await startOn(send, begun, corrected));
  };
  const setPool = (member: string, pool: string): void => setPools((typed) => [...new Map(typed).set(member, pool)]);
  return { request, pools, setPool, plan, begin, begun, again };
}

/**
 * Recreates the error objects of a restore after a page reload. The state was saved as JSON, which preserves only an error's `problem`
 * field. A request that was still pending at the reload also gets an error, because its response will never arrive.
 */
function revived(begun: Begun): Begun {
  const starts = begun.starts.map((start): HostStart => {
    if (start.id !== undefined) return start;
    const { problem } = (start.error ?? {}) as Partial<ApiProblem>;
    return { ...start, error: problem === undefined ? new TypeError('No answer') : new ApiProblem(problem) };
  });
  return { ...begun, starts };
}
