import { hostname } from 'node:os';
import { isSameFileSystem, WAL_FILE_BYTES } from '@etcd-ops/core';
import { readMemberDisk, type EtcdAccess, type MemberDisk } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import type { HostDisk } from './host-disk.ts';
import type { Assessment } from './members/assessment.ts';
import type { HealthProblem } from './problems/problem.ts';

/** A defragmentation fills each page to 90 % (`defragdb` in etcd's backend.go). */
const FILL_SHARE = 0.9;

/**
 * The advice for a disk that cannot be measured. Any mount of a file system reports its free space (statfs(2)), so bind-mounting an empty
 * directory is enough, and exposes none of etcd's data.
 */
export const HOW_TO_MEASURE: LocalizedText = {
  en: 'To let the daemon measure the free space, create an empty directory on the disk that etcd uses. Then bind-mount the directory at a path that the daemon can access, such as /mnt/etcd-disk, and add the mount to /etc/fstab.',
  zh: '要使该磁盘可被测量，请把其上的一个空目录绑定挂载到服务可以进入的位置（如 /mnt/etcd-disk），并写入 /etc/fstab。',
};

export interface JudgedDisks {
  problems: HealthProblem[];
  /** One note for each disk that cannot be measured. */
  notes: LocalizedText[];
  /** Whether all disks were checked. If not, an empty list of problems does not mean that there is enough space. */
  isKnown: boolean;
}

/** Returns the disk space that a defragmentation needs in the data directory. */
export function defragBytes(inUseBytes: number, { hasGrowingWal }: { hasGrowingWal: boolean }): number {
  // A small database is copied so quickly that etcd does not need another WAL file in the meantime.
  return Math.ceil(inUseBytes / FILL_SHARE) + (hasGrowingWal ? Math.min(inUseBytes, WAL_FILE_BYTES) : 0);
}

/**
 * Checks the free disk space of the members on this host. The disk of the daemon's state directory is skipped, because `judgeDisk` checks
 * that disk against a stricter limit. As in `judgeDisk`, there are no warnings if the user has set the reserved disk space to 0 bytes.
 */
export async function judgeMemberDisks(
  cluster: Pick<Assessment, 'members'> | undefined,
  { tls }: Pick<EtcdAccess, 'tls'>,
  stateDisk: Pick<HostDisk, 'path' | 'reserveBytes'>,
): Promise<JudgedDisks> {
  if (stateDisk.reserveBytes === 0) return { problems: [], notes: [], isKnown: true };
  const members = cluster?.members ?? [];
  const [problems, notes]: [HealthProblem[], LocalizedText[]] = [[], []];
  let hasLocal = false;
  for (const { name, endpoint, status } of members) {
    if (endpoint === undefined || status === undefined) continue;
    const disk = await readMemberDisk(endpoint, { tls, name });
    if (disk === undefined) continue;
    hasLocal = true;
    notes.push(...unmeasuredNotes(name, disk));
    for (const { path, freeBytes = Infinity, neededBytes } of spaceNeeds(disk, status.dbInUseBytes)) {
      if (freeBytes >= neededBytes || isSameFileSystem(path, stateDisk.path)) continue;
      problems.push({ id: 'etcd-disk-low', facts: { host: hostname(), member: name, path, freeBytes, neededBytes } });
    }
  }
  // Without a local member, the result is complete only if all members respond, because a silent one may be on this host.
  const isAllSeen = hasLocal || (members.length > 0 && members.every(({ status }) => status !== undefined));
  return { problems, notes, isKnown: isAllSeen && notes.length === 0 };
}

/** Returns each of a member's disks with the space that it needs: for a defragmentation, and for one more WAL file. */
function spaceNeeds(disk: MemberDisk, inUseBytes: number) {
  if (disk.kind !== 'measured') return [];
  const { data, wal } = disk;
  const neededBytes = defragBytes(inUseBytes, { hasGrowingWal: wal === undefined });
  if (wal === undefined) return [{ ...data, neededBytes: Math.max(neededBytes, WAL_FILE_BYTES) }];
  return [
    { ...data, neededBytes },
    { ...wal, neededBytes: WAL_FILE_BYTES },
  ];
}

function unmeasuredNotes(name: string, disk: MemberDisk): LocalizedText[] {
  if (disk.kind === 'not-found') {
    return [
      {
        en: `The disk of ${name} cannot be measured, because its data directory is not known. If this host was set up with the init command, run \`sudo etcd-ops init\` to record the directory.`,
        zh: `无法测量 ${name} 的磁盘，因为不知道其数据目录。若本机由 init 设置，可用 \`sudo etcd-ops init\` 记录该目录。`,
      },
    ];
  }
  if (disk.kind === 'unmeasurable') {
    const { en, zh } = unmeasurableNote(disk.path);
    return [
      {
        en: `${en} The scheduled defragmentation skips ${name}. ${HOW_TO_MEASURE.en}`,
        zh: `${zh}定时碎片整理会跳过 ${name}。${HOW_TO_MEASURE.zh}`,
      },
    ];
  }
  return disk.wal !== undefined && disk.wal.freeBytes === undefined ? [unmeasurableNote(disk.wal.path)] : [];
}

function unmeasurableNote(path: string): LocalizedText {
  return {
    en: `The disk that contains etcd's directory ${path} cannot be measured: the disk is mounted below an inaccessible directory, or reports no size. Monitor its free space separately.`,
    zh: `无法测量 etcd 的 ${path} 所在的磁盘：它挂载在无权进入的目录之下，或不报告大小。请自行监控。`,
  };
}
