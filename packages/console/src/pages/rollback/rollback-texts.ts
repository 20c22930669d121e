import type { GuardedDeletion } from '@etcd-ops/http-api';
import { textsHook } from '../base/preferences.ts';
import { spaced } from '../base/texts-zh.ts';

const keys = (value: number): string => `${value.toLocaleString('en')} ${value === 1 ? 'key' : 'keys'}`;

const EN = {
  open: 'Roll back instead',
  openWhy:
    'Unlike an undelete, a rollback also reverts changed keys, and deletes keys that were created after the chosen point in time.',
  openFolder: 'Roll back',
  title: (what: string) => `Roll back ${what}`,
  to: (then: string) => `Returns these keys in the running cluster to their state at ${then}.`,
  openLast: 'Undo the last change',
  lastTitle: (what: string) => `Undo the last change of ${what}`,
  lastWhy: (revision: number) =>
    `Returns the key to revision ${revision.toLocaleString('en')}. Updates that changed only the status field of a Kubernetes object are ignored.`,
  continues: 'This finishes a rollback that was interrupted.',
  actions: { create: 'To restore', revert: 'To revert', delete: 'To delete' },
  equal: 'Unchanged',
  nothingToDo: 'There is nothing to write.',
  legend:
    'Lines with - show the current value, and lines with + the value after the rollback. Only the first 100 keys have such lines, and “...” marks text that is left out.',
  wholeValues: 'See the whole value',
  release: 'Only this Helm release',
  releaseHint: 'name of a release',
  leaveLeased: (value: number) => `Skip keys that have a lease${value === 0 ? '' : ` (${value.toLocaleString('en')})`}`,
  leaveLeasedWhy: 'Keys with a lease may be locks or sessions of running programs.',
  deed: 'Roll them back',
  commandTitle: 'Roll the keys back with this command',
  guarded: {
    claims: 'PersistentVolumeClaims, and the data on their disks if the reclaim policy is Delete',
    volumes: 'PersistentVolumes, and the data on their disks if the reclaim policy is Delete',
    namespaces: 'namespaces, with everything in them',
    definitions: 'CustomResourceDefinitions, with their resources in all namespaces',
    encrypted: 'encrypted objects, without running any finalizers that they have',
  } satisfies Record<GuardedDeletion, string>,
  allow: (what: string) => `Delete ${what}`,
  keep: 'Keep these instead',
  keepNone: 'Plan their deletion again',
  unpinnable:
    'The running cluster is not currently being backed up to this backup store. The current state therefore cannot be pinned (kept in the backups) before the rollback. To roll back anyway, run the command with --no-pin.',
  typeName: (cluster: string, value: number) => `Type ${cluster} to change ${keys(value)}`,
  button: (value: number) => `Roll back ${keys(value)}`,
  how: 'The current state is first pinned (protected from deletion in the backups), so you can undo the rollback. A key that another client changes in the meantime is skipped.',
  pinning:
    'Pinning the current state (keeping it in the backups), so that you can undo the rollback. This step may have to wait for the next backup.',
  done: (value: number) => `${keys(value)} rolled back`,
  remaining: (value: number) => `Kubernetes has not removed ${keys(value)} yet, because finalizers are pending:`,
  undo: 'Undo this rollback',
  undoCommand: 'Command to undo the rollback',
};

const ZH: typeof EN = {
  open: '改为回滚',
  openWhy: '回滚还会还原此后的修改，并删除此后新建的内容。',
  openFolder: '回滚',
  title: (what) => `回滚${spaced(what)}`,
  to: (then) => `使运行中集群的这些 key 与 ${then} 时一致。`,
  openLast: '撤销最近一次变更',
  lastTitle: (what) => `撤销 ${what} 的最近一次变更`,
  lastWhy: (revision) => `回到 revision ${revision.toLocaleString('zh')}。只改动对象 status 的写入不算变更。`,
  continues: '本次将完成一次被中断的回滚。',
  actions: { create: '将恢复', revert: '将还原', delete: '将删除' },
  equal: '已一致',
  nothingToDo: '没有需要写入的内容。',
  legend: '- 为现状，+ 为回滚后。只有前 100 个 key 显示差异，“...”表示有内容被省略。',
  wholeValues: '查看完整的值',
  release: '只回滚该 Helm release',
  releaseHint: 'release 名称',
  leaveLeased: (value) => `不改动绑定租约的 key${value === 0 ? '' : `（${value.toLocaleString('zh')} 个）`}`,
  leaveLeasedWhy: '它们可能是运行中程序的锁或会话。',
  deed: '执行回滚',
  commandTitle: '用此命令回滚',
  guarded: {
    claims: ' PVC；回收策略为 Delete 时磁盘上的数据也会删除',
    volumes: ' PV；回收策略为 Delete 时磁盘上的数据也会删除',
    namespaces: '命名空间及其中的全部内容',
    definitions: ' CustomResourceDefinition 及其在所有命名空间中的资源',
    encrypted: '加密的对象；即使它们有 finalizer 也不会执行',
  },
  allow: (what) => `删除${what}`,
  keep: '改为保留它们',
  keepNone: '重新计划删除它们',
  unpinnable: '这些备份并未跟随该集群，无法固定现状。只能通过命令加 --no-pin 写入。',
  typeName: (cluster, value) => `输入 ${cluster} 以改动 ${value.toLocaleString('zh')} 个 key`,
  button: (value) => `回滚 ${value.toLocaleString('zh')} 个 key`,
  how: '会先固定当前状态，因此回滚可以撤销。期间被其他客户端修改的 key 会被跳过。',
  pinning: '正在固定现状，可能需要等待下一次备份。',
  done: (value) => `已回滚 ${value.toLocaleString('zh')} 个 key`,
  remaining: (value) => `有 ${value.toLocaleString('zh')} 个 key 因 finalizer 未完成而尚未被 Kubernetes 删除：`,
  undo: '撤销本次回滚',
  undoCommand: '撤销它的命令',
};

export const useRollbackTexts = textsHook({ en: EN, zh: ZH });
