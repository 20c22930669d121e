import { isEtcdOpsError, orError, Warning } from '@etcd-ops/core';
import { planTerm } from './applications/raft-term.ts';
import { checkRestore } from './check-restore.ts';
import { forecastRestore, type ForecastRestore } from './forecast-restore.ts';
import type { InPlacePlan } from './in-place/restore-in-place.ts';
import type { MemberPlan } from './member-directories.ts';
import { withWarnings, type PlannedRestore } from './plan-restore.ts';

export interface PreviewOptions {
  /** The user has given a key, so it is checked. A preview needs none. */
  hasKey: boolean;
  tempDir?: string | undefined;
  signal?: AbortSignal | undefined;
}

/** Forecasts a restore into new directories. What would refuse it is a warning, because a preview must work while the old data is in use. */
export async function previewRestore(
  planned: PlannedRestore,
  members: MemberPlan,
  options: PreviewOptions,
): Promise<ForecastRestore> {
  // A directory that this user cannot read is no obstacle to a plan.
  const refusal = await checkRestore(planned, members, { directories: true, identity: false, bump: false }).catch(
    (error: unknown) => error,
  );
  const forecast = await forecastWithRefusal(planned, members, refusal, options);
  return withWarnings(forecast, planTerm(planned, { ...members, dataDirs: members.members }).warnings);
}

/** Forecasts a restore in place, with a warning if etcd still runs. */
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
