import { textsHook } from '../base/preferences.ts';
import { count } from '../base/texts-en.ts';

const EN = {
  title: (fulls: number) => count(fulls, 'full backup'),
  about: (time: string) => `As of ${time}. For a moment between two of them, use the timeline of the overview.`,
  columns: ['Taken', 'Holds', 'Size', 'Tests'],
  state: (revision: string, timeline: number | undefined) =>
    `Revision ${revision}${timeline === undefined ? '' : ` of timeline ${timeline}`}`,
  encrypted: 'encrypted',
  isLeaving: 'due to be removed',
  noTest: 'no test restore',
  restore: 'Restore…',
  seeKeys: 'See the keys',
  older: (fulls: number) => `Show ${count(fulls, 'older backup')}`,
  verdicts: {
    open: 'Unconfirmed: a test restore is not yet checked against etcd, or a comparison could not read a delta.',
    unreadable: 'Unknown: the record of the test could not be read.',
  },
  backUp: 'Back up now',
  backupName: 'Name of the backup (optional)',
  started: 'Started',
  backingUp: 'Backing up… You may leave this page.',
  backedUp: (name: string) => `Stored and pinned as ${name}`,
  mayGoOn: 'If the order has arrived, the backup goes on, and appears below with its name.',
  nameTaken: 'A pin has this name already.',
  pins: 'Pins and retention',
  keeps: (rules: string) => `Retention keeps ${rules}.`,
  pinName: 'Name (optional)',
  pinReason: 'Why keep it?',
  pin: (moment: string) => `Pin ${moment}`,
  chooseToPin: 'A pin keeps a moment regardless of retention. Choose the moment in the overview.',
  noPins: 'Nothing is pinned.',
  leaving: (fulls: number, oldest: string) =>
    fulls === 1
      ? `The full backup of ${oldest} is due to be removed.`
      : `${fulls} full backups are due to be removed; the oldest is of ${oldest}.`,
  nothingLeaves: 'No full backup is due to be removed.',
};

const ZH: typeof EN = {
  title: (fulls) => `${fulls} 个全量备份`,
  about: (time) => `截至 ${time}。要选择两次备份之间的时刻，请使用概览页的时间线。`,
  columns: ['备份时间', '内容', '大小', '验证'],
  state: (revision, timeline) => `${timeline === undefined ? '' : `时间线 ${timeline} 的 `}revision ${revision}`,
  encrypted: '已加密',
  isLeaving: '即将清理',
  noTest: '未试恢复',
  restore: '恢复…',
  seeKeys: '查看 key',
  older: (fulls) => `显示更早的 ${fulls} 个备份`,
  verdicts: {
    open: '未确认：试恢复尚未与 etcd 核对，或比对时无法读取某个增量备份。',
    unreadable: '未知：无法读取该验证的记录。',
  },
  backUp: '立即备份',
  backupName: '备份名称（可选）',
  started: '已开始',
  backingUp: '正在备份… 可以离开此页面。',
  backedUp: (name) => `已保存，并固定为 ${name}`,
  mayGoOn: '若请求已送达，备份会继续进行，并带着名称出现在下方。',
  nameTaken: '已有固定点使用此名称。',
  pins: '固定与保留',
  keeps: (rules) => `保留策略：${rules}。`,
  pinName: '名称（可选）',
  pinReason: '为什么保留？',
  pin: (moment) => `固定 ${moment}`,
  chooseToPin: '固定的时刻不受保留策略影响。请在概览页选择时刻。',
  noPins: '没有固定的时刻。',
  leaving: (fulls, oldest) => `保留策略接下来将删除 ${fulls} 个全量备份，最早为 ${oldest}。`,
  nothingLeaves: '保留策略暂不删除全量备份。',
};

export const useBackupTexts = textsHook({ en: EN, zh: ZH });
