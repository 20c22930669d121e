import { open } from 'node:fs/promises';
import { asUnopened, blaming } from '../../base/damaged-object.ts';
import type { RunChecker } from '../../base/run-checksums.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import { copyByRuns, isCopiedByRuns } from './copy-by-runs.ts';
import { fetchFull, type FetchedFull, type FetchFullOptions } from './fetch-full.ts';
import { createFullCheck } from './full-check.ts';
import { SpaceGuard } from '../../disk/space-guard.ts';

export interface BeginFullOptions extends FetchFullOptions {
  /** Called when the whole full snapshot is copied and checked. */
  onWhole: () => void;
}

/** A full snapshot whose copy may still be running. Disposing of this object stops the copy, after which no thread uses the file. */
export interface BegunFull extends FetchedFull, AsyncDisposable {
  /** The stored full snapshot. Pages that may not have been copied yet are read from it. */
  pages: LowerFile | undefined;
  /**
   * Waits until the copy has finished. The meta pages of the file must not be written before that.
   * @throws as `fetchFull`.
   */
  finish(): Promise<void>;
}

/**
 * Creates the database file from a full snapshot like `fetchFull`, but returns as soon as pages can be appended. Appending never changes
 * existing pages, so worker threads can copy the pages of a large local snapshot in the meantime.
 */
export async function beginFull(options: BeginFullOptions): Promise<BegunFull> {
  const { full, signal, onWhole } = options;
  const check = createFullCheck(full, options);
  const copiesInBackground =
    options.isLayered !== true && options.unpacked === undefined && isCopiedByRuns(check, full.manifest.storedBytes);
  // With `isLayered`, `fetchFull` writes only the meta pages, and returns the stored full snapshot as `lower`. `copyPages` then fills in
  // the other pages.
  const fetched = await fetchFull(copiesInBackground ? { ...options, isLayered: true } : options);
  const { lower: pages, databaseBytes } = fetched;
  if (!copiesInBackground || pages === undefined) {
    onWhole();
    return { ...fetched, pages, finish: async () => undefined, [Symbol.asyncDispose]: async () => undefined };
  }
  SpaceGuard.around(options.path)?.expect(pages.bytes);
  const stop = new AbortController();
  // The copy leaves one CPU core free for the caller, until the caller waits in `finish`.
  const { promise: busyUntil, resolve: markIdle } = Promise.withResolvers<void>();
  const stopping = signal === undefined ? stop.signal : AbortSignal.any([signal, stop.signal]);
  const copying = { ...options, busyUntil, signal: stopping };
  const copyDone = blaming(full.key, () => copyPages(pages, check.runs, copying)).then(onWhole);
  const ended = copyDone.catch(() => undefined);
  return {
    method: 'copied',
    databaseBytes,
    pages,
    finish: async () => {
      markIdle();
      await copyDone;
    },
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await ended;
    },
  };
}

async function copyPages(
  pages: LowerFile,
  runs: RunChecker,
  options: FetchFullOptions & { busyUntil: Promise<void> },
): Promise<void> {
  const { full, path } = options;
  await using source = await open(pages.path, 'r').catch((error: unknown) => {
    throw asUnopened(full.key, error);
  });
  await using target = await open(path, 'r+');
  // A snapshot ends with etcd's SHA-256. Those bytes are verified but not written, because they would overwrite the first appended page.
  await copyByRuns(source, target, runs, { ...options, bytes: full.manifest.storedBytes, writtenBytes: pages.bytes });
  runs.finish();
}
