import type { LeaseRefusal } from '@etcd-ops/bus';
import { disputePin, type Dispute } from '@etcd-ops/core';
import { describeCause, problemKind, type ProblemTexts } from './problem-kind.ts';

function describeHungStandby(host: string): ProblemTexts {
  return {
    message: {
      en: `The daemon on ${host} does not respond. Another daemon is active, but the backups may not be able to fail over to ${host}.`,
      zh: `${host} 上的守护进程没有响应。另一个守护进程正在备份，但备份可能无法故障转移到 ${host}。`,
    },
    advice: {
      en: 'If the problem persists, read the log of that daemon and restart it. Then check the status:',
      zh: '若问题持续，请查看该守护进程的日志并重启它，然后再次查询：',
    },
    command: ['status'],
  };
}

/** The problems of the lease, and of the hosts that compete for it. */
export const WRITER_PROBLEMS = {
  /**
   * `isRecorded` is true if the standby is registered in the repository. Otherwise the standby is known only on its own host. `isHung` is
   * true if its process runs, but does not respond.
   */
  'standby-down': problemKind<{ host: string; isRecorded?: boolean; isHung?: boolean }>({
    page: 'kubernetes.md#back-up-this-kubeadm-cluster',
    describe: ({ host, isRecorded = false, isHung = false }) =>
      isHung
        ? describeHungStandby(host)
        : {
            message: {
              en: `The standby daemon on ${host} is not running, so the backups cannot fail over to it.`,
              zh: `主机 ${host} 的备用守护进程没有运行，因此备份无法故障转移到该主机。`,
            },
            advice: {
              en: `Start \`etcd-ops snapshot\` or its service on that host${isRecorded ? '. If that daemon was removed permanently, retire it to clear this warning' : '. Then check the status'}:`,
              zh: `请在该主机上启动 \`etcd-ops snapshot\` 或其服务${isRecorded ? '。若该守护进程已永久停用，请注销它' : '，然后再次查询'}：`,
            },
            command: isRecorded ? ['snapshot', `--retire-standby=${host}`] : ['status'],
          },
  }),

  'lease-refused': problemKind<Omit<LeaseRefusal, 'since'>>({
    page: 'locked-buckets.md#the-lease',
    describe: ({ host, reason }) => {
      const { cause } = describeCause(reason);
      return {
        message: {
          en: `The store refuses to renew the lease of the daemon on ${host}: ${cause.en}.`,
          zh: `存储拒绝为 ${host} 上的守护进程续租：${cause.zh}。`,
        },
        advice: {
          en: 'Without the lease, other hosts see no active daemon, and nothing keeps a second cluster out of the repository. The store must allow objects in the folder `writer` to be created and overwritten.',
          zh: '没有租约时，其他主机看不到活动的守护进程，也无法阻止第二个集群写入该仓库。存储必须允许创建和覆盖 `writer` 目录中的对象。',
        },
        lead: { en: 'Test the store on that host:', zh: '在该主机上测试存储：' },
        command: ['check'],
      };
    },
  }),

  'repository-disputed': problemKind<Omit<Dispute, 'before'>>({
    page: 'diverged.md#a-cloned-or-reverted-host',
    describe: ({ host, rival, timeline, isSettled }) =>
      isSettled
        ? {
            message: {
              en: `The host ${host} was chosen to continue the backups, but the newest backups are still from ${rival}.`,
              zh: `已选定由主机 ${host} 继续备份，但最新的备份仍来自 ${rival}。`,
            },
            advice: {
              en: `The daemon on ${host} should become active within about three minutes. If it does not, start the daemon on ${host}, and stop the daemon on ${rival}. Then check the status:`,
              zh: `${host} 上的守护进程应在约三分钟内成为活动守护进程。若没有，请启动它，并停止 ${rival} 上的守护进程，然后再次查询：`,
            },
            command: ['status'],
          }
        : {
            message: {
              en: `The host ${rival} has replaced ${host} as the backup host, but the etcd histories on the two hosts have diverged, so a restore requires you to choose between the backups of the two hosts.`,
              zh: `主机 ${rival} 取代 ${host} 成为备份主机，但其 etcd 的历史已分叉，因此恢复时需要在两者中选择。`,
            },
            advice: (say) => ({
              en: `If your clients use the etcd on the new host ${rival}, run ${say.command('unpin', disputePin('host', timeline))}. If they use the etcd on the previous host ${host}, run:`,
              zh: `若真正的集群在新主机 ${rival} 上，请运行 ${say.command('unpin', disputePin('host', timeline))}。若在原主机 ${host} 上，请运行：`,
            }),
            command: ['unpin', disputePin('rival', timeline)],
          },
  }),
};
