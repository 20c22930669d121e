import { createReadStream, statSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  BoltFile,
  readStoredMembers,
  readStoreInfoAt,
  type RecordedMember,
  type DeltaEntry,
  type Inventory,
  EtcdOpsError,
  type EtcdTarget,
  type FullEntry,
  type MemberSettings,
  type ObjectStore,
  packingOfFile,
  plainDatabase,
  type PlainDatabase,
  recogniseFile,
  type RestorePlan,
  storedQuota,
  type StoreInfo,
  targetOfStore,
  transferDamage,
  Warning,
} from '@etcd-ops/core';
import { readLogBeside, type LogBeside } from './log-beside.ts';
import type { RestoreContext } from './restore-request.ts';

/** The size of the SHA-256 that etcd appends to a snapshot. The database before it is a multiple of 512 bytes. */
const TRAILER_BYTES = 32;
/** The name that plans and reports show instead of a cluster name when a file is restored. */
export const FILE_CLUSTER = 'file';
const UNKNOWN_SHA256 = '0'.repeat(64);

export interface SnapshotFile {
  store: ObjectStore;
  plan: RestorePlan;
  /** The etcd release line that wrote the file, as far as it can be determined. */
  target: EtcdTarget;
}

/**
 * Presents a file from `etcdctl snapshot save` as a backup store, and plans its restore. With `skipHashCheck`, a copied `member/snap/db` is
 * accepted too, and the writes that are only in its WAL are included.
 * @throws EtcdOpsError STORE_NOT_FOUND, SNAPSHOT_HASH_MISMATCH, BOLT_DAMAGED, MVCC_DAMAGED, REVISION_NOT_RESTORABLE.
 */
export async function planSnapshotFile(
  given: string,
  options: {
    name?: string | undefined;
    revision?: number | undefined;
    etcdVersion?: string | undefined;
    settings?: MemberSettings | undefined;
    skipHashCheck: boolean;
    signal: AbortSignal | undefined;
  },
): Promise<SnapshotFile> {
  const path = resolve(given);
  const file = options.name ?? given;
  const bytes = sizeOf(path);
  // A file that is empty, is truncated or was copied as text gets a specific error.
  const damage = transferDamage(path, file);
  if (damage !== undefined) throw damage;
  refuseEncrypted(file, path);
  // Only a file with the trailing hash has this remainder.
  if (!options.skipHashCheck && bytes % 512 !== TRAILER_BYTES) {
    throw new EtcdOpsError('SNAPSHOT_HASH_MISMATCH', {
      message: {
        en: `${file} does not end with the SHA-256 that \`snapshot save\` appends`,
        zh: `${file} 末尾没有 \`snapshot save\` 附加的 SHA-256`,
      },
      remedy: {
        en: 'If the file is a db file copied from a data directory, add --skip-hash-check. With that flag, the content of the file is not verified against a checksum.',
        zh: '若它是从数据目录复制出的 db 文件，请加上 --skip-hash-check；此时无法校验其内容。',
      },
    });
  }
  const info = readStoreInfoAt(path);
  // A snapshot needs no WAL, because etcd commits its database before it sends a snapshot.
  const log =
    bytes % 512 === TRAILER_BYTES ? undefined : await readLogBeside(path, options.signal, options.etcdVersion);
  const newest = log?.delta?.facts.lastRevision ?? info.revision;
  const revision = options.revision ?? newest;
  const lowest = Math.max(info.compactRevision, 1);
  if (revision > newest || revision < lowest) {
    throw new EtcdOpsError('REVISION_NOT_RESTORABLE', {
      message: {
        en: `${file} contains revisions ${lowest} to ${newest}, but not revision ${revision}`,
        zh: `${file} 包含 revision ${lowest} 至 ${newest}，没有 ${revision}`,
      },
      remedy: { en: 'Omit --revision to use the newest state in the file.', zh: '去掉 --revision 即为其最新状态。' },
    });
  }
  const full = { ...entryOf(path, { bytes, info }), key: resolve(file) };
  if (options.settings !== undefined) full.manifest.member = storedQuota(options.settings);
  const unchecked = options.skipHashCheck ? [new Warning('hashNotChecked', {})] : [];
  const deltas = revision > info.revision ? deltasOf(log) : [];
  const plan: RestorePlan = {
    cluster: full.manifest.cluster,
    timeline: 1,
    revision,
    full,
    // An earlier revision is restored by dropping the later rows of the file.
    cutFull: revision < info.revision,
    deltas,
    bytesToFetch: deltas.reduce((sum, delta) => sum + delta.bytes, bytes),
    expectedDbBytes: deltas.reduce((sum, delta) => sum + delta.bytes, bytes),
    warnings: [...unchecked, ...(log?.notes ?? [])],
  };
  return { store: fileStore({ path, key: full.key }, log), plan, target: targetOfStore(info) };
}

/** Returns the members that a file lists, without those that were never started and therefore have no name. */
export function membersOfFile(path: string): RecordedMember[] {
  using file = BoltFile.open(path);
  return readStoredMembers(file)
    .filter(({ id, name }) => name !== '' && /^[\da-f]+$/.test(id))
    .map(({ id, name, peerUrls }) => ({ id: BigInt(`0x${id}`), name, peerUrls, clientUrls: [], isLearner: false }));
}

/** Presents a file as a repository with one full snapshot. Writes that are only in the WAL next to the file appear as deltas. */
export async function fileAsRepository(
  path: string,
  options: { skipHashCheck: boolean; signal: AbortSignal | undefined },
): Promise<{ store: ObjectStore; inventory: Inventory }> {
  const { store, plan } = await planSnapshotFile(path, options);
  const timelines = [{ timeline: plan.timeline, fulls: [plan.full], deltas: plan.deltas }];
  return { store, inventory: { cluster: plan.cluster, timelines, foreign: [], incomplete: [], damaged: [] } };
}

/** Represents the writes that are only in the WAL as a delta, which is named after the WAL directory. */
function deltasOf(log: LogBeside | undefined): DeltaEntry[] {
  if (log?.delta === undefined) return [];
  const { timeline, firstRevision, lastRevision, lastObservedMs, bytes } = log.delta.facts;
  const range = { first: firstRevision, last: lastRevision, lastObservedMs };
  return [{ key: log.walDir, timeline, ...range, bytes, modifiedAtMs: 0 }];
}

/** If the file is compressed or is an archive, unpacks the snapshot to a temporary file. Returns undefined for any other file. */
export async function unpackIfPacked(
  path: string,
  options: Pick<RestoreContext, 'signal' | 'onProgress'> & { tempDir: string | undefined },
): Promise<PlainDatabase | undefined> {
  // A zlib file is recognised only by its extension.
  const isPacked = sizeOf(resolve(path)) > 0 && (packingOfFile(path) !== undefined || path.endsWith('.zz'));
  return isPacked ? await plainDatabase(path, { ...recogniseFile(path), ...options }) : undefined;
}

function refuseEncrypted(file: string, path: string): void {
  if (recogniseFile(path).encryption === undefined) return;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `${file} is encrypted, but --from-file can only read unencrypted snapshots`,
      zh: `${file} 已加密，而 --from-file 只能读取未加密的快照`,
    },
    remedy: {
      en: 'Decrypt the file first with `age --decrypt -i key.txt`, or restore it from its repository with --snapshot.',
      zh: '请先用 `age --decrypt -i key.txt` 解密，或用 --snapshot 从其备份仓库恢复。',
    },
  });
}

function sizeOf(path: string): number {
  const facts = statSync(path, { throwIfNoEntry: false });
  if (facts?.isFile() === true) return facts.size;
  throw new EtcdOpsError('STORE_NOT_FOUND', {
    message:
      facts === undefined
        ? { en: `There is no file ${path}`, zh: `文件 ${path} 不存在` }
        : { en: `${path} is not a file`, zh: `${path} 不是文件` },
    remedy: {
      en: 'Specify a file that `etcdctl snapshot save` wrote.',
      zh: '请指定 `etcdctl snapshot save` 生成的文件。',
    },
  });
}

/**
 * Builds a manifest for the file. The file's SHA-256 is unknown, so the restore must run with `verify` off. The hash that etcd appends to a
 * snapshot is still checked.
 */
function entryOf(path: string, { bytes, info }: { bytes: number; info: StoreInfo }): Omit<FullEntry, 'key'> {
  const createdAtMs = Math.round(statSync(path).mtimeMs);
  const at = new Date(createdAtMs).toISOString();
  return {
    timeline: 1,
    revision: info.revision,
    createdAtMs,
    bytes,
    modifiedAtMs: createdAtMs,
    manifest: {
      version: 1,
      kind: 'full',
      cluster: FILE_CLUSTER,
      timeline: 1,
      revision: info.revision,
      compactRevision: info.compactRevision,
      lastRevisionDigest: info.lastRevisionDigest,
      lastRevisionRows: info.lastRevisionRows,
      clusterId: '0',
      memberId: '0',
      etcdVersion: `${targetOfStore(info)}.0`,
      createdAt: at,
      finishedAt: at,
      codec: 'none',
      plainBytes: bytes,
      plainSha256: UNKNOWN_SHA256,
      storedBytes: bytes,
      storedSha256: UNKNOWN_SHA256,
      authEnabled: info.authEnabled,
      cause: 'file',
    },
  };
}

/** Returns a read-only store that contains one file and the delta built from its WAL. */
function fileStore({ path, key: fullKey }: { path: string; key: string }, log: LogBeside | undefined): ObjectStore {
  const refuse = (): Promise<never> =>
    Promise.reject(new EtcdOpsError('STORE_FAILED', { message: `${path} is opened read-only` }));
  return {
    description: path,
    capabilities: { conditionalPut: false, multipart: false, objectLock: false },
    put: refuse,
    putFile: refuse,
    putStream: refuse,
    delete: refuse,
    get: (key, { offset = 0, length = Infinity } = {}) =>
      key === log?.walDir ? Promise.resolve(Buffer.from(log.delta!.bytes.subarray(offset, offset + length))) : refuse(),
    async *stream(key) {
      if (key === log?.walDir) yield log.delta!.bytes;
      else yield* createReadStream(path);
    },
    stat: () => Promise.resolve(undefined),
    async *list() {},
    localPath: (key) => (key === fullKey ? path : undefined),
  };
}
