import {
  applyClusterRestore,
  applyRestoreToFile,
  chooseMembers,
  nextStep,
  otherMembersWarnings,
  parseOwner,
  planMemberDirectories,
  previewRestore,
  otherMemberRestores,
  refuseCompactedHistory,
  refuseRelativeTime,
  withBumpFor,
  asFlags,
  withWarnings,
  type MemberPlan,
  type PlannedRestore,
} from '@etcd-ops/actions/restore';
import { EtcdOpsError, isDefaultMember, type RestoreOptions as CoreRestoreOptions } from '@etcd-ops/core';
import { ownText } from '@etcd-ops/texts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { withProgress } from '../output/progress-line.ts';
import { formatMemberCommand } from './member-command.ts';
import { emitFile, emitPlan, emitReport } from './report.ts';
import { requireMembers } from './require-members.ts';
import { planSource } from './restore-source.ts';
import { asFlag } from './state-changes.ts';
import { emitText } from '../output/emit.ts';
import type { RestoreOptions } from './restore-flags.ts';

/**
 * Runs `etcd-ops restore`: plans the restore, prints the plan, restores the data and reports the result. A signal cancels the restore, and
 * removes everything that it has written.
 */
export async function runRestore(options: RestoreOptions): Promise<void> {
  const owner = options.owner === undefined ? undefined : parseOwner(options.owner);
  // Wrong member flags are refused before any backup is read.
  const given = planMemberDirectories(options);
  const isShared = given.members.length < given.initialCluster.length;
  const wanted = options.forMirror === undefined ? options : withoutBump(options);
  const { bump, bumpRevision, keepHistory } = wanted;
  refuseCompactedHistory({ bump, bumpRevision, keepHistory }, asFlag);
  using cancel = cancelOnSignal();
  await using source = await planSource(wanted, cancel.signal, { isShared });
  const { signal } = cancel;
  const { toFile, output } = options;
  if (toFile !== undefined) {
    const written = await withProgress(options.progress, (onProgress) =>
      applyRestoreToFile(source, toFile, { signal, onProgress }),
    );
    return emitFile(written, source, output);
  }
  await requireMembers(source, options, signal);
  const { members, recordedClientUrls } = chooseMembers(source, options);
  const planned = withBumpFor(source, { ...members, dataDirs: members.members });
  if (!options.plan) refuseRelativeTime(options.timeText, { planned, members }, formatMemberCommand);
  const otherMembers = otherMemberRestores(planned, members, formatMemberCommand);
  const plannedWithNotes = withMemberNotes(planned, members, options);
  // The code for start files is loaded only if needed. It imports the YAML library, which takes longer to load than a small restore takes
  // to run.
  const startFilesModule =
    (options.startFiles ?? options.memberConfig) === undefined ? undefined : await import('./start-files.ts');
  // The client URLs from the backups are only a default, which --client-urls overrides.
  const startOptions = recordedClientUrls === undefined ? options : { clientUrls: recordedClientUrls, ...options };
  const starts = (await startFilesModule?.planMemberStarts(members, plannedWithNotes, startOptions)) ?? [];
  if (options.plan) {
    const forecast = await previewRestore(plannedWithNotes, members, previewOptions(options, signal));
    return emitPlan({ ...forecast, otherMembers }, members, options);
  }

  const destination = {
    dataDirs: members.members,
    initialCluster: members.initialCluster,
    token: members.token,
    owner,
    sha256: options.verify === 'sha256',
    lastKeys: options.forMirror === undefined ? undefined : await lastKeysFor(options.forMirror, planned, options),
  };
  const report = await withProgress(options.progress, (onProgress) =>
    applyClusterRestore(plannedWithNotes, destination, { signal, onProgress }),
  );
  const startFiles = (await startFilesModule?.writeFiles(starts, options)) ?? [];
  emitReport(report, { ...plannedWithNotes, otherMembers }, { startFiles, output, verbose: options.verbose });
  const isCopy = (planned.recordedMembers?.length ?? 0) > 1 && members.initialCluster.every(isDefaultMember);
  if (output === 'table') emitText(`\n${ownText(nextStep(members.members, startFiles.length > 0, isCopy))}`);
}

/** Turns the bump off for the target of a mirror, which continues from the restored revision and has no clients yet. */
function withoutBump(options: RestoreOptions): RestoreOptions {
  if (options.bump !== true) return { ...options, bump: false };
  throw new EtcdOpsError('USAGE', {
    message: {
      en: 'The revision cannot be bumped with --for-mirror, because the mirror continues from the restored revision',
      zh: '使用 --for-mirror 时不能提升 revision，因为镜像要从所恢复的 revision 继续',
    },
    remedy: { en: 'Remove --bump or --safe-bump.', zh: '请去掉 --bump 或 --safe-bump。' },
  });
}

/**
 * Returns the keys to add at the end of a restore that prepares the target of a mirror. The keys record the replication position, so that
 * the mirror can continue replicating from the restored state.
 */
async function lastKeysFor(
  name: string,
  { plan }: PlannedRestore,
  { clusterName: cluster }: RestoreOptions,
): Promise<CoreRestoreOptions['lastKeys']> {
  const { keysForMirror } = await import('@etcd-ops/mirror');
  return (restored) => keysForMirror({ name, cluster, plan }, restored);
}

function withMemberNotes(planned: PlannedRestore, members: MemberPlan, options: RestoreOptions): PlannedRestore {
  const otherMembersNotes = otherMembersWarnings(planned, members, options, asFlags);
  if (options.output !== 'json') return withWarnings(planned, otherMembersNotes);
  // In JSON, the note about the cluster's other members goes into `origin`, because scripts may treat any warning as a failure.
  const { origin } = planned;
  return origin && otherMembersNotes[0]
    ? { ...planned, origin: { ...origin, otherMembers: otherMembersNotes[0].text } }
    : planned;
}

export function previewOptions({ identityFile = [], identityCommand, tempDir }: RestoreOptions, signal: AbortSignal) {
  return { hasKey: identityFile.length > 0 || identityCommand !== undefined, tempDir, signal };
}
