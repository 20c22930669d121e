import { textsHook } from '../base/preferences.ts';
import { count } from '../base/texts-en.ts';

const EN = {
  title: (fulls: number) => count(fulls, 'full snapshot'),
  about: (time: string) =>
    `As of ${time}. To choose a point in time between two snapshots, use the timeline on the Overview page.`,
  columns: ['Taken', 'Contents', 'Size', 'Verification'],
  state: (revision: string, timeline: number | undefined) =>
    `Revision ${revision}${timeline === undefined ? '' : ` of timeline ${timeline}`}`,
  encrypted: 'encrypted',
  isLeaving: 'due for deletion',
  noTest: 'no test restore',
  restore: 'Restore…',
  seeKeys: 'See the keys',
  older: (fulls: number) => `Show ${count(fulls, 'older snapshot')}`,
  verdicts: {
    open: 'Not yet compared: this backup is not verified yet. Either its restored data has not been compared with etcd, or an incremental backup (delta) could not be read during the check.',
    unreadable: 'Unknown: the verification record could not be read.',
  },
  backUp: 'Back up now',
  backupName: 'Name of the backup (optional)',
  done: 'Backed up',
  busy: 'No backup was started, because an earlier full snapshot had not finished.',
  retrying: 'No backup has been taken yet. The last attempt failed, and will be retried.',
  failed: 'The backup failed.',
  outcomeUnknown: 'The outcome of this backup is unknown. If it was taken, it appears below.',
  backingUp: 'Backing up… You may leave this page.',
  backedUp: (name: string) => `Backed up and pinned as ${name}`,
  mayGoOn:
    'If the server received the request, the backup is still being taken. The finished backup will appear below, under the name that you gave it.',
  pins: 'Pins and retention',
  keeps: (rules: string) => `Retention keeps ${rules}.`,
  pinName: 'Name (optional)',
  pinReason: 'Reason for the pin',
  pin: (moment: string) => `Pin ${moment}`,
  chooseToPin:
    'A pin protects the backups of a point in time from automatic deletion. To create a pin, choose the point in time on the Overview page.',
  noPins: 'Nothing is pinned.',
  leaving: (fulls: number, oldest: string) =>
    fulls === 1
      ? `The retention policy will delete the full snapshot from ${oldest}.`
      : `The retention policy will delete ${fulls} full snapshots. The oldest of them is from ${oldest}.`,
  nothingLeaves: 'No full snapshot is due for deletion.',
};

const ZH: typeof EN = {
  title: (fulls) => `${fulls} 个全量备份`,
  about: (time) => `截至 ${time}。要选择两次备份之间的时间点，请使用概览页的时间线。`,
  columns: ['备份时间', '内容', '大小', '验证'],
  state: (revision, timeline) => `${timeline === undefined ? '' : `时间线 ${timeline} 的 `}revision ${revision}`,
  encrypted: '已加密',
  isLeaving: '即将清理',
  noTest: '未做恢复测试',
  restore: '恢复…',
  seeKeys: '查看 key',
  older: (fulls) => `显示更早的 ${fulls} 个备份`,
  verdicts: {
    open: '尚未核对：恢复出的数据尚未与 etcd 核对，或一致性检查无法读取某个增量备份。',
    unreadable: '未知：无法读取该验证的记录。',
  },
  backUp: '立即备份',
  backupName: '备份名称（可选）',
  done: '已备份',
  busy: '之前的全量备份当时尚未结束，因此没有开始新的备份。',
  retrying: '尚未完成备份：上一次尝试失败，将会重试。',
  failed: '备份失败。',
  outcomeUnknown: '此次备份的结果未知。若已完成，它会出现在下方。',
  backingUp: '正在备份… 可以离开此页面。',
  backedUp: (name) => `已备份，并固定为 ${name}`,
  mayGoOn: '若请求已送达，备份会继续进行，并带着名称出现在下方。',
  pins: '固定与保留',
  keeps: (rules) => `保留策略：${rules}。`,
  pinName: '名称（可选）',
  pinReason: '固定的原因',
  pin: (moment) => `固定 ${moment}`,
  chooseToPin: '固定的时间点不受保留策略影响。请在概览页选择时间点。',
  noPins: '没有固定的时间点。',
  leaving: (fulls, oldest) => `保留策略接下来将删除 ${fulls} 个全量备份，最早为 ${oldest}。`,
  nothingLeaves: '保留策略暂不删除全量备份。',
};

export const useBackupTexts = textsHook({ en: EN, zh: ZH });
