import {
  type Bus,
  callApi,
  type HostRestore,
  hostRestoreRequest,
  type PlanAnswer,
  planAnswerSchema,
  restoreAnswerSchema,
  type RestoreChanges,
} from '@etcd-ops/bus';
import { awaitJob } from '@etcd-ops/actions';
import type { ProgressLine } from '../output/progress-line.ts';

const PLAN_TIMEOUT_MS = 70_000;

/** Returns what a restore of the newest state would choose. */
export async function planNewest(bus: Bus, cluster: string, changes: RestoreChanges): Promise<PlanAnswer> {
  const request = { cluster, ...changes, safeBump: true };
  return await callApi(bus, 'plan', request, { answer: planAnswerSchema, timeoutMs: PLAN_TIMEOUT_MS });
}

/**
 * Lets the restorer on each host create the directory of its member.
 * @returns the ids of the requests, in the order of the hosts.
 */
export async function requestRestores(
  bus: Bus,
  hosts: readonly HostRestore[],
  plan: PlanAnswer,
  membership: { initialCluster: string; token: string; changes: RestoreChanges },
): Promise<string[]> {
  return await Promise.all(
    hosts.map(async (host) => {
      const request = hostRestoreRequest(plan, host, membership);
      return (await callApi(bus, 'restore', request, { answer: restoreAnswerSchema })).id;
    }),
  );
}

/** @throws EtcdOpsError the failure of the first restore that fails, CANCELLED. */
export async function awaitRestores(
  bus: Bus,
  ids: readonly string[],
  { progress, signal }: { progress: ProgressLine; signal: AbortSignal },
): Promise<void> {
  const shares = ids.map(() => ({ done: 0, total: 0 }));
  const sum = (field: 'done' | 'total'): number => shares.reduce((all, share) => all + share[field], 0);
  await Promise.all(
    ids.map(async (id, index) => {
      await awaitJob(bus, id, {
        signal,
        onProgress: ({ phase, bytesDone, bytesTotal = 0 }) => {
          shares[index] = { done: bytesDone, total: bytesTotal };
          progress.update(phase, sum('done'), sum('total'));
        },
      });
    }),
  );
}
