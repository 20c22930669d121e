import { formatTime, type LocalizedText } from '@etcd-ops/texts';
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
    severity: 'warning',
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
    severity: 'warning',
    page: 'monitoring.md#health-of-the-clusters',
    describe: ({ kind, endpoint, endsAt }) => {
      const { en, zh } = nameCertificate(kind, endpoint);
      return {
        message: {
          en: `${en} is valid only until ${formatTime(endsAt)}.`,
          zh: `${zh}的有效期止于 ${formatTime(endsAt)}。`,
        },
        advice: {
          en: 'Renew it, because new connections fail after that time.',
          zh: '此后将无法建立新的连接，请续期该证书。',
        },
        lead: { en: 'Then test the connections:', zh: '然后检查连接：' },
        command: ['check'],
      };
    },
  }),

  'copy-late': problemKind<{ destination: string }>({
    severity: 'warning',
    page: 'copies.md#off-site-copies',
    describe: ({ destination }) => ({
      message: {
        en: `The copy to ${destination} is late, so the newest backups are not there.`,
        zh: `向 ${destination} 的复制已延误，最新的备份尚未到达。`,
      },
      advice: {
        en: 'Check that this store answers and is fast enough, and that a garbage-collector runs. See the last copy:',
        zh: '请确认该存储有响应且速度足够，并且有 garbage-collector 在运行。查看最近一次复制：',
      },
      command: ['status', '--verbose'],
    }),
  }),

  'mirror-silent': problemKind<{ mirror: string }>({
    severity: 'warning',
    page: 'mirror.md',
    describe: ({ mirror }) => ({
      message: {
        en: `The mirror ${mirror} does not report, so its target may be behind.`,
        zh: `镜像 ${mirror} 没有报告，其目标集群可能已落后。`,
      },
      advice: {
        en: 'Check that its process runs and reaches the target. If it was given up, `etcd-ops mirror promote --from-repository` with its flags ends this warning, and so does a week of silence. See its target:',
        zh: '请确认其进程在运行且能访问目标集群。若已不再使用，可带上其参数执行 `etcd-ops mirror promote --from-repository` 结束此警告；持续一周没有报告后警告也会消失。查看其目标：',
      },
      command: ['status', '--verbose'],
    }),
  }),

  /** Without a `reader`, no collection has run. */
  'retention-stands': problemKind<{ reader?: string }>({
    severity: 'warning',
    page: 'retention.md#what-is-kept',
    describe: ({ reader }) => ({
      message: {
        en: 'Retention stands still, so expired backups fill the store.',
        zh: '保留策略已停滞，过期的备份正在占用存储。',
      },
      advice:
        reader === undefined
          ? {
              en: 'No collection has followed the last full snapshots. See whether a garbage-collector runs:',
              zh: '最近的全量备份之后没有执行清理。查看是否有 garbage-collector 在运行：',
            }
          : {
              en: `A reader holds them: ${reader}. End it, or let it run less often. See what waits:`,
              zh: `它们正被读取：${reader}。请结束该任务，或降低其频率。查看等待清理的内容：`,
            },
      command: reader === undefined ? ['status', '--verbose'] : ['gc', 'plan'],
    }),
  }),

  'nothing-proven': problemKind({
    severity: 'warning',
    page: 'encryption.md#nothing-is-proven',
    describe: () => ({
      message: {
        en: 'Nothing is proven, because the daemon has no private key for the encrypted backups.',
        zh: '守护进程没有加密备份的私钥，因此备份未经任何验证。',
      },
      advice: {
        en: 'Either give the daemon the key with --identity-file, or record a proof every day from a host that has the key in ETCD_OPS_IDENTITY_FILE:',
        zh: '可以用 --identity-file 把私钥交给守护进程，也可以每天在已用 ETCD_OPS_IDENTITY_FILE 指定私钥的主机上记录一次验证：',
      },
      command: ['verify', '--prove', '--newest', '--record'],
    }),
  }),
};
