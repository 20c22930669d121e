import { stagedName } from '@etcd-ops/actions/restore';
import { stepMs } from '../tasks/steps.ts';
import type { TaskRun } from '../tasks/task-run.ts';
import { MemberPods } from './member-pods.ts';
import { findStatefulSet } from './plan-restore.ts';
import { isSettled, restoreId, VolumeJobs } from './volume-jobs.ts';
import { removalCommand } from './volume-space.ts';

/** How long to wait for the pods of the step Fill to end. A deleted pod ends within 30 seconds, unless its node is gone. */
const FILL_END_MS_MAX = 45_000;
/** Timeout for removing the restored data. It also limits the retries after errors, for example while an admission webhook is down. */
const DISCARD_MS_MAX = 180_000;

/**
 * Removes the data that an aborted restore wrote, because the original etcd needs that disk space to start. etcd is down in the meantime,
 * so the timeouts are short. Call it repeatedly: it returns undefined while the removal runs, and then the warnings about data that may
 * remain, which are none after a complete removal.
 */
export async function discardFills(run: TaskRun): Promise<string[] | undefined> {
  const { statefulSetUid, members = [] } = run.status.plan ?? {};
  const leftoverWarnings = [
    `The volumes may still have the folder ${stagedName(restoreId(run))}. To remove it: ${removalCommand(run)}.`,
  ];
  if (stepMs(run) > DISCARD_MS_MAX) return leftoverWarnings;
  const set = await findStatefulSet(run);
  // Leave the volumes alone unless this is still the planned StatefulSet, and no member can be using them.
  if (set === undefined || set.metadata.uid !== statefulSetUid || set.spec.replicas !== 0) return leftoverWarnings;
  if ((await new MemberPods(run.operator.api, set, members).existing()).length > 0) return leftoverWarnings;
  const jobs = new VolumeJobs(run);
  await jobs.removeStep('fill');
  const isFilling = await jobs.isRunning('fill');
  if (isFilling && stepMs(run) < FILL_END_MS_MAX) return undefined;
  const state = await jobs.ensure('discard', set);
  if (!isSettled(run, state)) return undefined;
  // A pod of the step Fill that still runs may write the folder again.
  return state.done === members.length && !isFilling ? [] : leftoverWarnings;
}
