import { rename } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { firstFailure } from '../../base/first-failure.ts';
import { fileDigest } from '../../file-io/file-digest.ts';
import { readReceiptIn, writeReceiptIn } from '../../formats/datadir/receipt.ts';
import { systemErrorCode } from '../../storage/common/local-errors.ts';
import { StagedDirectory } from '../restore/staged-directory.ts';
import { NewFile } from './new-file.ts';
import { writeSnapshot, type WriteSnapshotOptions } from './write-snapshot.ts';

interface FileFacts {
  bytes: number;
  /** SHA-256 of the whole file, in hex. */
  sha256: string;
}

interface SignedResult extends Record<string, unknown> {
  file: FileFacts;
}

export interface SignedSnapshotOptions<Report> extends Pick<WriteSnapshotOptions<Report>, 'restore' | 'signal'> {
  /** Id of the request. */
  id: string;
  /** Builds the result of the restore. The result is stored as JSON in a receipt file next to the snapshot. */
  resultOf: (report: Report, file: FileFacts) => SignedResult;
}

/**
 * Restores to a snapshot file like `writeSnapshot`, and writes a receipt next to it. "Signed" refers to this receipt, not to cryptography.
 *
 * While the restore runs, `isBeingRestored` can find the request's ID from the snapshot's path. If the process dies before it reports the
 * result, `finishKilledSnapshot` reads the result from the receipt.
 *
 * @throws EtcdOpsError as `writeSnapshot`; TARGET_OCCUPIED also while another process writes the file.
 */
export async function writeSignedSnapshot<Report>(
  target: string,
  { id, signal, restore, resultOf }: SignedSnapshotOptions<Report>,
): Promise<SignedResult> {
  const path = resolve(target);
  await using file = await NewFile.create(path);
  let stage: StagedDirectory | undefined;
  try {
    stage = await StagedDirectory.prepare(path, { request: id, signal });
    const built = await writeSnapshot(join(stage.content, basename(path)), { signal, restore });
    const { path: builtPath, bytes } = built.file;
    const result = resultOf(built.report, { bytes, sha256: built.wholeSha256 });
    await stage.refuseIfLost();
    // Write the receipt before the snapshot file gets its final name. If the process dies between these two steps, the receipt is ignored.
    await writeReceiptIn(dirname(path), { id, result });
    await rename(builtPath, file.workPath);
    await file.publish();
    return result;
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (isEtcdOpsError(error) || systemErrorCode(error) === '') throw error;
    throw new EtcdOpsError('DISK_FAILED', { message: `Cannot write ${path}`, cause: error });
  } finally {
    // The restore has succeeded even if this cleanup fails.
    await stage?.close().catch(() => undefined);
  }
}

/**
 * Recovers the result of a restore request whose process was killed. This works if the process had completed the snapshot file, but had not
 * yet reported the result.
 */
export async function finishKilledSnapshot(target: string, id: string): Promise<Record<string, unknown> | undefined> {
  const path = resolve(target);
  const receipt = await readReceiptIn(dirname(path));
  if (receipt?.id !== id) return undefined;
  const { file } = receipt.result as Partial<SignedResult>;
  const found = await fileDigest(path).catch(() => undefined);
  if (found === undefined || found !== file?.sha256) return undefined;
  await removeLeftovers(path, id).catch(() => undefined);
  return receipt.result;
}

/** Removes the temporary directory in which a killed restore process was building the snapshot file. */
async function removeLeftovers(path: string, id: string): Promise<void> {
  const leftover = await StagedDirectory.leftAt(path);
  if (leftover === undefined) return;
  try {
    await leftover.takeOver(id);
    await leftover.close();
  } finally {
    leftover.leave();
  }
}
