import { isEtcdOpsError, orError, Warning } from '@etcd-ops/core';
import { checkRestore } from './check-restore.ts';
import { forecastRestore, type ForecastRestore } from './forecast-restore.ts';
import type { InPlacePlan } from './in-place/restore-in-place.ts';
import type { MemberPlan } from './member-directories.ts';
import { withWarnings, type PlannedRestore } from './plan-restore.ts';

export interface PreviewOptions {
  /** Whether the user has given a decryption key. A preview does not need a key, but a key that is given is checked. */
  hasKey: boolean;
  tempDir?: string | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * Previews a restore into new directories. Errors that would stop the restore are reported as warnings, because a preview must work even
 * while etcd is still running on its old data.
 */
export async function previewRestore(
  planned: PlannedRestore,
  members: MemberPlan,
  options: PreviewOptions,
): Promise<ForecastRestore> {
  // A plan is shown even if this user cannot read a target directory.
  const refusal = await checkRestore(planned, members, { directories: true, identity: false }).catch(
    (error: unknown) => error,
  );
  return await forecastWithRefusal(planned, members, refusal, options);
}

/** Previews an in-place restore, and warns if etcd is still running. */
export async function previewInPlace(
  { restore, directories, old }: InPlacePlan,
  options: PreviewOptions,
): Promise<ForecastRestore> {
  return await forecastWithRefusal(restore, directories, old.inUse, options);
}

async function forecastWithRefusal(
  planned: PlannedRestore,
  { members }: MemberPlan,
  refusal: unknown,
  { hasKey, tempDir, signal }: PreviewOptions,
): Promise<ForecastRestore> {
  const warnings = [...(await refusalWarnings(refusal)), ...(hasKey ? await wrongKeyWarnings(planned) : [])];
  return await forecastRestore(withWarnings(planned, warnings), { isExact: true, tempDir, members, signal });
}

async function wrongKeyWarnings(planned: PlannedRestore): Promise<Warning[]> {
  const failure = await orError(async () => await planned.checkIdentity?.());
  if (isEtcdOpsError(failure, 'CANCELLED')) throw failure;
  return isEtcdOpsError(failure, 'IDENTITY_MISSING') ? await refusalWarnings(failure) : [];
}

async function refusalWarnings(refusal: unknown): Promise<Warning[]> {
  if (!isEtcdOpsError(refusal)) return [];
  const { failureTexts } = await import('@etcd-ops/texts/failures');
  return [new Warning('wouldBeRefused', { problem: refusal.message, problemZh: failureTexts(refusal).message.zh })];
}
