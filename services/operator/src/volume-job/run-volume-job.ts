import { describeError, exitProcess, isEtcdOpsError } from '@etcd-ops/core';
import { listenForSignals, loadServiceConfig, processEnvironment } from '@etcd-ops/service-kit';
import { fillVolume } from './fill-volume.ts';
import { jobSettings } from './job-settings.ts';
import { openServedStore } from './served-store.ts';
import { swapVolume } from './swap-volume.ts';

/** `etcd-ops service volume-job`: one step of a restore on the volume of one member. Its last line is shown in the status of the task. */
export async function runVolumeJob(): Promise<never> {
  const stop = new AbortController();
  listenForSignals({ onDrain: () => stop.abort(), onForce: (_, exitCode) => exitProcess(exitCode) });
  try {
    const settings = loadServiceConfig(processEnvironment(), jobSettings);
    const { jobStep, jobSourceUrl, jobAccessDir, jobMember, jobRevision } = settings;
    if (jobStep === 'swap') await swapVolume(settings);
    else await fillVolume(settings, await openServedStore(jobSourceUrl, jobAccessDir), stop.signal);
    const done =
      jobStep === 'swap' ? 'The restored data is in place.' : `Revision ${jobRevision} is restored for ${jobMember}.`;
    process.stderr.write(`${done}\n`);
    exitProcess(0);
  } catch (error) {
    const known = isEtcdOpsError(error) ? error : undefined;
    process.stderr.write(`${known?.code ?? 'INTERNAL'}: ${describeError(error).replaceAll('\n', ' ')}\n`);
    exitProcess(known?.exitCode ?? 1);
  }
}
