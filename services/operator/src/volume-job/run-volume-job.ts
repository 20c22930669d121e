import { writeFile } from 'node:fs/promises';
import { discardFill, swapMember } from '@etcd-ops/actions/restore';
import { describeError, EtcdOpsError, exitProcess, firstFailure, isDiskFull, isEtcdOpsError } from '@etcd-ops/core';
import { listenForSignals, loadServiceConfig, processEnvironment } from '@etcd-ops/service-kit';
import { fillVolume, probeBackups } from './fill-volume.ts';
import { jobSettings, type JobSettings, inPlaceTarget } from './job-settings.ts';
import { joinVolume } from './join-volume.ts';
import { LackOfRoom, measureVolume } from './measure-volume.ts';
import { removeOldData } from './old-data.ts';
import { openServedStore } from './served-store.ts';
import { VOLUME_FULL } from './volume-report.ts';

/** Runs `etcd-ops service volume-job`: one step of a restore on one member's volume. The task's status shows its last output line. */
export async function runVolumeJob(): Promise<never> {
  const stop = new AbortController();
  listenForSignals({ onDrain: () => stop.abort(), onForce: (_, exitCode) => exitProcess(exitCode) });
  const { exitCode, lastLine } = await runJob(processEnvironment(), openServedStore, stop.signal);
  process.stderr.write(`${lastLine}\n`);
  exitProcess(exitCode);
}

/** Runs the step that the environment variables specify. The operator treats exit code 0 as confirmation that the step is done. */
export async function runJob(
  environment: ReturnType<typeof processEnvironment>,
  openStore: typeof openServedStore,
  signal: AbortSignal,
): Promise<{ exitCode: number; lastLine: string }> {
  try {
    const settings = loadServiceConfig(environment, jobSettings);
    const lastLine = await runStep(settings, openStore, signal);
    // The step counts as done even if the node has no disk space for its report.
    if (settings.jobReportFile !== undefined) await writeFile(settings.jobReportFile, lastLine).catch(() => undefined);
    return { exitCode: 0, lastLine };
  } catch (thrown) {
    const error = asVolumeFullError(firstFailure(thrown)) ?? firstFailure(thrown);
    const known = isEtcdOpsError(error) ? error : undefined;
    const lastLine = `${known?.code ?? 'INTERNAL'}: ${describeError(error).replaceAll('\n', ' ')}`;
    return { exitCode: known?.exitCode ?? 1, lastLine };
  }
}

/**
 * Converts an out-of-space failure, also in an error's causes, into an error with the text `VOLUME_FULL`, which the operator recognises.
 */
function asVolumeFullError(error: unknown): EtcdOpsError | undefined {
  if (!(error instanceof Error)) return undefined;
  const why =
    error instanceof LackOfRoom ? error.message : isDiskFull(error) ? 'the new data has filled the volume' : undefined;
  return why === undefined
    ? asVolumeFullError(error.cause)
    : new EtcdOpsError('DISK_FAILED', { message: `${VOLUME_FULL}: ${why}` });
}

/** Runs the step, and returns the text for the last line of the Job's log. */
async function runStep(settings: JobSettings, openStore: typeof openServedStore, signal: AbortSignal): Promise<string> {
  const { jobStep, jobSourceUrl, jobAccessDir, jobMember, jobRevision } = settings;
  const [target, folders] = [inPlaceTarget(settings), settings.jobFolders?.split(',')];
  if (jobStep === 'measure') {
    return `The volume is measured. ${JSON.stringify(await measureVolume(target, folders))}`;
  }
  if (jobStep === 'remove') {
    await removeOldData(target, folders ?? []);
    return 'The old data is removed.';
  }
  if (jobStep === 'discard') {
    await discardFill(target);
    return 'The restored data is removed.';
  }
  if (jobStep === 'swap') {
    await swapMember(target);
    return 'The restored data is in place.';
  }
  if (jobStep === 'join') {
    await joinVolume(settings);
    return 'The member can join.';
  }
  // The remaining steps, `probe` and `fill`, read the backups.
  const store = await openStore(jobSourceUrl, jobAccessDir, jobStep);
  if (jobStep === 'probe') {
    await probeBackups(settings, store, signal);
    return `The backups of revision ${jobRevision} can be read.`;
  }
  await fillVolume(settings, store, signal);
  // Measure the free space, but no old data (the empty list).
  // Ignore a failed measurement, because unreadable old data may be the reason for this restore.
  const report = await measureVolume(target, []).then(JSON.stringify, () => '');
  return `Revision ${jobRevision} is restored for ${jobMember}. ${report}`;
}
