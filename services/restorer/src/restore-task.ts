import { join } from 'node:path';
import { applyClusterRestore, describeChosen, planClusterRestore } from '@etcd-ops/actions/restore';
import type { RestoreTask, TaskContext, TaskOutcome } from '@etcd-ops/bus';
import {
  finishKilledRestore,
  finishKilledSnapshot,
  isBeingRestored,
  parseInitialCluster,
  readInventory,
  sameRevisionHint,
  writeSignedSnapshot,
  writtenLeases,
  type Identities,
  type ObjectStore,
  type RestoreAroundReport,
} from '@etcd-ops/core';
import { withPinnedTargets, type Target } from './pinned-targets.ts';

const SNAPSHOT_NAME = 'snapshot.db';

/** What a restore reads from. */
export interface RestoreSource {
  store: ObjectStore;
  identities?: Identities | undefined;
}

export interface RestoreTaskOptions {
  roots: readonly string[];
  /** Opened only when a restore is necessary. */
  openSource: () => Promise<RestoreSource>;
  context: Pick<TaskContext, 'signal' | 'progress'>;
}

/**
 * Restores into the directories that the task names. The roots are checked again: the task may not come from a checked request, and a link
 * may have changed since.
 */
export async function runRestoreTask(
  task: RestoreTask,
  { roots, openSource, context }: RestoreTaskOptions,
): Promise<TaskOutcome> {
  return await withPinnedTargets(task.dataDirs, roots, async (dataDirs) => ({
    summary: await restoreInto(dataDirs, task, await openSource(), context),
  }));
}

/**
 * A restore is delivered again when its worker was killed after the directories appeared, or lost its connection and still runs. Reports a
 * finished restore, and leaves a running one alone.
 */
export async function findUnreportedRestore(
  task: RestoreTask,
  roots: readonly string[],
): Promise<TaskOutcome | 'working' | undefined> {
  return await withPinnedTargets(task.dataDirs, roots, async (dataDirs) => {
    const file = snapshotFileOf(task, dataDirs);
    const places = file === undefined ? dataDirs : [{ member: dataDirs[0]!.member, dataDir: file }];
    if (await isBeingRestored(places, task.id)) return 'working';
    const summary =
      file === undefined ? await finishKilledRestore(dataDirs, task.id) : await finishKilledSnapshot(file, task.id);
    return summary && { summary };
  });
}

/** Undefined for a restore of data directories. */
function snapshotFileOf(task: RestoreTask, [first]: readonly Target[]): string | undefined {
  return task.snapshotFile === true && first !== undefined ? join(first.dataDir, SNAPSHOT_NAME) : undefined;
}

async function restoreInto(
  dataDirs: Target[],
  task: RestoreTask,
  { store, identities }: RestoreSource,
  { signal, progress }: RestoreTaskOptions['context'],
): Promise<Record<string, unknown>> {
  progress({ phase: 'plan', bytesDone: 0 });
  const initialCluster = parseInitialCluster(task.initialCluster);
  const inventory = await readInventory(store, task.cluster, { signal });
  await using planned = await planClusterRestore(task, {
    backups: { kind: 'repository', store, inventory, identities },
    signal,
  });
  const { beforeDelete, changes, plan } = planned;
  const summaryOf = (report: Omit<RestoreAroundReport, 'phaseMs'>): Record<string, unknown> => {
    const leases = writtenLeases(report.leases, changes.leases);
    return {
      requestId: task.requestId,
      timeline: report.timeline,
      revision: report.revision,
      full: report.full.key,
      deltas: report.deltas,
      rowsAppended: report.rowsAppended,
      bytesFetched: report.bytesFetched,
      databaseBytes: report.databaseBytes,
      dataDirs: task.dataDirs.map(({ dataDir }) => dataDir),
      leases: { ...leases, unknown: leases.unknown.map((id) => BigInt.asUintN(64, id).toString(16)) },
      ...describeChosen({ ...report, beforeDelete }),
      damaged: report.damaged,
      warnings: [
        ...report.warnings,
        ...sameRevisionHint({
          restored: task.dataDirs.length,
          members: initialCluster.length,
          isNamed: ['revision', 'snapshot'].includes(task.to.kind),
          ask: `"revision":${report.revision},"timeline":${report.timeline}`,
        }),
      ].map(String),
    };
  };
  const members = { initialCluster, token: task.token };
  const context = {
    signal,
    onProgress: (phase: string, bytesDone: number, bytesTotal: number) =>
      progress({ phase, bytesDone, bytesTotal, revision: plan.revision, timeline: plan.timeline }),
  };
  const file = snapshotFileOf(task, dataDirs);
  if (file === undefined) {
    const receipt = { id: task.id, resultOf: summaryOf };
    return summaryOf(await applyClusterRestore(planned, { ...members, dataDirs, receipt }, context));
  }
  const { member } = dataDirs[0]!;
  // Users know the path that they asked for, not the pinned one.
  const path = join(task.dataDirs[0]!.dataDir, SNAPSHOT_NAME);
  return await writeSignedSnapshot(file, {
    id: task.id,
    signal,
    restore: async (dataDir) =>
      await applyClusterRestore(planned, { ...members, dataDirs: [{ member, dataDir }] }, context),
    resultOf: (report, written) => ({ ...summaryOf(report), file: { path, ...written } }),
  });
}
