import { EtcdOpsError } from './errors.ts';

/**
 * Runs jobs with at most `parallel` at a time; starts no more after the first failure.
 * @throws that failure; EtcdOpsError CANCELLED.
 */
export async function runBounded(
  jobs: readonly (() => Promise<void>)[],
  { parallel, signal }: { parallel: number; signal: AbortSignal | undefined },
): Promise<void> {
  let next = 0;
  let failed = false;
  const worker = async (): Promise<void> => {
    while (next < jobs.length && !failed) {
      if (signal?.aborted === true) {
        throw new EtcdOpsError('CANCELLED', { message: 'Reading the repository was cancelled' });
      }
      try {
        await jobs[next++]!();
      } catch (error) {
        failed = true;
        throw error;
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(parallel, jobs.length) }, worker));
}
