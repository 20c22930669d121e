import { EtcdOpsError } from '@etcd-ops/core';
import { formatBytes } from '@etcd-ops/texts';
import type { ClusterView, MemberView } from './cluster-view.ts';

/** etcd allocates its write-ahead log in files of this size, and ends if it cannot (`SegmentSizeBytes` in wal.go). */
const WAL_SEGMENT_BYTES = 64_000_000;
/** A defragmentation fills pages to nine tenths (`defragdb` in backend.go). */
const FILL_SHARE = 0.9;

export interface LackOfRoom {
  name: string;
  neededBytes: number;
  freeBytes: number;
  /** The member whose disk was measured. */
  measured: string;
}

/**
 * Tells whether the second copy of a member's database would fill its disk. The hosts of a cluster are mostly alike, so
 * a disk that is unknown is judged by the fullest one that is known.
 */
export function lackOfRoom(member: MemberView, { members }: ClusterView): LackOfRoom | undefined {
  const known = (member.diskFreeBytes === undefined ? members : [member]).flatMap(({ name, diskFreeBytes }) =>
    diskFreeBytes === undefined ? [] : [{ measured: name, freeBytes: diskFreeBytes }],
  );
  const disk = known.toSorted((left, right) => left.freeBytes - right.freeBytes)[0];
  const inUseBytes = member.status?.dbInUseBytes ?? 0;
  // A small database is copied too quickly for the log to need another file meanwhile.
  const neededBytes = Math.ceil(inUseBytes / FILL_SHARE) + Math.min(inUseBytes, WAL_SEGMENT_BYTES);
  return disk !== undefined && disk.freeBytes < neededBytes ? { name: member.name, neededBytes, ...disk } : undefined;
}

/** The end of a run that has skipped these members. Another attempt would find the same disks. */
export function skippedForRoom(skipped: readonly LackOfRoom[], soFar: string): EtcdOpsError {
  const names = skipped.map(({ name }) => name);
  const { measured, neededBytes, freeBytes } = skipped[0]!;
  const needed = formatBytes(neededBytes);
  const free = formatBytes(freeBytes);
  return new EtcdOpsError('DEFRAG_REFUSED', {
    message: {
      en: `The defragmentation skipped ${names.join(', ')}: it needs ${needed} of disk for each member, and the host of ${measured} has ${free} free; ${soFar}`,
      zh: `碎片整理跳过了 ${names.join('、')}：每个成员需要 ${needed} 磁盘空间，而 ${measured} 的主机只剩 ${free}`,
    },
    remedy: (say) => ({
      en: `Make room there, and check the other hosts, whose disks cannot be seen from here. Then run ${say.command('recover', 'space')}.`,
      zh: `请在该主机上腾出空间，并检查其他主机（从这里看不到它们的磁盘）。然后运行 ${say.command('recover', 'space')}。`,
    }),
    isFinal: true,
  });
}
