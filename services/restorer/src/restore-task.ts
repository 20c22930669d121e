import { hostname } from 'node:os';
import { join } from 'node:path';
import { applyClusterRestore, describeChosen, nextStep, describeWarnings } from '@etcd-ops/actions/restore';
import { writeStartFile } from '@etcd-ops/actions/start-files';
import { defineSummary, TaskOutcome, type RestoreTask, type TaskContext } from '@etcd-ops/bus';
import {
  finishKilledRestore,
  finishKilledSnapshot,
  isBeingRestored,
  writeSignedSnapshot,
  writtenLeases,
  type RestoreAroundReport,
  distinctWarnings,
  warningsAtStage,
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
  type RestoreSource,
  type TaskPlan,
} from './restore-plan.ts';

/** The start files in a restore's receipt. Other users may be able to edit the receipt, so its file names must not allow path traversal. */
const startTextsSchema = z.array(z.record(z.string().regex(/^etcd[\w.-]+$/), z.string()));

/** The result in a restore receipt: a summary, which another version may have written, and the contents of the start files. */
type ReceiptResult = object & { startTexts?: unknown };

export interface RestoreTaskOptions {
  roots: readonly string[];
  /** How long the restored files are kept. If it is absent or 0, they never expire. */
  expiryMs?: number;
  /** Opens the backups. It is called only if the restore has not been done yet. If the result has no `access`, the reply has no `steps`. */
  openSource: () => Promise<RestoreSource & { access?: RestorerAccess }>;
  context: Pick<TaskContext, 'signal' | 'progress'>;
}

/**
 * Restores into the directories that the task names, which must be below `roots`. The paths were already checked when the request arrived.
 * They are checked again, because a task can be queued without a request, and because a symlink may have changed in the meantime.
 *
 * A receipt file with the task's id and result is written with the data. If NATS delivers the task again, the worker reports the result
 * from that file.
 */
export async function runRestoreTask(task: RestoreTask, options: RestoreTaskOptions): Promise<TaskOutcome<'restore'>> {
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
 * Handles a redelivered restore task. A task is redelivered if its worker was killed after creating the directories, or has lost its
 * connection but is still running. Returns the result of a finished restore, `working` for a restore that is still running, and undefined
 * if the restore still has to be done.
 */
export async function findUnreportedRestore(
  task: RestoreTask,
  roots: readonly string[],
): Promise<TaskOutcome<'restore'> | 'working' | undefined> {
  if (task.refusal !== undefined) return undefined;
  return await withPinnedTargets(task.dataDirs, roots, async (dataDirs) => {
    const file = snapshotFileOf(task, dataDirs);
    const targets = file === undefined ? dataDirs : [{ member: dataDirs[0]!.member, dataDir: file }];
    // `finishKilledRestore` and `finishKilledSnapshot` return the result from the receipt, if the restore got far enough to be completed.
    if (await isBeingRestored(targets, task.id)) return 'working';
    const summary =
      file === undefined ? await finishKilledRestore(dataDirs, task.id) : await finishKilledSnapshot(file, task.id);
    return summary && (await finishRestore(task, summary, roots));
  });
}

/**
 * Writes the start files, which configure each restored member. They are written after the data, so a failed restore leaves no start files.
 * Their contents are also saved in the restore's receipt file. If this worker is killed after writing the data, the next worker writes the
 * start files from the receipt.
 */
async function finishRestore(
  task: RestoreTask,
  { startTexts, ...summary }: ReceiptResult,
  roots: readonly string[],
): Promise<TaskOutcome<'restore'>> {
  if (task.startFiles === undefined) return TaskOutcome.of('restore', summary);
  const texts = startTextsSchema.length(task.dataDirs.length).parse(startTexts);
  const folders = startDirectoriesOf(task).map((dataDir, index) => ({ member: task.dataDirs[index]!.member, dataDir }));
  await withPinnedTargets(folders, roots, async (pinned) => {
    for (const [index, { dataDir: folder }] of pinned.entries()) {
      for (const [name, text] of Object.entries(texts[index]!)) await writeStartFile(folder, name, text);
    }
  });
  return TaskOutcome.of('restore', summary);
}

/** Explains how to start etcd on the restored files. It is used if the reply has no `steps`. */
function describeNext(task: RestoreTask, { members, otherMembers, hasOtherMembers }: TaskPlan): string {
  const { cluster, dataDirs, startFiles, startDataDir } = task;
  if (task.snapshotFile === true) {
    return `Next: pass ${SNAPSHOT_NAME} to \`etcdutl snapshot restore\` on each host, or to the restore procedure of your distribution.`;
  }
  const steps = [nextStep(dataDirs, startFiles !== undefined).en];
  if (otherMembers.length > 0) steps.push('Restore the other members with the requests in the field "otherMembers".');
  if (hasOtherMembers && members.initialCluster.length === 1) {
    steps.push(
      `The restored data is for a single-member cluster. If you copy it to several hosts, each host forms a separate cluster. To restore all members of ${cluster}, set "allMembers":true.`,
    );
  } else if (!hasOtherMembers) {
    steps.push('Stop all old members first.');
  }
  if (startFiles !== undefined) {
    const startPath = startDataDir ?? 'the same path as on this host (set "startDataDir" to change it)';
    steps.push(
      `The generated files for starting etcd expect the data at ${startPath}. If you start etcd with its existing settings instead, copy only the subdirectory "member" of the restored data to the etcd host.`,
    );
  }
  steps.push(
    'The files must be owned by the user that runs etcd. If the systemd unit has User=etcd, run chown -R etcd: on the data directory.',
  );
  return steps.join(' ');
}

/** Returns the path of the snapshot file to write, or undefined for a restore of data directories. */
function snapshotFileOf(task: RestoreTask, [first]: readonly Target[]): string | undefined {
  return task.snapshotFile === true && first !== undefined ? join(first.dataDir, SNAPSHOT_NAME) : undefined;
}

/** Plans the restore, and writes the data directories or the snapshot file. `dataDirs` are the task's directories, opened through /proc. */
async function restoreInto(
  dataDirs: Target[],
  task: RestoreTask,
  { access, ...source }: RestoreSource & { access?: RestorerAccess },
  { context: { signal, progress }, expiryMs = 0 }: RestoreTaskOptions,
): Promise<ReceiptResult> {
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
  const backlogWarning = warningsAtStage(plan.warnings, 'restored').find(({ id }) => id === 'changesNotStored');
  let expiresAt: string | undefined;
  // The summary is built for the receipt and again for the result, and both must have the same expiry time.
  const buildSummary = (report: Omit<RestoreAroundReport, 'phaseMs'>): ReceiptResult => {
    if (expiryMs > 0) expiresAt ??= new Date(Date.now() + expiryMs).toISOString();
    const step = access && recoverStep(task, taskPlan, report.plan, access);
    const leases = writtenLeases(report.leases, changes.leases);
    const summary = defineSummary('restore', {
      ...(backlogWarning && { missing: backlogWarning.text }),
      requestId: task.requestId,
      timeline: report.timeline,
      revision: report.revision,
      full: report.full.key,
      deltas: report.deltas,
      rowsAppended: report.rowsAppended,
      bytesFetched: report.bytesFetched,
      databaseBytes: report.databaseBytes,
      dataDirs: task.dataDirs.map(({ dataDir }) => dataDir),
      ...(task.snapshotFile !== true && { clusterId: report.clusterId.toString(16) }),
      leases: { ...leases, unknown: leases.unknown.map((id) => BigInt.asUintN(64, id).toString(16)) },
      ...describeChosen({ ...report, beforeDelete, freshness }),
      ...(taskPlan.otherMembers.length > 0 && { otherMembers: taskPlan.otherMembers }),
      damaged: report.damaged,
      ...describeWarnings(distinctWarnings(report.warnings, taskPlan.warnings)),
      ...(startFiles.length > 0 && { startFiles, startNotes }),
      next: step?.advice ?? `${describeNext(task, taskPlan)} The restored files are on ${hostname()}.`,
      ...(step && { steps: [step.line] }),
      // `expiresAt` tells the requester when the restored directories will be deleted if they stay unused.
      ...(expiresAt !== undefined && { expiresAt }),
    });
    return { ...summary, startTexts: startFiles.length > 0 ? startTexts : undefined };
  };
  const clusterOptions = {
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
    const receipt = { id: task.id, resultOf: buildSummary };
    return buildSummary(await applyClusterRestore(planned, { ...clusterOptions, dataDirs, receipt }, context));
  }
  const { member } = dataDirs[0]!;
  // Report the path that the user requested, and not the internal path below /proc/self/fd.
  const path = join(task.dataDirs[0]!.dataDir, SNAPSHOT_NAME);
  return await writeSignedSnapshot(file, {
    id: task.id,
    signal,
    restore: async (dataDir) =>
      await applyClusterRestore(
        planned,
        { ...clusterOptions, dataDirs: [{ member, dataDir }], isForFile: true },
        context,
      ),
    resultOf: (report, written) => ({
      ...buildSummary(report),
      ...defineSummary('restore', { file: { path, ...written } }),
    }),
  });
}
