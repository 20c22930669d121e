import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import {
  BoltFile,
  EtcdOpsError,
  hashKV,
  inspectDataDir,
  readStoreInfo,
  plainDatabase,
  recogniseFile,
  type HashKVResult,
  type StoreInfo,
} from '@etcd-ops/core';
import { identitiesOf } from '../options/packing-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { ownText, renderTable } from '@etcd-ops/texts';
import { asDiskFailure } from './disk-failure.ts';
import type { HashOptions } from './hash-flags.ts';

/**
 * Runs `etcd-ops hash`: prints the HashKV of a snapshot file or data directory.
 * @throws EtcdOpsError USAGE, REVISION_NOT_RESTORABLE, BOLT_DAMAGED, MVCC_DAMAGED, STORE_NOT_FOUND, DATA_DIR_IN_USE.
 */
export async function runHash(options: HashOptions, file: string): Promise<void> {
  using cancel = cancelOnSignal();
  const path = await findDatabase(resolve(file), cancel.signal);
  using progressLine = new ProgressLine(process.stderr, options.progress);
  try {
    const result = await computeHash(path, options, cancel.signal, progressLine);
    progressLine.clear();
    emitHash(path, result, options.output);
  } catch (error) {
    throw asDiskFailure(error, path);
  }
}

async function computeHash(
  path: string,
  options: HashOptions,
  signal: AbortSignal,
  progressLine: ProgressLine,
): Promise<HashKVResult> {
  const { revision, compactRevision, tempDir } = options;
  const onProgress = (phase: string, done: number, total: number): void => progressLine.update(phase, done, total);
  const identities = await identitiesOf(options);
  const { kind, ...packing } = recogniseFile(path);
  if (kind !== 'database') {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${path} is a ${kind}, but a HashKV can only be computed for a database`,
        zh: `${path} 的类型是 ${kind}，只有数据库才有 HashKV`,
      },
      remedy: {
        en: 'Specify a full snapshot, a copied db file or a data directory.',
        zh: '请指定全量备份、复制出的 db 或数据目录。',
      },
    });
  }
  await using plain = await plainDatabase(path, { ...packing, identities, tempDir, signal, onProgress });
  using database = BoltFile.open(plain.path);
  checkHashRange(path, readStoreInfo(database), { revision, compactRevision });
  onProgress('hash', 0, 0);
  return await hashKV(database, { revision, compactRevision, signal });
}

/** Returns the path of the database in a data directory. It refuses a directory that a running etcd is using. */
async function findDatabase(path: string, signal: AbortSignal): Promise<string> {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return path;
  const database = join(path, 'member', 'snap', 'db');
  if (!existsSync(database)) {
    throw new EtcdOpsError('STORE_NOT_FOUND', {
      message: { en: `${path} contains no database (member/snap/db)`, zh: `${path} 中没有数据库（member/snap/db）` },
      remedy: { en: 'Check the path.', zh: '请检查路径。' },
    });
  }
  const state = await inspectDataDir({ dataDir: path, checkPages: false, signal });
  if (state.kind !== 'running') return database;
  throw new EtcdOpsError('DATA_DIR_IN_USE', {
    message: { en: `An etcd has ${state.path} open`, zh: `有 etcd 正在使用 ${state.path}` },
    remedy: {
      en: 'Get the hash from that etcd with `etcdctl endpoint hashkv`, or stop it first.',
      zh: '请用 `etcdctl endpoint hashkv` 从该 etcd 获取哈希，或先停止它。',
    },
  });
}

/**
 * Refuses a revision or compact revision if the file is missing rows that etcd would include in the hash. Without those rows, the hash
 * would be misleading.
 * @throws EtcdOpsError USAGE for a compact revision that the file cannot reproduce, REVISION_NOT_RESTORABLE.
 */
export function checkHashRange(
  path: string,
  info: Pick<StoreInfo, 'revision' | 'compactRevision'>,
  wanted: { revision: number | undefined; compactRevision: number | undefined },
): void {
  const lowest = Math.max(info.compactRevision, 1);
  // 0 is the current revision, as in etcdctl.
  const revision = wanted.revision || info.revision;
  if (revision < lowest || revision > info.revision) {
    throw new EtcdOpsError('REVISION_NOT_RESTORABLE', {
      message: {
        en: `${path} contains revisions ${lowest} to ${info.revision}, but not revision ${revision}`,
        zh: `${path} 包含 revision ${lowest} 至 ${info.revision}，没有 ${revision}`,
      },
      remedy: {
        en: 'Omit --revision to use the newest revision in the file.',
        zh: '去掉 --revision 即为其最新的 revision。',
      },
    });
  }
  const { compactRevision } = wanted;
  // A compact revision can be simulated only from the file's own compact revision up to the revision that is hashed.
  if (compactRevision === undefined || (compactRevision >= info.compactRevision && compactRevision <= revision)) return;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `--compact-revision ${compactRevision} is not between ${Math.max(info.compactRevision, 0)} (the compact revision of ${path}) and ${revision} (the revision to hash)`,
      zh: `--compact-revision ${compactRevision} 不在 ${path} 的压缩点 ${Math.max(info.compactRevision, 0)} 与 revision ${revision} 之间`,
    },
    remedy: {
      en: 'Key versions that a compaction has removed cannot be hashed. Omit --compact-revision to hash the file as it is.',
      zh: '已被压缩删除的 key 版本无法计算哈希；去掉 --compact-revision 即按文件现状计算。',
    },
  });
}

function emitHash(path: string, result: HashKVResult, output: 'table' | 'json'): void {
  const { hash, revision, compactRevision } = result;
  if (output === 'json') return emitJson({ path, hash, revision, compactRevision });
  const row = [String(hash), String(revision), String(compactRevision)];
  emitText(
    renderTable(
      [{ en: 'hash', zh: '哈希' }, 'revision', { en: 'compact revision', zh: '压缩 revision' }].map(ownText),
      [row],
    ),
  );
}
