import { join, resolve } from 'node:path';
import { EtcdOpsError, inspectDataDir, plainDatabase, recogniseFile, type PlainDatabase } from '@etcd-ops/core';
import { databaseInUse } from '../inspect/database-in-use.ts';
import type { FileSourceOptions } from '../options/keys-options.ts';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';
import { say } from '../output/say.ts';

export interface DatabaseFileOptions extends FileSourceOptions, IdentityOptions {
  tempDir?: string;
}

export interface DatabaseFile extends PlainDatabase {
  /** Whether the file is an unpacked copy, which is removed on disposal. */
  readonly isTemporary: boolean;
}

interface Context {
  signal: AbortSignal;
  onProgress: (phase: string, done: number, total: number) => void;
}

/** Returns whether the options name a file or a data directory instead of a repository. */
export function namesFile({ fromFile, dataDir }: FileSourceOptions): boolean {
  return fromFile !== undefined || dataDir !== undefined;
}

/** Opens the database that --from-file or --data-dir names, unpacked if necessary. */
export async function openDatabaseFile(options: DatabaseFileOptions, context: Context): Promise<DatabaseFile> {
  if (options.fromFile === undefined) return await openDataDir(resolve(options.dataDir!), options.tempDir, context);
  const path = resolve(options.fromFile);
  const { kind, ...packing } = recogniseFile(path);
  if (kind !== 'database') {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${options.fromFile} is a ${kind}, which is not a complete database, so keys cannot be read from it`,
        zh: `${options.fromFile} 的类型是 ${kind}，其本身不含 key`,
      },
      remedy: {
        en: 'Specify a full snapshot, or select the repository with --bucket and --cluster-name. `etcd-ops inspect` shows the type of a file.',
        zh: '请指定全量备份，或用 --bucket 与 --cluster-name 指定仓库；`etcd-ops inspect` 可查看文件类型。',
      },
    });
  }
  const { tempDir } = options;
  const identities = await identitiesOf(options);
  const plain = await plainDatabase(path, { ...context, ...packing, identities, tempDir });
  return {
    path: plain.path,
    isTemporary: plain.path !== path,
    [Symbol.asyncDispose]: async () => await plain[Symbol.asyncDispose](),
  };
}

async function openDataDir(dataDir: string, tempDir: string | undefined, { signal }: Context): Promise<DatabaseFile> {
  const state = await inspectDataDir({ dataDir, checkPages: false, signal });
  if (state.kind === 'running') {
    throw databaseInUse(state, {
      en: 'Take a snapshot with `etcdctl snapshot save` and read it with --from-file, or read the backups instead.',
      zh: '请用 --from-file 读取它的快照（`etcdctl snapshot save`），或读取它的备份。',
    });
  }
  if (state.kind === 'missing' || state.kind === 'foreign') {
    throw new EtcdOpsError('DATA_DIR_FOREIGN', {
      message: {
        en: `${dataDir} is not an etcd data directory: ${state.kind === 'foreign' ? state.reason : 'it is empty or does not exist'}`,
        zh: `${dataDir} 不是 etcd 的数据目录`,
      },
      remedy: { en: 'Specify the directory that contains the folder `member`.', zh: '请指定包含 `member` 的目录。' },
    });
  }
  if (state.kind === 'broken') {
    say({ en: `${dataDir}: ${state.reason}`, zh: `${dataDir} 已损坏：${state.reason}` });
    const salvaged = await (await import('./salvaged-database.ts')).openSalvaged(dataDir, { tempDir, signal });
    // If nothing can be salvaged, the damaged file itself is tried below.
    if (salvaged !== undefined) return { ...salvaged, isTemporary: true };
  } else if (state.facts.entriesAhead > 0) {
    say({
      en: `Not shown: ${state.facts.entriesAhead} entries in the write-ahead log of ${dataDir} that are not yet in its database`,
      zh: `未显示：${dataDir} 的日志中尚未写入数据库的 ${state.facts.entriesAhead} 个条目`,
    });
  }
  const path = join(dataDir, 'member', 'snap', 'db');
  return { path, isTemporary: false, [Symbol.asyncDispose]: () => Promise.resolve() };
}
