import { EtcdOpsError } from '@etcd-ops/core';
import { formatBytes } from '@etcd-ops/texts';
import { defragBytes } from '@etcd-ops/health';
import { hasNoSpace, type ClusterView, type MemberView } from './cluster-view.ts';

export interface DiskShortage {
  name: string;
  neededBytes: number;
  freeBytes: number;
  path: string;
  /** The member on whose host the disk was measured. */
  measured: string;
  /** Whether the measured disk is only a guess, because the member's data directory was not found. */
  isGuess: boolean;
}

/**
 * Checks whether the temporary database copy that a defragmentation writes would fill the member's disk. If the member's disk cannot be
 * measured, the fullest disk of the other members is used as an estimate, because the hosts of a cluster are usually alike.
 */
export function findDiskShortage(member: MemberView, view: ClusterView): DiskShortage | undefined {
  const known =
    knownDiskSpace(member) ??
    view.members
      .flatMap((other) => knownDiskSpace(other) ?? [])
      .toSorted((left, right) => left.freeBytes - right.freeBytes)[0];
  if (known === undefined) return undefined;
  const { hasWal, ...space } = known;
  // No space is needed for WAL growth if the cluster is at its quota. The cluster then refuses puts, and etcd has already allocated its
  // next WAL file (file_pipeline.go).
  const neededBytes = defragBytes(member.status?.dbInUseBytes ?? 0, { hasGrowingWal: hasWal && !hasNoSpace(view) });
  return space.freeBytes < neededBytes ? { name: member.name, neededBytes, ...space } : undefined;
}

/** Returns the free space on a member's disk, or undefined if it is unknown. `hasWal` says whether the WAL shares that disk. */
function knownDiskSpace({ name: measured, disk }: MemberView) {
  // `disk.wal` is set only if the WAL is on a separate disk.
  if (disk?.kind === 'measured') return { ...disk.data, measured, isGuess: false, hasWal: disk.wal === undefined };
  return disk?.guess && { ...disk.guess, measured, isGuess: true, hasWal: true };
}

/** Returns the error for a run that skipped members for lack of disk space. It is not retriable, because a retry would find the same. */
export function skippedForDiskSpace(skipped: readonly DiskShortage[], soFar: string): EtcdOpsError {
  const names = skipped.map(({ name }) => name);
  const { measured, neededBytes, freeBytes, path, isGuess } = skipped[0]!;
  const needed = formatBytes(neededBytes);
  const free = formatBytes(freeBytes);
  const guessNote = isGuess
    ? {
        en: " (that path is a guess, because etcd's data directory is not known)",
        zh: '（这只是推测，因为不知道 etcd 的数据目录）',
      }
    : { en: '', zh: '' };
  return new EtcdOpsError('DEFRAG_REFUSED', {
    message: {
      en: `The defragmentation skipped ${names.join(', ')}: it needs ${needed} of disk space for each member, and the host of ${measured} has ${free} free at ${path}${guessNote.en}; ${soFar}`,
      zh: `碎片整理跳过了 ${names.join('、')}：每个成员需要 ${needed} 磁盘空间，而 ${measured} 的主机在 ${path} 只剩 ${free}${guessNote.zh}`,
    },
    remedy: (say) => ({
      en: `Free up disk space on that host, and check the other hosts, whose disks cannot be measured from here. Then run ${say.command('recover', 'space')}. If you know that a second copy of the database fits, run ${say.command('recover', 'space', '--skip-disk-check')}; a member whose disk fills up may crash.`,
      zh: `请在该主机上腾出空间，并检查其他主机（从这里看不到它们的磁盘）。然后运行 ${say.command('recover', 'space')}。若确知放得下副本，可运行 ${say.command('recover', 'space', '--skip-disk-check')}；磁盘写满的成员可能崩溃。`,
    }),
    isFinal: true,
  });
}
