import { posix } from 'node:path';
import { fetchV2Names } from '@etcd-ops/actions/recover';
import { v2Warning } from '@etcd-ops/actions/restore';
import type { TaskPlan } from '../resources/task-plan.ts';
import type { TaskRun } from '../tasks/task-run.ts';

/** Lists the v2 keys of an etcd that runs with --enable-v2. Returns undefined if it has none, and an empty list if they cannot be read. */
export async function findV2Keys(run: TaskRun, target: TaskPlan['target']): Promise<string[] | undefined> {
  if (target !== 'SameCluster') return [];
  const { endpoints, tls } = await run.operator.context.etcd.accessOf(run.cluster());
  const names = (await Promise.all(endpoints.map((endpoint) => fetchV2Names(endpoint, tls)))).find(Boolean);
  return names?.length === 0 ? undefined : (names ?? []);
}

/**
 * Explains how to save the keys of etcd's v2 API after a restore. They are in the old data, which the restore moved into the folder `aside`
 * on the first member's volume.
 */
export function describeV2Keys({ v2Keys, members }: Pick<TaskPlan, 'v2Keys' | 'members'>, aside = ''): string[] {
  if (v2Keys === undefined) return [];
  const { data, wal } = members![0]!;
  const { text } = v2Warning(v2Keys, {
    dataDir: posix.join(data.path, aside),
    walDir: wal && posix.join(wal.path, aside),
  });
  return [`${text} Run that command in a pod that mounts ${data.claim} in the same way as etcd does.`];
}
