import { statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { HOW_TO_MEASURE, readEvictionHard } from '@etcd-ops/health';
import { findEncryptionConfig } from '@etcd-ops/actions/hosts';
import { diskRecordPath, hostPath, mountAt, readMounts, writeFileAtomic, type DiskRecord } from '@etcd-ops/core';
import { findLocalMembers } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';

interface Account {
  uid: number;
  gid: number;
}

/**
 * Records the data directories of this host's etcd members, and the encryption configuration of its API server. Returns a warning for each
 * disk whose free space the service cannot measure.
 */
export async function recordDisks(
  configPath: string,
  memberNames: readonly string[],
  service: Account | undefined,
): Promise<LocalizedText[]> {
  // Without its final slash, the root is empty on a real host.
  const keyFile = await findEncryptionConfig({ root: hostPath('/').slice(0, -1) }).catch(() => undefined);
  const record: DiskRecord = {
    members: await findLocalMembers(memberNames),
    evictionHard: await readEvictionHard(),
    encryptionConfig: keyFile?.path,
  };
  const [path, text] = [diskRecordPath(configPath), `${JSON.stringify(record, undefined, 2)}\n`];
  if (Object.values(record).every((field) => field === undefined)) await rm(path, { force: true });
  else await writeFileAtomic(path, Buffer.from(text), { readerGid: service?.gid });
  if (service === undefined) return [];
  const mounts = readMounts();
  const folders = record.members?.flatMap(({ dataDir, walDir }) => [dataDir, walDir]) ?? [];
  return (
    [...new Set(folders.flatMap((folder) => mountAt(folder, mounts) ?? []))]
      // A disk can be measured through any of its mount points.
      .filter(({ device }) => !mounts.some((one) => one.device === device && mayMeasure(one.point, service)))
      .map(({ point }) => ({
        en: `The service cannot measure the free space on etcd's disk at ${point}, because it has no permission to enter a parent directory. If etcd's database is on that disk, scheduled defragmentation skips this member. ${HOW_TO_MEASURE.en}`,
        zh: `服务无法测量 ${point} 处 etcd 的磁盘，因为它无权进入上层目录。若数据库位于该磁盘，定时碎片整理会跳过该成员。${HOW_TO_MEASURE.zh}`,
      }))
  );
}

/** Returns whether a user can measure the free space on a directory's disk. That needs search permission on each parent (statfs(2)). */
function mayMeasure(path: string, account: Account): boolean {
  if (path === '/') return true;
  const parent = statSync(dirname(path), { throwIfNoEntry: false });
  if (parent === undefined) return false;
  const searchBit = parent.uid === account.uid ? 0o100 : parent.gid === account.gid ? 0o010 : 0o001;
  return (parent.mode & searchBit) !== 0 && mayMeasure(dirname(path), account);
}
