import type { HostRestoreBody, HostRestorePlan, HostRestoreStart, RestoreHost } from '@etcd-ops/http-api';

/** Sends a request about the cluster to the HTTP API. */
export type Send = <Answer>(route: string, body: object) => Promise<Answer>;

/** The restore request for one member. It has an id if it was accepted, an error if it was rejected, and neither while pending. */
export interface HostStart {
  host: RestoreHost;
  id?: string;
  error?: Error;
}

/** A restore that was started on the members' hosts: the common plan, and the request to each host. */
export interface Begun {
  plan: HostRestorePlan;
  initialCluster: string;
  starts: readonly HostStart[];
}

export async function planOn(send: Send, request: HostRestoreBody): Promise<HostRestorePlan> {
  return await send<HostRestorePlan>('host-restore-plan', request);
}

/** Starts the restore of every member on its own host. All members are restored to the point in time that the user saw in the preview. */
export async function beginOnHosts(
  send: Send,
  request: HostRestoreBody,
  { revision, timeline }: Pick<HostRestorePlan, 'revision' | 'timeline'>,
): Promise<Begun> {
  // Plan the restore again. The restored cluster must start at a revision (`continuesAt`) above all revisions that clients have seen, and
  // clients may have seen newer revisions since the preview.
  const plan = await planOn(send, { ...request, revision, timeline });
  const { initialCluster, hosts } = request;
  const starts = hosts.map(async (host) => await startOn(send, { plan, initialCluster }, host));
  return { plan, initialCluster, starts: await Promise.all(starts) };
}

/** Starts or retries the restore of one member. All members use the same restore plan, so that they get the same data. */
export async function startOn(send: Send, begun: Omit<Begun, 'starts'>, host: RestoreHost): Promise<HostStart> {
  const { plan, initialCluster } = begun;
  const { revision, timeline, continuesAt, token } = plan;
  const state = { revision, timeline, token, ...(continuesAt === undefined ? {} : { continuesAt }) };
  const body: HostRestoreStart = { ...state, initialCluster, host };
  try {
    const { id } = await send<{ id: string }>('host-restores', body);
    return { host, id };
  } catch (error) {
    // Return the error instead of throwing it, so that the restores on the other hosts continue.
    return { host, error: error as Error };
  }
}

/** Updates a member's data directory and pool from the form, because the user may have corrected them after a failure. */
export function correctedHost({ hosts }: Pick<HostRestoreBody, 'hosts'>, host: RestoreHost): RestoreHost {
  return hosts.find(({ member }) => member === host.member) ?? host;
}

export function withStart(begun: Begun, one: HostStart): Begun {
  return { ...begun, starts: begun.starts.map((other) => (other.host.member === one.host.member ? one : other)) };
}
