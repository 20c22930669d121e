import { hostname } from 'node:os';
import { isSameFileSystem, WAL_FILE_BYTES } from '@etcd-ops/core';
import { readMemberDisk, type EtcdAccess, type MemberDisk } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import type { HostDisk } from './host-disk.ts';
import type { Assessment } from './members/assessment.ts';
import type { HealthProblem } from './problems/problem.ts';

/** A defragmentation fills pages to nine tenths (`defragdb` in backend.go). */
const FILL_SHARE = 0.9;

/** Any mount of a file system reports its free space (statfs(2)), so an empty folder reveals nothing of etcd's data. */
export const HOW_TO_MEASURE: LocalizedText = {
  en: 'To make the disk measurable, bind-mount an empty folder of it where the service may enter, such as /mnt/etcd-disk, and add that to /etc/fstab.',
  zh: '要使该磁盘可被测量，请把其上的一个空目录绑定挂载到服务可以进入的位置（如 /mnt/etcd-disk），并写入 /etc/fstab。',
};

export interface JudgedDisks {
  problems: HealthProblem[];
  /** Each names a disk that cannot be measured. */
  notes: LocalizedText[];
  /** Without this, the lack of problems is no evidence. */
  isKnown: boolean;
}

/** Returns the room that a defragmentation takes on the disk of the data directory. */
export function defragBytes(inUseBytes: number, { hasGrowingWal }: { hasGrowingWal: boolean }): number {
  // A small database is copied too quickly for the log to need another file meanwhile.
  return Math.ceil(inUseBytes / FILL_SHARE) + (hasGrowingWal ? Math.min(inUseBytes, WAL_FILE_BYTES) : 0);
}

/**
 * Judges the disks of the members on this host, except the daemon's own, for which `judgeDisk` demands more. As there, a
 * reserve of 0 turns the warnings off.
 */
export async function judgeMemberDisks(
  cluster: Pick<Assessment, 'members'> | undefined,
  { tls }: Pick<EtcdAccess, 'tls'>,
  own: Pick<HostDisk, 'path' | 'reserveBytes'>,
): Promise<JudgedDisks> {
  if (own.reserveBytes === 0) return { problems: [], notes: [], isKnown: true };
  const members = cluster?.members ?? [];
  const [problems, notes]: [HealthProblem[], LocalizedText[]] = [[], []];
  let hasLocal = false;
  for (const { name, endpoint, status } of members) {
    if (endpoint === undefined || status === undefined) continue;
    const disk = await readMemberDisk(endpoint, { tls, name });
    if (disk === undefined) continue;
    hasLocal = true;
    notes.push(...unmeasuredNotes(name, disk));
    for (const { path, freeBytes = Infinity, neededBytes } of needsOf(disk, status.dbInUseBytes)) {
      if (freeBytes >= neededBytes || isSameFileSystem(path, own.path)) continue;
      problems.push({ id: 'etcd-disk-low', facts: { host: hostname(), member: name, path, freeBytes, neededBytes } });
    }
  }
  // A member that does not answer may be the one whose disk has run out.
  const isAllSeen = hasLocal || (members.length > 0 && members.every(({ status }) => status !== undefined));
  return { problems, notes, isKnown: isAllSeen && notes.length === 0 };
}

function needsOf(disk: MemberDisk, inUseBytes: number) {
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
        en: `The disk of ${name} cannot be measured, because its data directory is not known. Where init has set up this host, \`sudo etcd-ops init\` records it.`,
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
    en: `The disk of etcd's ${path} cannot be measured: it is mounted below a closed folder, or reports no size. Watch it yourself.`,
    zh: `无法测量 etcd 的 ${path} 所在的磁盘：它挂载在无权进入的目录之下，或不报告大小。请自行监控。`,
  };
}
