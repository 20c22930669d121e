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

/**
 * Says where the data of a restored directory came from. A restore may give the cluster a new ID, which the backups learn only with the
 * next full snapshot. Until then, nothing else connects the directory with its backups. All IDs are hexadecimal.
 */
export interface Provenance {
  /** The ID of the restored cluster. */
  clusterId: string;
  /** The ID of the cluster that was backed up. It is '0' for a snapshot file, which does not record the ID. */
  sourceClusterId: string;
  /** The members that the restored snapshot listed. */
  sourceMemberIds: string[];
  /** The restored state. */
  timeline?: number | undefined;
  revision?: number | undefined;
  /** The revision at which etcd starts, after any bump. */
  startRevision?: number | undefined;
}

/** The content of a receipt file. Every restore writes the provenance, and only a restore with a request ID writes the other fields. */
export type ReceiptFile = Partial<Receipt> & { provenance?: Provenance };

/** Writes the receipt of a data directory. The file becomes durable when its directory is synced. */
export async function writeReceipt(dataDir: string, receipt: ReceiptFile): Promise<void> {
  await writeReceiptIn(join(dataDir, 'member'), receipt);
}

/** Reads the receipt of a data directory. Returns undefined if the file is missing or unreadable. */
export async function readReceipt(dataDir: string): Promise<Receipt | undefined> {
  return await readReceiptIn(join(dataDir, 'member'));
}

/** Writes the receipt directly into `directory`. A restore whose output is a single file stores the receipt next to that file. */
export async function writeReceiptIn(directory: string, { id, result, provenance }: ReceiptFile): Promise<void> {
  const text = JSON.stringify({ tool: 'etcd-ops', version: 1, id, result, provenance });
  await writeFileAtomic(join(directory, RECEIPT_NAME), Buffer.from(`${text}\n`));
}

export async function readReceiptIn(directory: string): Promise<Receipt | undefined> {
  const value = await readReceiptFile(directory);
  return isReceipt(value) ? { id: value.id, result: value.result } : undefined;
}

/** Reads the provenance from the folder `member` of a data directory. Returns undefined if none is recorded, or if it is unreadable. */
export async function readProvenance(memberFolder: string): Promise<Provenance | undefined> {
  const { provenance } = ((await readReceiptFile(memberFolder)) ?? {}) as { provenance?: Partial<Provenance> | null };
  const { clusterId, sourceClusterId, sourceMemberIds } = provenance ?? {};
  const isValid = isId(clusterId) && isId(sourceClusterId) && Array.isArray(sourceMemberIds);
  if (!isValid) return undefined;
  const [timeline, revision, startRevision] = [
    provenance?.timeline,
    provenance?.revision,
    provenance?.startRevision,
  ].map((value) => (Number.isSafeInteger(value) ? value : undefined));
  return {
    clusterId,
    sourceClusterId,
    sourceMemberIds: sourceMemberIds.filter(isId),
    timeline,
    revision,
    startRevision,
  };
}

async function readReceiptFile(directory: string): Promise<unknown> {
  const path = join(directory, RECEIPT_NAME);
  try {
    const stats = await lstat(path);
    return stats.isFile() && stats.size <= BYTES_MAX ? JSON.parse(await readFile(path, 'utf8')) : undefined;
  } catch {
    return undefined;
  }
}

function isId(value: unknown): value is string {
  return typeof value === 'string' && /^[0-9a-f]{1,16}$/.test(value);
}

function isReceipt(value: unknown): value is Receipt {
  if (typeof value !== 'object' || value === null || !('id' in value) || !('result' in value)) return false;
  return typeof value.id === 'string' && typeof value.result === 'object' && value.result !== null;
}
