import { lstat, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '../../base/atomic-file.ts';

/**
 * The file name of the receipt, which records the restore that created a data directory. The file is inside `member`, so the rename that
 * moves the data into place also moves the receipt. etcd ignores unknown files in `member`, but warns about them in `member/snap`,
 * `member/wal` and the data directory itself.
 */
export const RECEIPT_NAME = 'etcd-ops-restored.json';
/** The maximum size of a receipt file. A limit is needed because any program could have written the file. */
const BYTES_MAX = 4 * 1024 * 1024;

/** A file in a data directory that records which restore created the directory. */
export interface Receipt {
  /** The id of the restore request. Another restore into the same directory compares it, and so does not take the result for its own. */
  id: string;
  /** The restore's result as JSON. */
  result: Record<string, unknown>;
}

/**
 * Asks a restore to write its result to a receipt file in each data directory. If the restoring process dies before it can reply, the
 * caller can still read the result from that file.
 */
export interface WantedReceipt<Report> {
  id: string;
  resultOf: (report: Report) => Receipt['result'];
}

/** Writes the receipt of a data directory. The file becomes durable when its directory is synced. */
export async function writeReceipt(dataDir: string, receipt: Receipt): Promise<void> {
  await writeReceiptIn(join(dataDir, 'member'), receipt);
}

/** Reads the receipt of a data directory. Returns undefined if the file is missing or unreadable. */
export async function readReceipt(dataDir: string): Promise<Receipt | undefined> {
  return await readReceiptIn(join(dataDir, 'member'));
}

/** Writes the receipt directly into `directory`. A restore whose output is a single file stores the receipt next to that file. */
export async function writeReceiptIn(directory: string, { id, result }: Receipt): Promise<void> {
  const text = JSON.stringify({ tool: 'etcd-ops', version: 1, id, result });
  await writeFileAtomic(join(directory, RECEIPT_NAME), Buffer.from(`${text}\n`));
}

export async function readReceiptIn(directory: string): Promise<Receipt | undefined> {
  const path = join(directory, RECEIPT_NAME);
  try {
    const stats = await lstat(path);
    if (!stats.isFile() || stats.size > BYTES_MAX) return undefined;
    const value: unknown = JSON.parse(await readFile(path, 'utf8'));
    return isReceipt(value) ? { id: value.id, result: value.result } : undefined;
  } catch {
    return undefined;
  }
}

function isReceipt(value: unknown): value is Receipt {
  if (typeof value !== 'object' || value === null || !('id' in value) || !('result' in value)) return false;
  return typeof value.id === 'string' && typeof value.result === 'object' && value.result !== null;
}
