import { adviseReadable, composeCall, formatTime, type LocalizedText } from '@etcd-ops/texts';
import { describeMistakenFolder } from '@etcd-ops/texts/parse';
import { problemKind } from './problem-kind.ts';

function nameCertificate(kind: string, endpoint: string): LocalizedText {
  if (kind === 'client') return { en: 'The client certificate of etcd-ops', zh: 'etcd-ops 的客户端证书' };
  if (kind === 'ca') return { en: `The CA certificate of ${endpoint}`, zh: `${endpoint} 的 CA 证书` };
  return { en: `The ${kind} certificate of ${endpoint}`, zh: `${endpoint} 的 ${kind} 证书` };
}

/** The problems that do no harm yet, but will when the backups are needed, such as an expiring certificate. */
export const UPKEEP_PROBLEMS = {
  'store-is-local': problemKind<{ folder: string; mistakenFor: string }>({
    page: 'copies.md#the-backups-stayed-on-the-host',
    describe: ({ folder, mistakenFor }) => {
      const { message, remedy } = describeMistakenFolder(folder, mistakenFor);
      return {
        message,
        advice: remedy,
        lead: { en: 'Then test the store:', zh: '然后检查存储：' },
        command: ['check'],
      };
    },
  }),

  'certificate-expires': problemKind<{ kind: string; endpoint: string; endsAt: string }>({
    page: 'monitoring.md#health-of-the-clusters',
    describe: ({ kind, endpoint, endsAt }) => {
      const { en, zh } = nameCertificate(kind, endpoint);
      return {
        message: {
          en: `${en} is valid only until ${formatTime(endsAt)}.`,
          zh: `${zh}的有效期止于 ${formatTime(endsAt)}。`,
        },
        advice: {
          en: 'Renew the certificate, because new connections fail once it has expired.',
          zh: '此后将无法建立新的连接，请续期该证书。',
        },
        lead: { en: 'Then test the connections:', zh: '然后检查连接：' },
        command: ['check'],
      };
    },
  }),

  'tls-file-unreadable': problemKind<{ path: string }>({
    page: 'monitoring.md#health-of-the-clusters',
    describe: ({ path }) => ({
      message: {
        en: `The TLS file ${path} cannot be read, so the backups stop when their open connections end.`,
        zh: `无法读取 TLS 文件 ${path}，因此现有连接断开后备份会停止。`,
      },
      advice:
        composeCall() === undefined
          ? {
              en: 'Check that the file exists, and that the user that runs the backups can read it.',
              zh: '请确认该文件存在，且运行备份的用户可以读取它。',
            }
          : adviseReadable(),
      lead: { en: 'Then test the connections:', zh: '然后检查连接：' },
      command: ['check'],
    }),
  }),

  'copy-late': problemKind<{ destination: string }>({
    page: 'copies.md#off-site-copies',
    describe: ({ destination }) => ({
      message: {
        en: `The copy to ${destination} is overdue, so that store does not have the newest backups.`,
        zh: `向 ${destination} 的复制已延误，最新的备份尚未到达。`,
      },
      advice: {
        en: 'Check that the secondary store is reachable and fast enough. Also check that the garbage-collector service is running, because that service makes the copies. To see the last copy:',
        zh: '请确认该存储有响应且速度足够，并且有 garbage-collector 在运行。查看最近一次复制：',
      },
      command: ['status', '--verbose'],
    }),
  }),

  'mirror-silent': problemKind<{ mirror: string }>({
    page: 'mirror.md',
    describe: ({ mirror }) => ({
      message: {
        en: `The mirror ${mirror} has stopped reporting, so its target cluster may be out of date.`,
        zh: `镜像 ${mirror} 没有报告，其目标集群可能已落后。`,
      },
      advice: {
        en: 'Check that the mirror process is running and can reach the target cluster. If the mirror is no longer used, run `etcd-ops mirror promote --from-repository` with its flags to clear this warning. The warning also clears after a week without reports. To see the target cluster of the mirror:',
        zh: '请确认其进程在运行且能访问目标集群。若已不再使用，可带上其参数执行 `etcd-ops mirror promote --from-repository` 结束此警告；持续一周没有报告后警告也会消失。查看其目标：',
      },
      command: ['status', '--verbose'],
    }),
  }),

  /**
   * Old backups are not being deleted. `reader` names the job that blocks their deletion by reading them. If it is absent, garbage
   * collection has not run.
   */
  'retention-stands': problemKind<{ reader?: string }>({
    page: 'retention.md#what-is-kept',
    describe: ({ reader }) => ({
      message: {
        en: 'Expired backups are not being deleted, so they are filling the store.',
        zh: '过期的备份没有被删除，正在占用存储。',
      },
      advice:
        reader === undefined
          ? {
              en: 'Garbage collection has not run since the most recent full snapshots were taken. Check whether the garbage-collector service is running:',
              zh: '最近的全量备份之后没有执行垃圾回收。查看是否有 garbage-collector 在运行：',
            }
          : {
              en: `The expired backups are still in use by this job: ${reader}. Stop the job, or run it less often. To list the backups that await deletion:`,
              zh: `它们正被读取：${reader}。请结束该任务，或降低其频率。查看等待清理的内容：`,
            },
      command: reader === undefined ? ['status', '--verbose'] : ['gc', 'plan'],
    }),
  }),

  'nothing-proven': problemKind({
    page: 'encryption.md#nothing-is-proven',
    describe: () => ({
      message: {
        en: 'Test restores cannot run, because the daemon has no private key for the encrypted backups.',
        zh: '守护进程没有加密备份的私钥，因此无法执行恢复测试。',
      },
      advice: {
        en: 'Give the daemon the private key with --identity-file. Alternatively, set ETCD_OPS_IDENTITY_FILE to the key file on another host, and run this test restore there every day:',
        zh: '可以用 --identity-file 把私钥交给守护进程，也可以每天在已用 ETCD_OPS_IDENTITY_FILE 指定私钥的主机上执行以下恢复测试：',
      },
      command: ['verify', '--prove', '--newest', '--record'],
    }),
  }),
};
