import { randomBytes } from 'node:crypto';
import {
  applyClusterRestore,
  applyRestoreToFile,
  checkRestore,
  forecastRestore,
  nextStep,
  otherMembersWarnings,
  parseOwner,
  planMemberDirectories,
  sameRevisionWarnings,
  staleWatchesWarning,
  planTerm,
  asFlags,
  recordedMemberOptions,
  type MemberPlan,
  type PlannedRestore,
} from '@etcd-ops/actions/restore';
import {
  isEtcdOpsError,
  orError,
  type RestoreOptions as CoreRestoreOptions,
  type RestorePlan,
  Warning,
} from '@etcd-ops/core';
import { ownText, restoreFlagWords, shellLine } from '@etcd-ops/texts';
import { asOfFlags } from '../options/as-of-option.ts';
import { flagWords } from '../options/flag-words.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { withProgress } from '../output/progress-line.ts';
import { emitFile, emitPlan, emitReport } from './report.ts';
import { planSource } from './restore-source.ts';
import { emitText } from '../output/emit.ts';
import type { RestoreOptions } from './restore-flags.ts';

/**
 * Plans a restore, prints the plan, restores and reports. A signal cancels it and removes everything written.
 */
export async function runRestore(options: RestoreOptions): Promise<void> {
  const owner = options.owner === undefined ? undefined : parseOwner(options.owner);
  const named = planMemberDirectories(options);
  using cancel = cancelOnSignal();
  await using source = await planSource(options, cancel.signal);
  const { signal } = cancel;
  const { toFile, output } = options;
  // Warn that clients' watches may miss changes after the restore. A mirror's target is a second cluster, which has no clients yet.
  const staleWatches = options.forMirror === undefined ? staleWatchesWarning(source, asFlags) : undefined;
  if (toFile !== undefined) {
    const written = await withProgress(options.progress, (onProgress) =>
      applyRestoreToFile(source, toFile, { signal, onProgress }),
    );
    return emitFile(written, { ...source, staleWatches }, output);
  }
  const recorded = recordedDefaults(source, options);
  const members = recorded === undefined ? named : planMemberDirectories({ ...options, ...recorded });
  const plan = withSameRevisionHint(source, members, options);
  const others = otherMembersWarnings(source, members, options, asFlags);
  // In JSON, the note about the cluster's other members goes into `origin`, because programs may take any warning for a failure.
  const restoring =
    output === 'json'
      ? {
          ...source,
          plan,
          ...(source.origin && others[0] && { origin: { ...source.origin, otherMembers: others[0].text } }),
        }
      : { ...source, plan: { ...plan, warnings: [...plan.warnings, ...others] } };
  // Start files need the YAML library, which takes longer to load than a small restore takes.
  const files =
    (options.startFiles ?? options.memberConfig) === undefined ? undefined : await import('./start-files.ts');
  const starts =
    (await files?.planMemberStarts(members, restoring, recorded ? { ...recorded, ...options } : options)) ?? [];
  if (options.plan) {
    const checked = await withKeyWarning(await withRefusal(restoring, members), options);
    const forecast = await forecastRestore(checked, {
      isExact: true,
      tempDir: options.tempDir,
      members: members.members,
      signal,
    });
    forecast.plan.warnings.push(...planTerm(source, { ...members, dataDirs: members.members }).warnings);
    return emitPlan({ ...forecast, staleWatches }, members, options);
  }

  const place = {
    dataDirs: members.members,
    initialCluster: members.initialCluster,
    token: members.token,
    owner,
    sha256: options.verify === 'sha256',
    lastKeys: options.forMirror === undefined ? undefined : await lastKeysFor(options.forMirror, source, options),
  };
  const report = await withProgress(options.progress, (onProgress) =>
    applyClusterRestore(restoring, place, { signal, onProgress }),
  );
  const startFiles = (await files?.writeFiles(starts, options)) ?? [];
  emitReport(report, { ...restoring, staleWatches }, { startFiles, output, verbose: options.verbose });
  if (output === 'table') emitText(`\n${ownText(nextStep(members.members, startFiles.length > 0))}`);
}

/** Returns the members of the backups for --all-members without --initial-cluster, as a request over NATS gets them. */
function recordedDefaults({ recordedMembers = [] }: PlannedRestore, options: RestoreOptions) {
  // The target of a mirror runs beside the recorded members, so it must never get their addresses.
  const isWanted = options.allMembers && (options.givenCluster ?? options.forMirror) === undefined;
  if (!isWanted || recordedMembers.length === 0) return undefined;
  // With the old token, the cluster would get its old id, and a member that still runs would join it.
  const initialClusterToken = options.givenToken ?? `restored-${randomBytes(4).toString('hex')}`;
  return { ...recordedMemberOptions(recordedMembers), initialClusterToken };
}

/** Returns the keys that a restore writes last, so that a mirror of this name can continue from the restored state. */
async function lastKeysFor(
  name: string,
  { plan }: PlannedRestore,
  { clusterName: cluster }: RestoreOptions,
): Promise<CoreRestoreOptions['lastKeys']> {
  const { keysForMirror } = await import('@etcd-ops/mirror');
  return (restored) => keysForMirror({ name, cluster, plan }, restored);
}

/** If only some members are restored here, adds a warning with the flags that give the other members exactly the same data. */
function withSameRevisionHint(planned: PlannedRestore, directories: MemberPlan, options: RestoreOptions): RestorePlan {
  const { fromFile, skipHashCheck, fromVersion, forMirror, keepPassword } = options;
  const file = fromFile === undefined ? undefined : { fromFile, skipHashCheck, fromVersion };
  // The keys of a mirror and the passwords are part of the data that all members must share.
  const hints = sameRevisionWarnings(
    planned,
    directories,
    (state) =>
      shellLine([...restoreFlagWords({ ...state, forMirror, keepPassword }), ...flagWords(options, asOfFlags)]),
    file,
  );
  return { ...planned.plan, warnings: [...planned.plan.warnings, ...hints] };
}

/** Adds to a preview, as a warning, why the restore itself would be refused. A preview must also work while the old data is in use. */
async function withRefusal(planned: PlannedRestore, members: MemberPlan): Promise<PlannedRestore> {
  // A directory that this user cannot read is no obstacle to a plan.
  const refusal = await checkRestore(planned, members, { directories: true, identity: false, bump: false }).catch(
    (error: unknown) => error,
  );
  return await withRefusalWarning(planned, refusal);
}

/** Warns in a preview of a given key that does not open the backups. A preview without any key is not checked, because it needs none. */
export async function withKeyWarning(
  planned: PlannedRestore,
  { identityFile = [], identityCommand }: RestoreOptions,
): Promise<PlannedRestore> {
  if (identityFile.length === 0 && identityCommand === undefined) return planned;
  const failure = await orError(async () => await planned.checkIdentity?.());
  if (isEtcdOpsError(failure, 'CANCELLED')) throw failure;
  return isEtcdOpsError(failure, 'IDENTITY_MISSING') ? await withRefusalWarning(planned, failure) : planned;
}

export async function withRefusalWarning(planned: PlannedRestore, refusal: unknown): Promise<PlannedRestore> {
  if (!isEtcdOpsError(refusal)) return planned;
  const { failureTexts } = await import('@etcd-ops/texts/failures');
  const warning = new Warning('wouldBeRefused', {
    problem: refusal.message,
    problemZh: failureTexts(refusal).message.zh,
  });
  return { ...planned, plan: { ...planned.plan, warnings: [...planned.plan.warnings, warning] } };
}
