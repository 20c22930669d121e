import { describeError, EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import type { EtcdMember } from '@etcd-ops/etcd-client';
import { formatBytes } from '@etcd-ops/texts';

/** Matches Go's messages for ENOSPC and EDQUOT. etcd reports file system errors only as text, without a code. */
const DISK_FULL = /no space left on device|dis[ck] quota exceeded/;

/**
 * Defragments one member. While it does so, etcd writes a second copy of the pages in use beside the member's database.
 * @throws EtcdOpsError ETCD_FAILED with the required disk space, if the member's disk is full; other ETCD_* of the call.
 */
export async function defragmentMember(
  client: Pick<EtcdMember, 'defragment'>,
  { name, neededBytes }: { name: string; neededBytes: number },
  options: { timeoutMs: number; signal?: AbortSignal },
): Promise<void> {
  try {
    await client.defragment(options);
  } catch (cause) {
    if (!isEtcdOpsError(cause) || !DISK_FULL.test(describeError(cause))) throw cause;
    const neededSize = formatBytes(neededBytes);
    throw new EtcdOpsError('ETCD_FAILED', {
      message: {
        en: `The disk of ${name} does not have enough free space for the second copy of the database (${neededSize}) that a defragmentation writes`,
        zh: `${name} 的磁盘放不下碎片整理要写入的第二份数据库（${neededSize}）`,
      },
      // The changelogs of etcd 3.4.35 and 3.5.17 list the fix for the crash that this remedy mentions.
      remedy: {
        en: `Free up ${neededSize} on the disk of its data directory, or enlarge that volume. Then restart etcd on ${name}, because etcd versions before 3.4.35 and 3.5.17 crash after this failure. After the restart, run this command again. Alternatively, increase --quota-backend-bytes instead of defragmenting. That needs no disk space for a second copy of the database.`,
        zh: `请在其数据目录所在的磁盘上腾出 ${neededSize}，或扩容该卷。然后重启 ${name} 上的 etcd（3.4.35 与 3.5.17 之前的版本在此失败后会崩溃），再重新执行。调大 --quota-backend-bytes 则不需要第二份副本。`,
      },
      cause,
      isFinal: true,
    });
  }
}

/**
 * Marks an error that occurred during a member's defragmentation as not retriable. The defragmentation may have crashed the member, and a
 * retry would crash it again.
 */
export function memberHarmed(name: string, { code, message, facts }: EtcdOpsError): EtcdOpsError {
  return new EtcdOpsError(code, {
    message: {
      en: `The defragmentation stopped at ${name} and is not retried, because it may have crashed that member: ${message}`,
      zh: `碎片整理在 ${name} 处停止，该成员可能因此退出，不会重试：${message}`,
    },
    remedy: (say) => ({
      en: `Check with ${say.command('members')} whether ${name} is running, and read its log. The usual cause is too little disk space for a second copy of the database. Free up disk space before the next defragmentation is due.`,
      zh: `请用 ${say.command('members')} 查看 ${name} 是否在运行，并阅读其日志。常见原因是磁盘放不下第二份数据库。请在下次碎片整理之前解决。`,
    }),
    facts: { endpoint: facts['endpoint'] },
    isFinal: true,
  });
}
