import {
  applyClusterRestore,
  applyRestoreToFile,
  chooseMembers,
  nextStep,
  otherMembersWarnings,
  parseOwner,
  planMemberDirectories,
  previewRestore,
  sameRevisionWarnings,
  staleWatchesWarning,
  asFlags,
  withWarnings,
  type MemberPlan,
  type PlannedRestore,
} from '@etcd-ops/actions/restore';
import { isDefaultMember, type RestoreOptions as CoreRestoreOptions, type Warning } from '@etcd-ops/core';
import { ownText, restoreFlagWords, shellLine } from '@etcd-ops/texts';
import { asOfFlags } from '../options/as-of-option.ts';
import { flagWords } from '../options/flag-words.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { withProgress } from '../output/progress-line.ts';
import { emitFile, emitPlan, emitReport } from './report.ts';
import { requireMembers } from './require-members.ts';
import { planSource } from './restore-source.ts';
import { emitText } from '../output/emit.ts';
import type { RestoreOptions } from './restore-flags.ts';

/**
 * Runs `etcd-ops restore`: plans the restore, prints the plan, restores the data and reports the result. A signal cancels the restore, and
 * removes everything that it has written.
 */
export async function runRestore(options: RestoreOptions): Promise<void> {
  const owner = options.owner === undefined ? undefined : parseOwner(options.owner);
  // Wrong member flags are refused before any backup is read.
  planMemberDirectories(options);
  using cancel = cancelOnSignal();
  await using planned = await planSource(options, cancel.signal);
  const { signal } = cancel;
  const { toFile, output } = options;
  // Warn that clients' watches may miss changes after the restore. Skip the warning when restoring the target of a mirror, because that new
  // cluster has no clients yet.
  const staleWatches = options.forMirror === undefined ? staleWatchesWarning(planned, asFlags) : undefined;
  if (toFile !== undefined) {
    const written = await withProgress(options.progress, (onProgress) =>
      applyRestoreToFile(planned, toFile, { signal, onProgress }),
    );
    return emitFile(written, { ...planned, staleWatches }, output);
  }
  await requireMembers(planned, options, signal);
  const { members, recordedClientUrls } = chooseMembers(planned, options);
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
    return emitPlan({ ...forecast, staleWatches }, members, options);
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
  emitReport(report, { ...plannedWithNotes, staleWatches }, { startFiles, output, verbose: options.verbose });
  const isCopy = (planned.recordedMembers?.length ?? 0) > 1 && members.initialCluster.every(isDefaultMember);
  if (output === 'table') emitText(`\n${ownText(nextStep(members.members, startFiles.length > 0, isCopy))}`);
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
  const withHints = withWarnings(planned, sameRevisionHints(planned, members, options));
  const otherMembersNotes = otherMembersWarnings(planned, members, options, asFlags);
  if (options.output !== 'json') return withWarnings(withHints, otherMembersNotes);
  // In JSON, the note about the cluster's other members goes into `origin`, because scripts may treat any warning as a failure.
  const { origin } = withHints;
  return origin && otherMembersNotes[0]
    ? { ...withHints, origin: { ...origin, otherMembers: otherMembersNotes[0].text } }
    : withHints;
}

/** If only some members are restored here, returns hints with the flags that restore exactly the same data for the other members. */
function sameRevisionHints(planned: PlannedRestore, members: MemberPlan, options: RestoreOptions): Warning[] {
  const { fromFile, skipHashCheck, fromVersion, forMirror, keepPassword } = options;
  const file = fromFile === undefined ? undefined : { fromFile, skipHashCheck, fromVersion };
  // All members must have identical data, including a mirror's position keys and the passwords from --keep-password.
  return sameRevisionWarnings(
    planned,
    members,
    (state) =>
      shellLine([...restoreFlagWords({ ...state, forMirror, keepPassword }), ...flagWords(options, asOfFlags)]),
    file,
  );
}

export function previewOptions({ identityFile = [], identityCommand, tempDir }: RestoreOptions, signal: AbortSignal) {
  return { hasKey: identityFile.length > 0 || identityCommand !== undefined, tempDir, signal };
}
