import { existsSync, readdirSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import {
  BoltFile,
  ERROR_CODES,
  EtcdOpsError,
  findLockHolder,
  holdLock,
  identityOfWal,
  isEtcdOpsError,
  type Provenance,
  listWalSegments,
  type Membership,
  occupies,
  readProvenance,
  readStoredMembers,
  readStoreInfo,
  skimLog,
  type V2Key,
} from '@etcd-ops/core';
import type { Owner } from '../owner.ts';
import { ASIDE, asideName, type InPlace, STAGED } from './folder-names.ts';

type Directories = Omit<InPlace, 'id'>;

/** Describes the member's data that a restore is going to replace. A field is absent if the files that hold it are missing or damaged. */
export interface StoppedMember extends Directories {
  hasData: boolean;
  /** The owner to give the restored files. It is set only if this process runs as root, because etcd could not read files owned by root. */
  owner: Owner | undefined;
  members?: Membership['members'] | undefined;
  clusterId?: bigint | undefined;
  provenance?: Provenance | undefined;
  revision?: number | undefined;
  database?: string;
  term?: number | undefined;
  v2Keys?: V2Key[];
  /** The error to report if etcd is still running on the directory. Only a preview continues in that case. */
  inUse?: EtcdOpsError | undefined;
}

/**
 * Reads the data of a stopped member. Except in a preview, the directory is locked against other restores until the result is disposed.
 * @throws EtcdOpsError DATA_DIR_FOREIGN, DATA_DIR_IN_USE, USAGE, DISK_FAILED.
 */
export async function openStoppedMember(
  given: Directories,
  { isPreview }: { isPreview: boolean },
): Promise<StoppedMember & AsyncDisposable> {
  const { dataDir } = given;
  const walDir = given.walDir === join(dataDir, 'member', 'wal') ? undefined : given.walDir;
  requireDataDirectory(dataDir);
  await using resources = new AsyncDisposableStack();
  // `holdLock` returns undefined if another process holds the lock.
  if (!isPreview && resources.use(await holdLock(dataDir)) === undefined) {
    throw new EtcdOpsError('DATA_DIR_IN_USE', {
      message: {
        en: `Another restore is replacing the data in ${dataDir}`,
        zh: `另一个恢复正在替换 ${dataDir} 中的数据`,
      },
      remedy: { en: 'Wait for that restore to finish.', zh: '请等待该恢复结束。' },
    });
  }
  const folder = findMemberFolder(dataDir);
  const owner = ownerToKeep(folder ?? dataDir);
  const isRunning = (await findLockHolder([join(dataDir, 'member', 'snap', 'db')])) !== undefined;
  const inUse = isRunning
    ? new EtcdOpsError('DATA_DIR_IN_USE', { message: `An etcd is running on ${dataDir}`, facts: { path: dataDir } })
    : undefined;
  if (inUse !== undefined && !isPreview) {
    throw inUse;
  }
  const facts = folder === undefined ? {} : await readMember(folder, walDir);
  const kept = resources.move();
  const hasData = folder !== undefined;
  return { dataDir, walDir, hasData, owner, inUse, ...facts, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Refuses a path that is not a data directory. A restore into a mistyped path would succeed, and etcd would start with its old data. */
function requireDataDirectory(dataDir: string): void {
  // Ignore the folders of earlier in-place restores, and entries such as `lost+found`.
  const names = statSync(dataDir, { throwIfNoEntry: false })?.isDirectory()
    ? readdirSync(dataDir).filter((name) => occupies(name) && !STAGED.test(name) && !ASIDE.test(name))
    : undefined;
  // An empty directory passes too, even with the file `member_id`, which Bitnami's image writes.
  if (names !== undefined && (names.includes('member') || names.every((name) => name === 'member_id'))) {
    return;
  }
  const below = names?.map((name) => join(dataDir, name)).find((path) => existsSync(join(path, 'member')));
  throw new EtcdOpsError('DATA_DIR_FOREIGN', {
    message: { en: `${dataDir} is not an etcd data directory`, zh: `${dataDir} 不是 etcd 的数据目录` },
    remedy:
      below === undefined
        ? {
            en: 'Give the --data-dir that your etcd uses. The directory must exist, and must either be empty or contain the folder "member".',
            zh: '请给出 etcd 的 --data-dir。该目录必须存在，且为空或含有 "member" 目录。',
          }
        : {
            en: `A subdirectory looks like a data directory. Try --data-dir ${below}`,
            zh: `其下有一个数据目录：--data-dir ${below}`,
          },
    facts: { path: dataDir },
  });
}

/** Finds the old `member` folder, even if an earlier restore moved it aside and was killed before the new data was in place. */
function findMemberFolder(dataDir: string): string | undefined {
  // Only an unfinished restore still has its staging folder. `STAGED` captures that restore's id.
  const asides = readdirSync(dataDir)
    .flatMap((name) => STAGED.exec(name)?.[1] ?? [])
    .flatMap((id) => [asideName(id), `${asideName(id)}.part`]);
  return ['.', ...asides].map((name) => join(dataDir, name, 'member')).find((path) => existsSync(path));
}

/** Returns the owner for the restored files, or undefined if they may belong to this user. Throws if etcd could not read them. */
function ownerToKeep(path: string): Owner | undefined {
  const { uid, gid } = statSync(path);
  const user = process.geteuid?.();
  if (user === 0) {
    return { uid, gid };
  }
  // Root can read the files of any user.
  if (user === uid || uid === 0) {
    return undefined;
  }
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `${path} belongs to user ${uid}, but this command runs as user ${user}. User ${uid} would not be able to open the restored files`,
      zh: `${path} 属于用户 ${uid}，该用户将无法打开用户 ${user} 的文件`,
    },
    remedy: { en: `Run this as root, or as user ${uid}.`, zh: `请以 root 或用户 ${uid} 的身份运行。` },
  });
}

async function readMember(
  folder: string,
  walDir: string | undefined,
): Promise<Pick<StoppedMember, 'members' | 'clusterId' | 'provenance' | 'revision' | 'database' | 'term' | 'v2Keys'>> {
  const [database, ownLog] = [join(folder, 'snap', 'db'), join(folder, 'wal')];
  // Refuse a --wal-dir if the member has its own WAL, and a WAL that is in neither place. An old WAL that is not moved aside would be
  // applied to the restored database.
  if (existsSync(database) && (existsSync(ownLog) ? walDir !== undefined : !existsSync(walDir ?? ownLog))) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `The write-ahead log of this member is not in ${walDir ?? ownLog}`,
        zh: `该成员的 WAL 不在 ${walDir ?? ownLog} 中`,
      },
      remedy: {
        en: 'Give the --wal-dir that your etcd uses. If the write-ahead log is lost, create an empty directory in its place.',
        zh: '请让 --wal-dir 与 etcd 的设置完全一致。若 WAL 已丢失，请为它创建空目录。',
      },
    });
  }
  const fromDatabase = <Fact>(read: (file: BoltFile) => Fact): Promise<Fact | undefined> =>
    unlessDamaged(database, () => {
      using file = BoltFile.open(database);
      return read(file);
    });
  const members = await fromDatabase(readStoredMembers);
  return {
    members: members?.length ? members.map((member) => ({ ...member, id: BigInt(`0x${member.id}`) })) : undefined,
    clusterId: await unlessDamaged(walDir ?? ownLog, () => readClusterId(walDir ?? ownLog)),
    provenance: await readProvenance(folder),
    revision: (await fromDatabase(readStoreInfo))?.revision,
    database,
    ...(await skimLog(folder, walDir)),
  };
}

async function readClusterId(walDir: string): Promise<bigint | undefined> {
  const [first] = listWalSegments(walDir);
  if (first === undefined) {
    return undefined;
  }
  await using file = await open(first.path);
  const { buffer, bytesRead } = await file.read();
  return identityOfWal(buffer.subarray(0, bytesRead))?.clusterId;
}

async function unlessDamaged<Fact>(path: string, read: () => Fact | Promise<Fact>): Promise<Fact | undefined> {
  try {
    return existsSync(path) ? await read() : undefined;
  } catch (error) {
    if (isEtcdOpsError(error) && error.exitCode === ERROR_CODES.DATA_DIR_BROKEN.exit) {
      return undefined;
    }
    throw error;
  }
}
