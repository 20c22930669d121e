/**
 * Adds to the failure of a command what only the call knows: its settings, their sources, and what its command uses. For example, the core
 * reports that it found no backup, but not that the folder is missing, or that another repository there has a similar name.
 *
 * 1. The likely cause is looked for in the store that the settings name, or in the key that `init` saved.
 * 2. Notes on the saved settings are appended to the remedy (`remedy-notes.ts`).
 * 3. A path that exists only for the services of a fleet gets a remedy of its own (`fleet-paths.ts`).
 * 4. The suggested commands get the flags of the call (`suggested-commands.ts`).
 *
 * If the search for an explanation fails, the failure of the command is reported without it.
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
import { completeSuggestedCommands } from './suggested-commands.ts';

/** Returns the error to report. It also names what failed in the clean-up after the thrown one. */
export async function explainFailure(thrown: unknown, call: FailedCall, host: Host): Promise<unknown> {
  return noteCleanUps(await explain(firstFailure(thrown), call, host), cleanUpFailures(thrown));
}

async function explain(error: unknown, call: FailedCall, host: Host): Promise<unknown> {
  if (error instanceof SelectionError) return new UsageError([error.said]);
  if (!isEtcdOpsError(error)) return error;
  const withNotes = addRemedyNotes(await findCause(error, call.target), call);
  return completeSuggestedCommands(await explainByFleet(withNotes, call, host), call);
}

async function findCause(error: EtcdOpsError, target: CallOptions): Promise<EtcdOpsError> {
  const local = error.code === 'IDENTITY_MISSING' ? withRecoveryKey(error, target) : explainByFolder(error, target);
  return await explainByBucket(await withFlagsOfCopy(local, target.offsite), target);
}
