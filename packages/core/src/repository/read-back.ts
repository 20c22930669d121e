import { EtcdOpsError, isEtcdOpsError } from '../base/errors.ts';
import { SingleRuns, type RunChecksums } from '../base/run-checksums.ts';
import { Yielder } from '../base/yielding.ts';
import { BoltFile } from '../formats/bolt/bolt-file.ts';
import { LowerReader } from '../formats/bolt/lower-file.ts';

/** The memory for cached database pages. It is small, so that it fits in the processor's cache. */
const CACHE_BYTES = 256 * 1024;

export interface ReadBackOptions {
  path: string;
  /** The CRCs of the file's runs, computed while the file was written. If they are absent, only `inspect` checks the file. */
  runs: RunChecksums | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * Detects whether the local disk has corrupted a snapshot that is waiting for upload in the spool directory. `inspect` reads the database,
 * and the whole file is compared with its checksums in the same pass.
 * @throws EtcdOpsError SPOOL_DAMAGED when the file has changed since it was written, DISK_FAILED, CANCELLED, and what `inspect` throws.
 */
export async function readBack(
  { path, runs: expected, signal }: ReadBackOptions,
  inspect: (file: BoltFile) => Promise<unknown>,
): Promise<void> {
  if (expected === undefined) {
    using file = BoltFile.open(path);
    await inspect(file);
    return;
  }
  const runs = new SingleRuns(expected);
  // `BoltFile` verifies block CRCs only for pages that it reads from the base file of an overlay (`lower`). To get that check here, pass
  // the file as its own base file.
  const lower = { path, bytes: runs.count * runs.runBytes, runs };
  const yielder = new Yielder({ signal });
  try {
    using reader = new LowerReader(lower);
    // Verify the first block explicitly, because the meta pages are read without the checksum layer.
    reader.check(0);
    using file = BoltFile.open(path, { lower, cacheBytes: CACHE_BYTES });
    await inspect(file);
    // The remaining blocks were not read by `inspect`, because they contain only free pages or etcd's trailing hash.
    for (let run = 0; run < runs.count; run++) {
      if (reader.check(run)) await yielder.tick(runs.runBytes);
    }
  } catch (error) {
    throw asSpoolDamage(path, error);
  }
}

/** Converts a checksum error to SPOOL_DAMAGED, and returns other errors unchanged. */
export function asSpoolDamage(path: string, error: unknown): unknown {
  if (!isEtcdOpsError(error, 'OBJECT_DAMAGED')) return error;
  const message = `${path} changed after it was written: ${error.message}`;
  return new EtcdOpsError('SPOOL_DAMAGED', { message, facts: { path }, cause: error });
}
