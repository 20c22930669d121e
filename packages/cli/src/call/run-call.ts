import type { Target, TargetHost } from '../choose-cluster/resolve-target.ts';
import { usesOfCall, type Call } from '../options/call.ts';
import type { RunnableCommand } from '../options/define-command.ts';
import { refuseMistakenBucket } from './mistaken-bucket.ts';

/** A command with one of these flags may write large files. */
const DISK_FLAGS = ['bucket', 'tempDir', 'stateDir'];

/**
 * Finds the cluster that a command works on, runs the command, and returns the exit code.
 * @throws the error of the command, extended with context from the command's settings.
 */
export async function runCall(command: RunnableCommand, call: Call, host: TargetHost): Promise<number | void> {
  await using target = await findTarget(call, host);
  await refuseMistakenBucket(call, target.options.clusterName);
  const exitCode = await runOnTarget(command, call, target).catch(async (error: unknown) => {
    const { explainFailure } = await import('../explain/explain-failure.ts');
    throw await explainFailure(error, { ...call, target: target.options }, host);
  });
  // After a successful change, such as a pin, apply the same change to the off-site copy.
  const { copiesOffsite } = usesOfCall(call);
  const reachesOffsite = call.options.offsite !== undefined && call.saved?.role !== 'workstation';
  if (!exitCode && copiesOffsite !== undefined && reachesOffsite) {
    await (await import('../copy/copy-change.ts')).copyChange(copiesOffsite, target.options);
  }
  return exitCode;
}

async function findTarget(call: Call, host: TargetHost): Promise<Target> {
  // Commands such as `version` and `completion` need no cluster, and must start as quickly as help.
  if (call.command.task === 'shell') return { options: call.options, [Symbol.asyncDispose]: async () => undefined };
  return await (await import('../choose-cluster/resolve-target.ts')).resolveTarget(call, host);
}

async function runOnTarget(command: RunnableCommand, call: Call, target: Target): Promise<number | void> {
  const { options, idleFlags } = target;
  // `idleFlags` records which options the command reads, so that it can warn about flags that had no effect.
  const watched = idleFlags?.watch(options) ?? options;
  const run = (): ReturnType<typeof command.run> => command.run(watched, call.argument, call.more);
  // If the disk is short of space, `sharingDisk` deletes the cache of restored databases.
  const exitCode = DISK_FLAGS.some((flag) => flag in command.flags)
    ? await (await import('../share-disk.ts')).sharingDisk(command, { options, watched }, run)
    : await run();
  if (!exitCode) idleFlags?.reportUnread();
  return exitCode;
}
