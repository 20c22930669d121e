import type { LocalizedText } from '@etcd-ops/texts';
import type { PolicySettings } from '@etcd-ops/core';
import { summarizePolicy } from '@etcd-ops/texts/retention';
import { withDetailsOf } from '@etcd-ops/texts/failures';
import { problemKind, type ProblemTexts } from './problem-kind.ts';

const INVARIANTS_PAGE = 'monitoring.md#what-all-is-well-means';
const REPAIRS_PAGE = 'monitoring.md#what-the-daemon-repairs';
const SETTINGS_PAGE = 'init.md#weaker-settings';

const TAKE_FULL = {
  advice: {
    en: 'A running daemon takes a full snapshot automatically. If the problem persists, take a full snapshot on the backup host:',
    zh: '运行中的守护进程会自行做一次全量备份。若问题持续，请在执行备份的主机上手动执行：',
  },
  command: ['snapshot', '--once', '--like-daemon'],
};

/** The texts for a failed invariant that no other problem explains. */
const UNEXPLAINED: Readonly<Record<'chain' | 'history', ProblemTexts>> = {
  chain: {
    message: { en: 'The newest state cannot be restored from the store.', zh: '无法从存储恢复最新的状态。' },
    ...TAKE_FULL,
  },
  history: {
    message: {
      en: "The newest backups do not match this etcd's history, so a restore would give different data.",
      zh: '最新的备份与此 etcd 的历史不符，恢复将得到不同的数据。',
    },
    advice: {
      en: 'If etcd was just restored, its daemon will start a new timeline (a separate backup history). Otherwise, a clone of the host may be writing these backups. In that case, stop the daemon on the clone. To see which host writes the backups:',
      zh: '若 etcd 刚被恢复，其守护进程会开始新的时间线。否则被备份的可能是克隆的主机，请停止那里的守护进程。查看哪台主机在写入：',
    },
    command: ['status', '--verbose'],
  },
};

/** The message for each kind of loss in `backups-lost`. */
const LOSSES: Readonly<Record<string, LocalizedText>> = {
  fulls: {
    en: 'All full snapshots disappeared from the store, so earlier states may be lost.',
    zh: '存储中的全部全量备份曾经消失，此前的状态可能已丢失。',
  },
  chain: {
    en: 'Some of the newest backup files were deleted or damaged in the store, so some revisions may be lost.',
    zh: '存储中最新备份的一部分曾被删除或损坏，部分 revision 可能已丢失。',
  },
  records: {
    en: 'A metadata file of the repository was deleted or damaged, and the daemon has written it again.',
    zh: '仓库的一个元数据文件曾被删除或损坏，守护进程已将其重新写入。',
  },
};

/** For each kind of weakened setting, the end of a sentence that begins with "The host X". */
const WEAKENINGS: Readonly<Record<string, LocalizedText>> = {
  encryption: { en: 'stores backups without encryption now', zh: '现在保存的备份不再加密' },
  recipients: {
    en: 'no longer encrypts backups to one of the keys that earlier backups were encrypted to',
    zh: '不再为此前备份所用的某个密钥加密',
  },
  retention: {
    en: 'has a shorter retention than before, so older backups will be deleted',
    zh: '保留备份的时间比以前短，因此较早的备份会被删除',
  },
  destinations: {
    en: 'no longer copies the backups to a secondary store, or has a shorter retention for that store',
    zh: '不再把备份复制到某个复制目标，或缩短了该存储的保留时间',
  },
};

const SETTINGS_ZH: Readonly<Record<string, string>> = {
  retention: '保留策略',
  destinations: '复制目标',
  encryption: '加密',
  schedule: '备份计划',
};

type WeakenedFacts = {
  what: string;
  host: string;
  /** Set for a pending retention change: when it was recorded. */
  pendingSince?: string;
  destination?: string;
  retentions?: { from: PolicySettings; to: PolicySettings };
  /** Whether the cause is a configuration change that shortened a retention period to less than a day. */
  isEdit?: boolean;
  /** Whether the record of the previous retention policy was lost. */
  isUnknown?: boolean;
};

function describeOldAndNew(retentions: WeakenedFacts['retentions']): LocalizedText {
  if (retentions === undefined) return { en: '', zh: '' };
  const from = summarizePolicy(retentions.from);
  const to = summarizePolicy(retentions.to);
  return { en: ` Previous: ${from.en}. New: ${to.en}.`, zh: `原策略：${from.zh}。新策略：${to.zh}。` };
}

function describePendingRetention({ host, destination, retentions, isEdit, isUnknown }: WeakenedFacts): ProblemTexts {
  if (isUnknown === true) {
    const rules = retentions && summarizePolicy(retentions.to);
    return {
      message: {
        en: `The repository has no readable record of its previous retention policy, so all backups are kept.${rules ? ` The host ${host} would keep ${rules.en}.` : ''}`,
        zh: `仓库中没有原保留策略的可读记录，因此保留全部备份。${rules ? `主机 ${host} 将只保留：${rules.zh}。` : ''}`,
      },
      advice: {
        en: 'Set the retention rules that you want, and confirm them:',
        zh: '请设置所需的保留规则，然后确认：',
      },
      command: ['gc', 'confirm'],
    };
  }
  const where = destination ? { en: ` for ${destination}`, zh: `对 ${destination} ` } : { en: '', zh: '' };
  const cause = isEdit
    ? {
        en: `The retention${where.en} was changed to a very short time (in a duration, m means minutes, and mo means months).`,
        zh: `${where.zh}设置的保留时间被缩得很短（m 表示分钟，mo 表示月）。`,
      }
    : {
        en: `The host ${host} is configured with a shorter retention${where.en}.`,
        zh: `主机 ${host} ${where.zh}使用了更短的保留策略。`,
      };
  const oldAndNew = describeOldAndNew(retentions);
  return {
    message: {
      en: `${cause.en}${oldAndNew.en} The previous retention applies until you confirm the change.`,
      zh: `${cause.zh}${oldAndNew.zh}在你确认之前，原策略继续生效。`,
    },
    advice: {
      en: 'If the settings are wrong or outdated, correct them. If the shorter retention is intended, confirm it:',
      zh: '若设置有误或已过时，请修正。若确实要缩短保留时间，请确认：',
    },
    command: ['gc', 'confirm'],
  };
}

/** The message and advice for problems in which the backups or notifications are not as configured. */
export const INVARIANT_PROBLEMS = {
  /** Reports a failed invariant that no other problem explains. */
  'invariant-broken': problemKind<{ invariant: keyof typeof UNEXPLAINED }>({
    page: INVARIANTS_PAGE,
    describe: ({ invariant }) => UNEXPLAINED[invariant],
  }),

  'recipients-changed': problemKind<{ recipients: string[] }>({
    page: REPAIRS_PAGE,
    describe: ({ recipients }) => ({
      message: {
        en: `The newest backups are not encrypted to ${recipients.join(', ')}, so a restore still needs an earlier private key, from before the encryption keys were changed.`,
        zh: `最新的备份没有为 ${recipients.join('、')} 加密，恢复时仍需要此前的私钥。`,
      },
      ...TAKE_FULL,
    }),
  }),

  'backups-lost': problemKind<{ what: string }>({
    page: REPAIRS_PAGE,
    describe: ({ what }) =>
      what === 'histories'
        ? {
            message: {
              en: 'Two writers uploaded different histories for some revisions, as when an upload of the previous host arrives after etcd was restored.',
              zh: '两个写入方为部分 revision 上传了不同的历史，例如 etcd 恢复之后，前一台主机的上传才到达。',
            },
            advice: {
              en: 'No backup is lost, and this warning clears after about five minutes. A restore of those revisions asks you to choose a history. Make sure that the previous etcd no longer runs.',
              zh: '没有备份丢失，此警告约五分钟后结束。恢复这些 revision 时，需要选择一段历史。请确认原来的 etcd 已不再运行。',
            },
            command: ['list'],
            page: 'diverged.md#two-histories',
          }
        : {
            message: LOSSES[what] ?? LOSSES['chain']!,
            advice: {
              en: 'The daemon backs up the current state again. This warning clears after about five minutes, or when a test restore passes. Find out what deleted or damaged the backup files, such as a lifecycle rule of the bucket.',
              zh: '守护进程会让当前状态重新可恢复。此警告约五分钟后结束，恢复测试通过时也会结束。请查明备份文件被删除或损坏的原因，例如 bucket 的生命周期规则。',
            },
            lead: { en: 'To test the store:', zh: '检查存储：' },
            command: ['check'],
          },
  }),

  'record-missing': problemKind({
    page: REPAIRS_PAGE,
    describe: () => ({
      message: {
        en: 'The metadata file cluster.json is missing or damaged, so a new machine cannot find the settings of these backups.',
        zh: '元数据文件 cluster.json 缺失或已损坏，新机器无法找到这些备份的设置。',
      },
      advice: {
        en: 'A restore does not need this file, and a running daemon writes it again.',
        zh: '恢复不需要该文件，运行中的守护进程会将其重新写入。',
      },
      lead: {
        en: 'Test the permissions and the lifecycle rules of the store:',
        zh: '请检查存储的权限和生命周期规则：',
      },
      command: ['check'],
    }),
  }),

  /** `channel` and `reason` are known only on the host that sends the notifications. */
  'alerts-undelivered': problemKind<{ channel?: string; reason?: string }>({
    page: 'notifications.md',
    describe: ({ reason }) => ({
      message: {
        en: `Notifications are not delivered${reason === undefined ? '' : `: ${reason.replace(/\.$/, '')}`}.`,
        zh: `${withDetailsOf(reason ?? '', '通知无法送达')}。`,
      },
      advice: {
        en: 'Fix the notification receiver or its address, and test it with `etcd-ops notify test`. The daemon keeps retrying, so check the status again after a minute:',
        zh: '请修正接收端或其地址，可用 `etcd-ops notify test` 测试。守护进程会持续重试，请在一分钟后重新查询：',
      },
      command: ['status'],
    }),
  }),

  'settings-weakened': problemKind<WeakenedFacts>({
    page: SETTINGS_PAGE,
    describe: (facts) => {
      const { what, host, pendingSince } = facts;
      if (pendingSince !== undefined) return describePendingRetention(facts);
      const { en, zh } = WEAKENINGS[what] ?? {
        en: 'protects the backups less than before',
        zh: '对备份的保护比以前弱',
      };
      const oldAndNew = describeOldAndNew(facts.retentions);
      const message = { en: `The host ${host} ${en}.${oldAndNew.en}`, zh: `主机 ${host} ${zh}。${oldAndNew.zh}` };
      if (what === 'retention' || what === 'destinations') {
        const advice = {
          en: 'If that was not intended, correct the settings on that host. Otherwise, this warning clears after a day, or when you confirm the change:',
          zh: '若非有意为之，请修正该主机的设置；否则此警告一天后结束，也可立即结束：',
        };
        return { message, advice, command: ['gc', 'confirm'] };
      }
      return {
        message,
        advice: {
          en: `If that was not intended, correct the settings on that host. Otherwise, this warning clears after a ${what === 'encryption' ? 'week' : 'day'}. To list the stored backups:`,
          zh: `若非有意为之，请修正该主机的设置；否则此警告一${what === 'encryption' ? '周' : '天'}后结束。查看已保存的内容：`,
        },
        command: ['list'],
      };
    },
  }),

  'standby-differs': problemKind<{ host: string; settings: readonly string[] }>({
    page: SETTINGS_PAGE,
    describe: ({ host, settings }) => ({
      message: {
        en: `The standby daemon on ${host} would use different settings after a failover: ${settings.join(', ')}.`,
        zh: `故障转移后，备用守护进程 ${host} 将使用不同的设置：${settings.map((name) => SETTINGS_ZH[name] ?? name).join('、')}。`,
      },
      advice: {
        en: 'Give all hosts the same settings, and restart each daemon whose settings you changed. Then check the status:',
        zh: '请让所有主机使用相同的设置，重启配置文件有改动的守护进程，然后再次查询：',
      },
      command: ['status'],
    }),
  }),

  'restart-needed': problemKind<{ file: string; settings: readonly string[] }>({
    page: SETTINGS_PAGE,
    describe: ({ file, settings }) => ({
      message: {
        en: `${file} was edited after the daemon started, so changes to these settings have not taken effect: ${settings.join(', ')}.`,
        zh: `${file} 在守护进程启动后被修改，以下改动尚未生效：${settings.join('、')}。`,
      },
      advice: {
        en: 'Restart the daemon on this host. Then check the status:',
        zh: '请重启本机的守护进程，然后再次查询：',
      },
      command: ['status'],
    }),
  }),

  'recipients-differ': problemKind<{ host: string }>({
    page: SETTINGS_PAGE,
    describe: ({ host }) => ({
      message: {
        en: `The encryption keys of the host ${host} differ from the keys listed in cluster.json in the store.`,
        zh: `主机 ${host} 加密所用的密钥与存储中 cluster.json 的记录不同。`,
      },
      advice: {
        en: 'If no other host uses the keys listed in cluster.json, someone has tampered with that file. In that case, replace the credentials of the store. If another host does use those keys, set up this host again with the recovery key:',
        zh: '若其他主机都不使用所记录的密钥，说明有人篡改了 cluster.json，请更换存储的凭证；否则请用恢复密钥重新设置该主机：',
      },
      command: ['init', '--overwrite'],
    }),
  }),
};
