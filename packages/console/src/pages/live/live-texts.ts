import type { LocalizedText } from '@etcd-ops/texts';
import { textsHook } from '../base/preferences.ts';
import { count } from '../base/texts-en.ts';

/** Texts of the pages for running clusters. */
const EN = {
  newestBackup: 'Newest backup',
  runningCluster: 'The running cluster',
  readAgo: (age: string) => `read ${age} ago`,
  refresh: 'Refresh',
  newerRevisions: (value: number) => count(value, 'newer revision'),
  loading: 'Reading the cluster',

  newKey: 'New key',
  edit: 'Edit',
  duplicate: 'Duplicate',
  remove: 'Delete',
  deleteAll: (name: string) => `Delete all of ${name}…`,
  watchAll: 'Watch',
  keysIn: (value: number) => count(value, 'key'),
  noWrites: 'Start the console with `--allow-writes` or `--write-clusters` to change keys here.',
  ownedByApiServer: 'The Kubernetes API server manages this key. Change it with kubectl:',
  ownedWithoutCommand: 'The Kubernetes API server manages this key, so it cannot be changed here.',

  absent: 'This key does not exist',
  absentWhy: 'It was deleted or has not been created yet.',
  changedAt: (revision: string) => `Changed at revision ${revision}`,

  editing: (name: string) => `Edit ${name}`,
  creating: 'Create a key',
  keyName: 'Key',
  leaseOfKey: 'Lease (optional)',
  leaseHint: 'none',
  lifetime: 'TTL in seconds (optional)',
  lifetimeHint: 'never expires',
  value: 'Value',
  valueHex: 'Value in hexadecimal digits',
  format: 'Format',
  save: 'Save',
  create: 'Create',
  cancel: 'Cancel',
  difference: 'What changes',
  noDifference: 'You have not changed anything yet.',
  yourText: 'Your text',
  notJson: 'The current value is valid JSON, but your text is not.',
  notHex: 'Write two hexadecimal digits for each byte.',
  notLease: 'A lease ID has up to 16 hexadecimal digits.',
  otherWriter: (revision: string) => `Another client changed this key at revision ${revision}`,
  otherDeleted: 'Another client deleted this key',
  leaveUnsaved: 'Your text is not saved. Discard it?',
  otherWhy: 'Your text is not saved yet, and nothing was overwritten.',
  compareWithIt: 'Compare with my text',
  discard: 'Discard my text',
  existsAlready: 'This key already exists. Nothing was overwritten.',
  openIt: 'Open it',

  saved: (key: string) => `Saved ${key}`,
  created: (key: string) => `Created ${key}`,
  deleted: (key: string) => `Deleted ${key}`,
  deletedKeys: (value: number, prefix: string) => `Deleted ${count(value, 'key')} under ${prefix}`,
  undone: (value: number) => `Undone: ${count(value, 'key')} restored`,
  undoneByDeleting: (value: number) => `Undone: ${count(value, 'key')} deleted`,
  undoneWithoutLease: (value: number) => `Undone: ${count(value, 'key')} restored, without the lease that has ended`,
  nothingUndone: 'Nothing was undone.',
  undoneSoFar: (done: number, all: number) => `Undone for ${done.toLocaleString('en')} of ${count(all, 'key')}.`,
  leaseEnded: (progress: string) =>
    `${progress} The lease of a deleted key has ended. You can restore the key without that lease, but it will then never expire.`,
  undo: 'Undo',
  undoWithoutLease: 'Restore without the lease',
  dismiss: 'Close',
  changedSince: (key: string) => `${key} was changed by another client. Nothing was written.`,
  undonePartly: (done: number, all: number) =>
    `Undone for ${done.toLocaleString('en')} of ${count(all, 'key')}. The undo stopped because another client has changed some of the remaining keys.`,

  deletePrefixTitle: (value: number) => `Delete ${count(value, 'key')}`,
  beginWith: 'All keys that begin with',
  andMore: (value: number) => `and ${value.toLocaleString('en')} more`,
  canUndo: 'This can be undone with one click.',
  cannotUndo: 'The console cannot undo this deletion, because the keys are too many or too large.',
  backupsHaveThem: 'You can restore the deleted keys from the backups with `etcd-ops undelete`.',
  noBackups: 'This console has no access to backups.',
  ownedPrefix: 'The Kubernetes API server manages some of these keys. Delete the objects with kubectl.',
  typeCount: (value: number) => `Type ${value} to confirm`,
  deleteCount: (value: number) => `Delete ${count(value, 'key')}`,
  changedMeanwhile:
    'Nothing was deleted, because another client wrote one of these keys after they were counted. Check the updated count, and confirm again.',

  versionAt: (revision: string) => `Revision ${revision}`,
  editVersion: 'Edit with this value',
  backToNow: 'Only the current value',
  begins: {
    created: 'The list has every version of the key since it was created.',
    compacted: 'etcd has compacted the older versions.',
    cut: 'etcd has older versions, which are not listed yet.',
    unknown:
      'The console could not check whether etcd has older versions of this key. That check needs permission to watch all keys, and is skipped if etcd holds too many uncompacted revisions.',
  },
  showOlder: 'Show older versions from etcd',
  notBackedUp: 'not backed up',
  noHistory: 'etcd has no versions of this key.',
  otherTimeline:
    'Versions from the backups are not listed, because the history of the running cluster has diverged from the backups. This happens after a restore.',
};

export type LiveTexts = typeof EN;

const number = (value: number): string => value.toLocaleString('zh-CN');

const ZH: LiveTexts = {
  newestBackup: '最新备份',
  runningCluster: '运行中的集群',
  readAgo: (age) => `${age}前读取`,
  refresh: '刷新',
  newerRevisions: (value) => `有 ${number(value)} 个更新的 revision`,
  loading: '正在读取集群',

  newKey: '新建 key',
  edit: '编辑',
  duplicate: '复制为新 key',
  remove: '删除',
  deleteAll: (name) => `删除全部 ${name}…`,
  watchAll: '监听',
  keysIn: (value) => `${number(value)} 个 key`,
  noWrites: '如需在此修改 key，启动控制台时请加上 `--allow-writes` 或 `--write-clusters`。',
  ownedByApiServer: '此 key 属于 Kubernetes API server，请用以下命令修改：',
  ownedWithoutCommand: '此 key 由 Kubernetes API server 维护，不能在此修改。',

  absent: '此 key 不存在',
  absentWhy: '它已被删除，或尚未创建。',
  changedAt: (revision) => `于 revision ${revision} 变更`,

  editing: (name) => `编辑 ${name}`,
  creating: '新建 key',
  keyName: 'Key',
  leaseOfKey: '租约（可选）',
  leaseHint: '无',
  lifetime: 'TTL，单位秒（可选）',
  lifetimeHint: '永不过期',
  value: 'Value',
  valueHex: '十六进制 value',
  format: '格式化',
  save: '保存',
  create: '新建',
  cancel: '取消',
  difference: '变更内容',
  noDifference: '尚无变更。',
  yourText: '您的文本',
  notJson: '原值是有效的 JSON，现在不是了。',
  notHex: '每个字节请写两位十六进制数字。',
  notLease: '租约 ID 为至多 16 位十六进制数字。',
  otherWriter: (revision) => `此 key 已于 revision ${revision} 被其他客户端修改`,
  otherDeleted: '此 key 已被其他客户端删除',
  leaveUnsaved: '您的文本尚未保存。要放弃它吗？',
  otherWhy: '您的文本尚未保存，也没有覆盖任何内容。',
  compareWithIt: '与我的文本比较',
  discard: '放弃我的文本',
  existsAlready: '此 key 已存在，没有覆盖任何内容。',
  openIt: '打开',

  saved: (key) => `已保存 ${key}`,
  created: (key) => `已新建 ${key}`,
  deleted: (key) => `已删除 ${key}`,
  deletedKeys: (value, prefix) => `已删除 ${prefix} 下的 ${number(value)} 个 key`,
  undone: (value) => `已撤销：${number(value)} 个 key 恢复原状`,
  undoneByDeleting: (value) => `已撤销：删除了 ${number(value)} 个 key`,
  undoneWithoutLease: (value) => `已撤销：恢复了 ${number(value)} 个 key，不再绑定已结束的租约`,
  nothingUndone: '未撤销任何内容。',
  undoneSoFar: (done, all) => `${number(all)} 个 key 中的 ${number(done)} 个已撤销。`,
  leaseEnded: (progress) => `${progress}被删除的 key 的租约已结束。可以不带该租约恢复，但恢复后的 key 永不过期。`,
  undo: '撤销',
  undoWithoutLease: '不带租约恢复',
  dismiss: '关闭',
  changedSince: (key) => `${key} 已被其他客户端修改，未写入任何内容。`,
  undonePartly: (done, all) =>
    `${number(all)} 个 key 中的 ${number(done)} 个已恢复原状。其余 key 中有些已被其他客户端修改，撤销因此停止。`,

  deletePrefixTitle: (value) => `删除 ${number(value)} 个 key`,
  beginWith: '所有以此开头的 key：',
  andMore: (value) => `以及另外 ${number(value)} 个`,
  canUndo: '删除后可一键撤销。',
  cannotUndo: '数量过多或内容过大，无法在此撤销。',
  backupsHaveThem: '备份中有这些 key：可用 `etcd-ops undelete` 找回。',
  noBackups: '此控制台未配置备份。',
  ownedPrefix: '其中有些 key 属于 Kubernetes API server，请用 kubectl 删除相应对象。',
  typeCount: (value) => `输入 ${value} 以确认`,
  deleteCount: (value) => `删除 ${number(value)} 个 key`,
  changedMeanwhile: '未删除任何内容，因为统计数量之后，其他客户端写入了其中的 key。请核对更新后的数量，然后再次确认。',

  versionAt: (revision) => `Revision ${revision}`,
  editVersion: '以此 value 编辑',
  backToNow: '仅显示当前 value',
  begins: {
    created: '自创建以来的全部版本。',
    compacted: '更早的版本已被 etcd 压缩。',
    cut: 'etcd 中还有更早的版本尚未列出。',
    unknown: '无法得知 etcd 是否还有更早的版本：这需要监听全部 key 的权限，且历史不能过长。',
  },
  showOlder: '显示 etcd 中更早的版本',
  notBackedUp: '未备份',
  noHistory: 'etcd 中没有它的版本。',
  otherTimeline: '备份属于另一条时间线（例如集群被恢复之后），因此此处不列出其中的版本。',
};

/** Writes a text in both languages, so that it can be stored and still follow the user's language. */
export function inBothLanguages(say: (texts: LiveTexts) => string): LocalizedText {
  return { en: say(EN), zh: say(ZH) };
}

export const useLiveTexts = textsHook({ en: EN, zh: ZH });
