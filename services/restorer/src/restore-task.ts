import { hostname } from 'node:os';
import { join } from 'node:path';
import { applyClusterRestore, describeChosen, nextStep, describeWarnings } from '@etcd-ops/actions/restore';
import { writeStartFile } from '@etcd-ops/actions/start-files';
import type { RestoreTask, TaskContext, TaskOutcome } from '@etcd-ops/bus';
import {
  finishKilledRestore,
  finishKilledSnapshot,
  isBeingRestored,
  writeSignedSnapshot,
  writtenLeases,
  type RestoreAroundReport,
  distinctWarnings,
} from '@etcd-ops/core';
import { z } from 'zod';
import { withPinnedTargets, type Target } from './pinned-targets.ts';
import { recoverStep, type RestorerAccess } from './recover-step.ts';
import { errorOfFailure } from './request-errors.ts';
import {
  assertTargetsAllowed,
  planMoment,
  planTask,
  SNAPSHOT_NAME,
  startDirectoriesOf,
  describeWatches,
  type RestoreSource,
  type TaskPlan,
} from './restore-plan.ts';

/** The start files in a receipt. Other users may be able to edit a receipt, so its file names must not lead out of their folder. */
const startTextsSchema = z.array(z.record(z.string().regex(/^etcd[\w.-]+$/), z.string()));

export interface RestoreTaskOptions {
  roots: readonly string[];
  /** Without it, or with 0, the restore never expires. */
  expiryMs?: number;
  /** Opened only when a restore is necessary. Without `access`, the reply has no steps. */
  openSource: () => Promise<RestoreSource & { access?: RestorerAccess }>;
  context: Pick<TaskContext, 'signal' | 'progress'>;
}

/**
 * Restores into the directories that the task names. They must be below `roots`, which is checked again here: the task may not come from a
 * checked request, and a symlink may have changed since. A receipt with the task's id and result is written with the data, so that a
 * redelivered task can report that result.
 */
export async function runRestoreTask(task: RestoreTask, options: RestoreTaskOptions): Promise<TaskOutcome> {
  const { roots, openSource } = options;
  if (task.refusal !== undefined) throw errorOfFailure(task.refusal);
  await assertTargetsAllowed(task, roots);
  return await withPinnedTargets(
    task.dataDirs,
    roots,
    async (dataDirs) =>
      await finishRestore(task, await restoreInto(dataDirs, task, await openSource(), options), roots),
  );
}

/**
 * A restore is delivered again when its worker was killed after the directories appeared, or lost its connection and still runs. Reports a
 * finished restore, and leaves a running one alone. It returns `working` for the latter, and undefined if the restore still has to be done.
 */
export async function findUnreportedRestore(
  task: RestoreTask,
  roots: readonly string[],
): Promise<TaskOutcome | 'working' | undefined> {
  if (task.refusal !== undefined) return undefined;
  return await withPinnedTargets(task.dataDirs, roots, async (dataDirs) => {
    const file = snapshotFileOf(task, dataDirs);
    const places = file === undefined ? dataDirs : [{ member: dataDirs[0]!.member, dataDir: file }];
    if (await isBeingRestored(places, task.id)) return 'working';
    const summary =
      file === undefined ? await finishKilledRestore(dataDirs, task.id) : await finishKilledSnapshot(file, task.id);
    return summary && (await finishRestore(task, summary, roots));
  });
}

/**
 * Writes the start files, which configure each restored member. They come after the data, so a failed restore leaves none. Their texts are
 * in the receipt, from which the next worker takes them if this one is killed in between.
 */
async function finishRestore(
  task: RestoreTask,
  { startTexts, ...summary }: Record<string, unknown>,
  roots: readonly string[],
): Promise<TaskOutcome> {
  if (task.startFiles === undefined) return { summary };
  const texts = startTextsSchema.length(task.dataDirs.length).parse(startTexts);
  const folders = startDirectoriesOf(task).map((dataDir, index) => ({ member: task.dataDirs[index]!.member, dataDir }));
  await withPinnedTargets(folders, roots, async (pinned) => {
    for (const [index, { dataDir: folder }] of pinned.entries()) {
      for (const [name, text] of Object.entries(texts[index]!)) await writeStartFile(folder, name, text);
    }
  });
  return { summary };
}

/** Says how to start etcd on the restored files, for a reply without steps. */
function describeNext(task: RestoreTask, { members, hasOtherMembers }: TaskPlan): string {
  const { cluster, dataDirs, startFiles, startDataDir } = task;
  if (task.snapshotFile === true) {
    return `Next: give ${SNAPSHOT_NAME} to \`etcdutl snapshot restore\` on each host, or to the restore procedure of your distribution.`;
  }
  const steps = [nextStep(dataDirs, startFiles !== undefined).en];
  if (hasOtherMembers && members.initialCluster.length === 1) {
    steps.push(
      `This is a cluster of one member: copies on several hosts would be separate clusters. "allMembers":true restores the members of ${cluster}.`,
    );
  } else if (!hasOtherMembers) {
    steps.push('Stop all old members first.');
  }
  if (startFiles !== undefined) {
    const place = startDataDir ?? 'the same path as here ("startDataDir" names another)';
    steps.push(
      `The start files expect the data at ${place}. A host that keeps its settings needs only the folder member.`,
    );
  }
  steps.push('The files must belong to the user of etcd: with User=etcd, run chown -R etcd: on the data directory.');
  return steps.join(' ');
}

/** Returns the path of the snapshot file to write, or undefined for a restore of data directories. */
function snapshotFileOf(task: RestoreTask, [first]: readonly Target[]): string | undefined {
  return task.snapshotFile === true && first !== undefined ? join(first.dataDir, SNAPSHOT_NAME) : undefined;
}

async function restoreInto(
  dataDirs: Target[],
  task: RestoreTask,
  { access, ...source }: RestoreSource & { access?: RestorerAccess },
  { context: { signal, progress }, expiryMs = 0 }: RestoreTaskOptions,
): Promise<Record<string, unknown>> {
  progress({ phase: 'plan', bytesDone: 0 });
  await using planned = await planMoment(task, source, { signal });
  const taskPlan = await planTask(task, planned, { isHere: true });
  const { startTexts, startNotes } = taskPlan;
  const startFiles = startDirectoriesOf(task).map((directory, index) => ({
    name: task.dataDirs[index]!.member,
    directory,
    files: Object.keys(startTexts[index]!),
  }));
  const { beforeDelete, changes, freshness, plan } = planned;
  const missing = plan.warnings.find(({ id }) => id === 'changesNotStored');
  let expiresAt: string | undefined;
  const summaryOf = (report: Omit<RestoreAroundReport, 'phaseMs'>): Record<string, unknown> => {
    if (expiryMs > 0) expiresAt ??= new Date(Date.now() + expiryMs).toISOString();
    const step = access && recoverStep(task, taskPlan, report.plan, access);
    const leases = writtenLeases(report.leases, changes.leases);
    return {
      ...(missing && { missing: missing.text }),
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
      ...describeChosen({ ...report, beforeDelete, freshness }),
      ...describeWatches(planned),
      damaged: report.damaged,
      ...describeWarnings(distinctWarnings(report.warnings, taskPlan.warnings)),
      ...(startFiles.length > 0 && { startFiles, startNotes, startTexts }),
      next: step?.advice ?? `${describeNext(task, taskPlan)} The restored files are on ${hostname()}.`,
      ...(step && { steps: [step.line] }),
      ...(expiresAt !== undefined && { expiresAt }),
    };
  };
  const members = {
    initialCluster: taskPlan.members.initialCluster,
    token: task.token,
    sha256: task.verify === 'sha256',
  };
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
