import { expect } from 'vitest';
import type { VolumeReport } from '../../volume-job/volume-report.ts';
import type { ModelCluster } from './model-cluster.ts';

export const MB = 1_000_000;

/** Returns the last line of a Job that has measured a volume of 1,000 MB. */
export function reportLine(
  disk: Partial<VolumeReport['directories'][number]>,
  rest: Partial<VolumeReport> = {},
): string {
  const directories = [{ disk: 'one', totalBytes: 1_000 * MB, releasedBytes: 0, ...disk }];
  return `Done. ${JSON.stringify({ atMs: 0, hasData: true, directories, oldData: [], unlisted: 0, ...rest })}`;
}

/** Runs all parts without a failure, until the task has reached a phase or a step, or has ended. Returns its status. */
export async function runTo(cluster: ModelCluster, state: string) {
  const isThere = () => [cluster.task.status?.phase, cluster.task.status?.step].some((one) => one === state);
  for (let turn = 0; turn < 60 && !cluster.isOver && !isThere(); turn++) {
    cluster.advanceOthers();
    cluster.nowMs += 10_000;
    await cluster.reconcile();
  }
  expect(cluster.violations).toEqual([]);
  return cluster.task.status ?? {};
}
