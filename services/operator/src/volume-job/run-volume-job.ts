import { swapMember } from '@etcd-ops/actions/restore';
import { describeError, exitProcess, isEtcdOpsError } from '@etcd-ops/core';
import { listenForSignals, loadServiceConfig, processEnvironment } from '@etcd-ops/service-kit';
import { fillVolume, probeBackups } from './fill-volume.ts';
import { jobSettings, type JobSettings, inPlaceTarget } from './job-settings.ts';
import { joinVolume } from './join-volume.ts';
import { openServedStore } from './served-store.ts';

/** `etcd-ops service volume-job`: one step of a restore on the volume of one member. Its last line is shown in the status of the task. */
export async function runVolumeJob(): Promise<never> {
  const stop = new AbortController();
  listenForSignals({ onDrain: () => stop.abort(), onForce: (_, exitCode) => exitProcess(exitCode) });
  const { exitCode, lastLine } = await runJob(processEnvironment(), openServedStore, stop.signal);
  process.stderr.write(`${lastLine}\n`);
  exitProcess(exitCode);
}

/** Runs the step that the environment names. The operator takes the exit code 0 as proof that it is done. */
export async function runJob(
  environment: ReturnType<typeof processEnvironment>,
  openStore: typeof openServedStore,
  signal: AbortSignal,
): Promise<{ exitCode: number; lastLine: string }> {
  try {
    return { exitCode: 0, lastLine: await runStep(loadServiceConfig(environment, jobSettings), openStore, signal) };
  } catch (error) {
    const known = isEtcdOpsError(error) ? error : undefined;
    const lastLine = `${known?.code ?? 'INTERNAL'}: ${describeError(error).replaceAll('\n', ' ')}`;
    return { exitCode: known?.exitCode ?? 1, lastLine };
  }
}

/** Returns the last line of the log. */
async function runStep(settings: JobSettings, openStore: typeof openServedStore, signal: AbortSignal): Promise<string> {
  const { jobStep, jobSourceUrl, jobAccessDir, jobMember, jobRevision } = settings;
  if (jobStep === 'swap') {
    await swapMember(inPlaceTarget(settings));
    return 'The restored data is in place.';
  }
  if (jobStep === 'join') {
    await joinVolume(settings);
    return 'The member can join.';
  }
  const store = await openStore(jobSourceUrl, jobAccessDir, jobStep);
  if (jobStep === 'probe') {
    await probeBackups(settings, store, signal);
    return `The backups of revision ${jobRevision} can be read.`;
  }
  await fillVolume(settings, store, signal);
  return `Revision ${jobRevision} is restored for ${jobMember}.`;
}
