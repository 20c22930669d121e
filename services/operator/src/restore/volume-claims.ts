import type { PlannedMember } from '../resources/task-plan.ts';
import type { TaskRun } from '../tasks/task-run.ts';
import { bytesOfQuantity, corePath } from './stateful-set.ts';

interface Claim {
  spec?: { accessModes?: string[] };
  status?: { capacity?: { storage?: string } };
}

export function claimsOf({ data, wal = data }: PlannedMember): string[] {
  return [...new Set([data.claim, wal.claim])];
}

/** Returns the nominal size of a claim, if it is bound. The disk of a local volume may be larger or smaller. */
export async function capacityOf(run: TaskRun, claim: string): Promise<number | undefined> {
  return bytesOfQuantity((await fetchClaim(run, claim))?.status?.capacity?.storage);
}

/** Returns whether a Job on the same node can mount a member's volumes while the member's pod is running. */
export async function admitsSecondPod(run: TaskRun, member: PlannedMember): Promise<boolean> {
  const claims = await Promise.all(claimsOf(member).map((claim) => fetchClaim(run, claim)));
  return !claims.some((claim) => claim?.spec?.accessModes?.includes('ReadWriteOncePod'));
}

async function fetchClaim({ task, operator }: TaskRun, name: string): Promise<Claim | undefined> {
  return await operator.api.get<Claim>(`${corePath(task.metadata.namespace, 'persistentvolumeclaims')}/${name}`);
}
