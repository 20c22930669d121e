/**
 * Adds context to a command's error, using the command's settings, their sources, and the resources that the command uses. For example, the
 * core package reports only that it found no backup. This module adds that the directory is missing, or that it contains a repository with
 * a similar name.
 *
 * 1. The store that the settings name, and the key that `init` saved, are checked for a likely cause. So is this machine's access
 *    to etcd (`missing-access.ts`). A backup without a quorum is offered --allow-stale (`stale-backup.ts`).
 * 2. Notes about the saved settings are appended to the remedy (`remedy-notes.ts`).
 * 3. If a path exists only for the services of a fleet, the remedy is replaced (`fleet-paths.ts`).
 * 4. The flags of the failed command are added to the suggested commands (`suggested-commands.ts`).
 *
 * If the search for an explanation fails, the original error is reported unchanged.
 */
import { SelectionError } from '@etcd-ops/actions/selection';
import { cleanUpFailures, firstFailure, isEtcdOpsError, noteCleanUps, type EtcdOpsError } from '@etcd-ops/core';
import { UsageError } from '@etcd-ops/texts';
import type { Host } from '../choose-cluster/list-known.ts';
import { withFlagsOfCopy } from '../failure/offsite-failure.ts';
import { withRecoveryKey } from '../failure/outdated-key.ts';
import type { CallOptions } from '../options/call.ts';
import { explainByBucket } from './bucket-contents.ts';
import type { FailedCall } from './failed-call.ts';
import { explainByFleet } from './fleet-paths.ts';
import { explainByFolder } from './missing-folder.ts';
import { addRemedyNotes } from './remedy-notes.ts';
import { offerStaleBackup } from './stale-backup.ts';
import { completeSuggestedCommands } from './suggested-commands.ts';

/** Returns the error to report. It includes any errors from the clean-up that followed the original error. */
export async function explainFailure(thrown: unknown, call: FailedCall, host: Host): Promise<unknown> {
  return noteCleanUps(await explain(firstFailure(thrown), call, host), cleanUpFailures(thrown));
}

async function explain(error: unknown, call: FailedCall, host: Host): Promise<unknown> {
  if (error instanceof SelectionError) return new UsageError([error.said]);
  if (!isEtcdOpsError(error)) return error;
  const ofAccess = error.code.startsWith('ETCD_')
    ? await (await import('./missing-access.ts')).explainByAccess(error, call, host)
    : error;
  const withNotes = addRemedyNotes(await findCause(offerStaleBackup(ofAccess, call), call.target), call);
  return completeSuggestedCommands(await explainByFleet(withNotes, call, host), call);
}

async function findCause(error: EtcdOpsError, target: CallOptions): Promise<EtcdOpsError> {
  const local = error.code === 'IDENTITY_MISSING' ? withRecoveryKey(error, target) : explainByFolder(error, target);
  return await explainByBucket(await withFlagsOfCopy(local, target.offsite), target);
}
