import { hostRestoreRequest, type PlanAnswer } from '@etcd-ops/bus';
import { newClusterToken } from '@etcd-ops/core';
import type { HostRestoreBody, HostRestorePlan, HostRestoreStart, RestoreHost } from '@etcd-ops/http-api';
import {
  bumpField,
  parseRestoreChanges,
  equivalentCommand,
  summarizePlan,
  type CommandReach,
} from './restore-request.ts';

/**
 * Builds the NATS request `etcdops.plan` for a member that is restored on its own host. `body` is the restore form that the user
 * submitted, and `pool` selects the restorer services on that host.
 */
export function hostPlanRequest(
  cluster: string,
  body: HostRestoreBody,
  { member, pool, dataDir }: RestoreHost,
): object {
  const { revision, timeline, isWatched, initialCluster } = body;
  return {
    cluster,
    pool,
    ...parseRestoreChanges(body),
    initialCluster,
    dataDirs: [{ member, dataDir }],
    ...(revision === undefined ? {} : { revision }),
    ...(timeline === undefined ? {} : { timeline }),
    ...bumpField(isWatched, body),
  };
}

/** Builds the `etcdops.restore` request for the restorer on one member's host. `continuesAt` is the bumped revision, if any. */
export function hostStartRequest(cluster: string, start: HostRestoreStart): ReturnType<typeof hostRestoreRequest> {
  const { revision, timeline, continuesAt, token = 'etcd-ops', initialCluster, host } = start;
  const state = { cluster, revision, timeline };
  const bumped = continuesAt === undefined ? {} : { bumped: { by: continuesAt - revision, revision: continuesAt } };
  return hostRestoreRequest({ ...state, ...bumped }, host, {
    initialCluster,
    token,
    changes: parseRestoreChanges(start),
  });
}

interface PlanContext extends CommandReach {
  cluster: string;
  body: HostRestoreBody;
  /** Duration of the last test restore of this cluster. */
  restoreMs: number | undefined;
}

/** Converts the restorer service's plan into the console's preview, which includes the equivalent command for each host. */
export function describeHostRestore(plan: PlanAnswer, context: PlanContext): HostRestorePlan {
  const { cluster, body, restoreMs, ...reach } = context;
  const { initialCluster, hosts } = body;
  // Use the time estimate for one member, because the hosts restore in parallel.
  const summary = summarizePlan(plan, restoreMs);
  const { revision, timeline, continuesAt } = summary;
  const token = newClusterToken();
  const state = {
    revision,
    timeline,
    token,
    changes: body.changes ?? {},
    ...(continuesAt === undefined ? {} : { continuesAt }),
  };
  const commands = hosts.map((host) =>
    equivalentCommand(hostStartRequest(cluster, { ...state, initialCluster, host }), reach),
  );
  return { ...summary, token, commands };
}
