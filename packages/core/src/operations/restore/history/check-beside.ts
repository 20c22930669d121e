import { open } from 'node:fs/promises';
import { asUnopened, blaming } from '../../../base/damaged-object.ts';
import type { RunChecker } from '../../../base/run-checksums.ts';
import type { FullEntry } from '../../../repository/inventory.ts';
import { copyByRuns } from '../copy-by-runs.ts';

/** A checksum verification that runs in the background. Disposing of it cancels it. */
export interface CheckBeside extends AsyncDisposable {
  /** @throws DamagedObjectError naming the full snapshot. */
  finish(): Promise<void>;
}

/**
 * Verifies a local full snapshot on another thread while the caller reads the snapshot. `runs` compares each fixed-size block of the file
 * with its CRC in the manifest.
 */
export function checkBeside(
  { key, manifest }: FullEntry,
  { path, runs, signal }: { path: string; runs: RunChecker; signal: AbortSignal | undefined },
): CheckBeside {
  const stop = new AbortController();
  // The check leaves one CPU core free for the caller, until the caller waits in `finish`.
  const { promise: busyUntil, resolve: markIdle } = Promise.withResolvers<void>();
  const stopping = signal === undefined ? stop.signal : AbortSignal.any([signal, stop.signal]);
  const checked = blaming(key, async () => {
    await using file = await open(path, 'r').catch((error: unknown) => {
      throw asUnopened(key, error);
    });
    // With `writtenBytes: 0`, the copy routine only reads and checksums the file.
    const readOnly = { bytes: manifest.storedBytes, writtenBytes: 0, isDurable: false };
    await copyByRuns(file, file, runs, { ...readOnly, busyUntil, signal: stopping });
    runs.finish();
  });
  const ended = checked.catch(() => undefined);
  return {
    finish: async () => {
      markIdle();
      await checked;
    },
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await ended;
    },
  };
}
