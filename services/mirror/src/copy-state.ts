import type { Difference } from '@etcd-ops/etcd-client/mirror-records';
import { LIMITS_DEFAULT, sizeOf, type TransactionLimits } from './plan-transaction.ts';

export interface WriteDifferencesOptions {
  limits?: TransactionLimits | undefined;
  /** How many transactions may be in flight. */
  pace: { readonly atOnce: number };
  write: (batch: readonly Difference[]) => Promise<void>;
}

/** Writes the puts and deletes that make a mirror's target equal to its source, in concurrent transactions. Returns the number of keys. */
export async function writeDifferences(
  pages: AsyncIterable<readonly Difference[]>,
  { limits = LIMITS_DEFAULT, pace, write }: WriteDifferencesOptions,
): Promise<number> {
  const running = new Set<Promise<void>>();
  // The first failed write. Its error is wrapped, because a thrown value may be undefined.
  let failure: { error: unknown } | undefined;
  const start = async (batch: readonly Difference[]): Promise<void> => {
    while (running.size >= pace.atOnce) await Promise.race(running);
    const writing: Promise<void> = write(batch)
      .catch((error: unknown) => void (failure ??= { error }))
      .finally(() => running.delete(writing));
    running.add(writing);
  };
  let batch: Difference[] = [];
  let bytes = 0;
  let count = 0;
  try {
    for await (const differences of pages) {
      for (const difference of differences) {
        if (failure !== undefined) break;
        const size = sizeOf(difference);
        if (batch.length > 0 && (batch.length === limits.changes || bytes + size > limits.bytes)) {
          await start(batch);
          batch = [];
          bytes = 0;
        }
        batch.push(difference);
        bytes += size;
        count++;
      }
      if (failure !== undefined) break;
    }
    if (batch.length > 0 && failure === undefined) await start(batch);
  } finally {
    // Wait for the writes in flight even if reading has failed. Otherwise a write could arrive late, and overwrite a key that the next copy
    // has written.
    await Promise.all(running);
  }
  if (failure !== undefined) throw failure.error;
  return count;
}
