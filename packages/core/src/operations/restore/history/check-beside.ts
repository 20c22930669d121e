import { open } from 'node:fs/promises';
import { asUnopened, blaming } from '../../../base/damaged-object.ts';
import type { RunChecker } from '../../../base/run-checksums.ts';
import type { FullEntry } from '../../../repository/inventory.ts';
import { copyByRuns } from '../copy-by-runs.ts';

/** A checksum verification that runs in the background. Disposing of it cancels it. */
export interface CheckBeside extends AsyncDisposable {
  /** @throws DamagedObjectError naming the full. */
  finish(): Promise<void>;
}

/** Checks a local full on another thread, while the caller reads its rows. */
export function checkBeside(
  { key, manifest }: FullEntry,
  { path, runs, signal }: { path: string; runs: RunChecker; signal: AbortSignal | undefined },
): CheckBeside {
  const stop = new AbortController();
  const { promise: busyUntil, resolve: rest } = Promise.withResolvers<void>();
  const stopping = signal === undefined ? stop.signal : AbortSignal.any([signal, stop.signal]);
  const whole = blaming(key, async () => {
    await using file = await open(path, 'r').catch((error: unknown) => {
      throw asUnopened(key, error);
    });
    const readOnly = { bytes: manifest.storedBytes, writtenBytes: 0, isDurable: false };
    await copyByRuns(file, file, runs, { ...readOnly, busyUntil, signal: stopping });
    runs.finish();
  });
  const ended = whole.catch(() => undefined);
  return {
    finish: async () => {
      rest();
      await whole;
    },
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await ended;
    },
  };
}
