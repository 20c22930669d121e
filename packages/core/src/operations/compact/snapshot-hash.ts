import { createHash, type Hash } from 'node:crypto';
import { open, type FileHandle } from 'node:fs/promises';
import { EtcdOpsError } from '../../base/errors.ts';
import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { SNAPSHOT_TRAILER_BYTES } from '../../formats/bolt/format.ts';
import { readAhead } from '../../file-io/copy-with-hash.ts';
import { hashInWorker } from './hash-in-worker.ts';
import type { PhaseProgress } from '../../file-io/phase-progress.ts';

/**
 * A checksum verification that runs while the source file is being read. Do not move any output file to its final path before `settle` has
 * resolved.
 */
export interface HashCheck {
  /** @throws EtcdOpsError SNAPSHOT_HASH_MISMATCH when the snapshot does not match etcd's hash. */
  settle(): Promise<void>;
}

/** Starts to verify a snapshot's hash on another thread. An error or a cancellation is reported only by the result's `settle`. */
export function checkSnapshotHash(source: BoltFile, signal: AbortSignal | undefined): HashCheck {
  const hashing = hashInWorker({ path: source.path, bytes: source.fileBytes }, signal);
  hashing.catch(() => undefined);
  return {
    settle: async () => {
      const [found, stored] = [await hashing, await readTrailer(source)];
      if (found.equals(stored)) return;
      throw new EtcdOpsError('SNAPSHOT_HASH_MISMATCH', {
        message: `${source.path}: its SHA-256 is ${found.toString('hex')}, but etcd appended ${stored.toString('hex')}`,
      });
    },
  };
}

/** Appends a file's SHA-256 to it, as etcd does with a snapshot, and syncs it. Returns the SHA-256 of the whole new file in hex. */
export async function appendSnapshotHash(path: string, progress: PhaseProgress): Promise<string> {
  const file = await open(path, 'r+');
  try {
    const { size } = await file.stat();
    const [hash] = await Promise.all([sha256Of(file, size, progress), file.sync()]);
    const trailer = hash.copy().digest();
    await file.write(trailer, 0, SNAPSHOT_TRAILER_BYTES, size);
    await file.sync();
    return hash.update(trailer).digest('hex');
  } finally {
    await file.close();
  }
}

async function readTrailer(source: BoltFile): Promise<Buffer> {
  await using file = await open(source.path, 'r');
  const trailer = Buffer.alloc(SNAPSHOT_TRAILER_BYTES);
  await file.read(trailer, 0, trailer.length, source.fileBytes);
  return trailer;
}

async function sha256Of(file: FileHandle, bytes: number, progress: PhaseProgress): Promise<Hash> {
  const hash = createHash('sha256');
  let left = bytes;
  for await (const chunk of readAhead(file, { signal: progress.signal })) {
    hash.update(chunk.subarray(0, left));
    left = Math.max(0, left - chunk.length);
    if (progress.due(chunk.length)) await progress.turn();
  }
  return hash;
}
