import { readUntil } from '@etcd-ops/core';
import type { Bus } from '../connection.ts';
import type { PlanAnswer, PlanRequest } from '../messages/api/plan-api.ts';
import { isPoolServed } from './served-pools.ts';
import type { RestoreChanges } from '../messages/restore-changes.ts';

/** Identifies the restore service on the host of one etcd member, and the directory that the service creates on that host. */
export interface HostRestore {
  member: string;
  /** The worker pool that routes the task to the restorer on that host. */
  pool: string;
  dataDir: string;
}

const POLLS_MAX = 6;
const POLL_PAUSE_MS = 500;

/**
 * Returns the worker pools in which no restore service is running. The check is repeated, because a service is briefly undetectable between
 * two of its pull requests to NATS.
 */
export async function poolsWithoutRestorer(bus: Bus, pools: readonly string[]): Promise<string[]> {
  let missing = [...pools];
  const read = async (): Promise<string[]> => {
    const served = await Promise.all(missing.map((pool) => isPoolServed(bus, { kind: 'restore', pool })));
    return (missing = missing.filter((_, index) => served[index] !== true));
  };
  return await readUntil(read, ({ length }) => length === 0, { everyMs: POLL_PAUSE_MS, attemptsMax: POLLS_MAX });
}

/**
 * Builds the request that restores one member on its host. Every member gets the same revision and revision bump, because the members of a
 * cluster must start with identical data.
 */
export function hostRestoreRequest(
  { cluster, revision, timeline, bumped }: Pick<PlanAnswer, 'cluster' | 'revision' | 'timeline' | 'bumped'>,
  { member, pool, dataDir }: HostRestore,
  { initialCluster, token, changes = {} }: { initialCluster: string; token: string; changes?: RestoreChanges },
): Omit<PlanRequest, 'passwordHashes'> {
  const { bump: _, safeBump: __, ...otherChanges } = changes;
  const bump = bumped === undefined ? { bump: false } : { bumpRevision: bumped.by, markCompacted: true };
  return {
    cluster,
    pool,
    initialCluster,
    token,
    revision,
    timeline,
    ...bump,
    ...otherChanges,
    dataDirs: [{ member, dataDir }],
  };
}
