import { existsSync } from 'node:fs';
import { join, normalize } from 'node:path';
import {
  checkRestore,
  otherMemberRestores,
  otherMembersWarnings,
  refuseRelativeTime,
  planClusterRestore,
  TERM_FALLS,
  withBumpFor,
  type FormatOptions,
  type MemberPlan,
  type PlannedRestore,
  type WantedRestore,
} from '@etcd-ops/actions/restore';
import { fileName, planRestoredStarts, refuseTakenStartFiles, renderStartFiles } from '@etcd-ops/actions/start-files';
import { type Bus, flushEvents, type RestoreTask } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  type Identities,
  type ObjectStore,
  parseInitialCluster,
  readInventory,
  refuseOccupiedMember,
  type Warning,
} from '@etcd-ops/core';
import { formatMemberRequest } from './member-request.ts';
import { REQUEST_SURFACE, usage } from './request-errors.ts';
import { assertBelowRoots } from './restore-roots.ts';

export const SNAPSHOT_NAME = 'snapshot.db';

/** What a restore reads from. */
export interface RestoreSource {
  store: ObjectStore;
  identities?: Identities | undefined;
  /** The NATS connection, through which the backlog can be flushed. */
  bus?: Bus;
}

/** The members, warnings and start files of a restore task. Start files hold the configuration with which a restored member starts. */
export interface TaskPlan {
  /** The plan, with the revision bump for these members. */
  planned: PlannedRestore;
  members: MemberPlan;
  /** The requests that restore the remaining members. */
  otherMembers: { name: string; command: string }[];
  warnings: Warning[];
  /** True if the requested members differ from the members that are recorded in the backups. */
  hasOtherMembers: boolean;
  /** For each member, the contents of its start files by file name. It is empty if no start files were requested. */
  startTexts: Record<string, string>[];
  /** Notes for the user about where the settings in the members' start files come from. */
  startNotes: string[];
}

/** Formats the options that a warning suggests as JSON fields, such as `"allMembers":true`, and not as flags. */
const formatAsFields: FormatOptions = (options) => JSON.stringify(options).slice(1, -1);

/** Resolves the requested point in time to a revision and the backups that restore it, as `etcd-ops restore` does. */
export async function planMoment(
  wanted: WantedRestore & { cluster: string; destination?: string },
  { store, identities, bus }: RestoreSource,
  { flushMs, ...context }: { signal: AbortSignal; nowMs?: number; flushMs?: number | undefined },
): Promise<PlannedRestore> {
  const flush = { upTo: wanted.to, timeoutMs: flushMs, signal: context.signal };
  // Do not wait for the upload when reading a secondary store, which receives new deltas only with the next copy task.
  const unstored = bus && wanted.destination === undefined ? await flushEvents(bus, wanted.cluster, flush) : undefined;
  const inventory = await readInventory(store, wanted.cluster, { signal: context.signal });
  return await planClusterRestore(wanted, {
    backups: { kind: 'repository', store, inventory, identities, unstored },
    ...context,
  });
}

/**
 * Completes a restore plan with the same checks, warnings and start files as `etcd-ops restore`. It is used for the first reply to a
 * restore request, for `etcdops.plan`, and by the worker. `isPreview` marks a dry run, which does not check the decryption key.
 * @param typedTime The time as it was typed in the request.
 * @param isHere True if the restore uses the directories and decryption keys of this process, so that they can be checked.
 */
export async function planTask(
  task: RestoreTask,
  given: PlannedRestore,
  { isHere, isPreview = false, typedTime }: { isHere: boolean; isPreview?: boolean; typedTime?: string | undefined },
): Promise<TaskPlan> {
  const members = toMemberPlan(task);
  const isSnapshotFile = task.snapshotFile === true;
  const planned = withBumpFor(given, isSnapshotFile ? 'file' : { ...members, dataDirs: members.members });
  const format = formatMemberRequest(task);
  if (!isSnapshotFile) refuseRelativeTime(typedTime, { planned, members }, format);
  await checkRestore(planned, members, {
    directories: isHere && !isSnapshotFile,
    identity: isHere && !isPreview,
  });
  if (isHere) await refuseTakenTargets(task);
  const chosenMembers = {
    name: task.dataDirs[0]!.member,
    allMembers: task.dataDirs.length > 1,
    startFiles: task.startFiles,
  };
  // A snapshot file needs no member check, because its members are set when the file itself is restored.
  const memberWarnings = isSnapshotFile ? [] : otherMembersWarnings(planned, members, chosenMembers, formatAsFields);
  // A snapshot file cannot carry a raised Raft term, so it always gets that warning.
  const termWarnings = isSnapshotFile ? [TERM_FALLS] : [];
  const { starts = [], notes = [] } =
    task.startFiles === undefined ? {} : await planRestoredStarts(planned, members, task, REQUEST_SURFACE);
  return {
    planned,
    members,
    otherMembers: isSnapshotFile ? [] : otherMemberRestores(planned, members, format),
    warnings: [...memberWarnings, ...termWarnings],
    hasOtherMembers: memberWarnings.length > 0,
    startTexts: starts.map((start) => renderStartFiles(start, task.etcdImage)),
    startNotes: notes.map(({ en }) => en),
  };
}

/** Throws TARGET_OCCUPIED if a task's target files or directories already hold data. This check does not access the store. */
export async function refuseTakenTargets(task: RestoreTask): Promise<void> {
  if (task.snapshotFile === true) {
    const path = join(task.dataDirs[0]!.dataDir, SNAPSHOT_NAME);
    if (existsSync(path)) {
      throw new EtcdOpsError('TARGET_OCCUPIED', { message: `${path} already exists`, facts: { path } });
    }
    return;
  }
  for (const member of task.dataDirs) await refuseOccupiedMember(member);
  if (task.startFiles !== undefined) refuseTakenStartFiles(task.startFiles, toMemberPlan(task));
}

/** Throws TARGET_REFUSED for a target outside the restore roots, and USAGE if the start files would be inside a data directory. */
export async function assertTargetsAllowed(task: RestoreTask, roots: readonly string[]): Promise<void> {
  const dataPaths = task.dataDirs.flatMap(({ dataDir, walDir }) =>
    walDir === undefined ? [dataDir] : [dataDir, walDir],
  );
  const startPaths = startDirectoriesOf(task);
  for (const path of [...dataPaths, ...startPaths]) await assertBelowRoots(path, roots);
  const enclosingDataDir = dataPaths.find((path) =>
    startPaths.some((start) => `${start}/`.startsWith(normalize(`${path}/`))),
  );
  if (enclosingDataDir === undefined) return;
  throw usage({
    en: `The start files, which hold the settings for starting etcd, would be inside the restored directory ${enclosingDataDir}. Specify a different directory in startFiles`,
    zh: `启动文件会位于 ${enclosingDataDir} 之内：请在 startFiles 中指定其他目录`,
  });
}

/** Returns the folders of the start files, in the order of the members. */
export function startDirectoriesOf({ startFiles, dataDirs }: RestoreTask): string[] {
  return startFiles === undefined ? [] : dataDirs.map(({ member }) => join(startFiles, fileName(member)));
}

function toMemberPlan({ dataDirs, token, ...task }: RestoreTask): MemberPlan {
  const initialCluster = parseInitialCluster(task.initialCluster);
  const members = dataDirs.map((target) => {
    const spec = initialCluster.find(({ name }) => name === target.member);
    if (spec !== undefined) return { ...target, spec };
    throw usage({
      en: `The field initialCluster has no member ${target.member}`,
      zh: `initialCluster 中没有成员 ${target.member}`,
    });
  });
  return { initialCluster, token, members };
}
