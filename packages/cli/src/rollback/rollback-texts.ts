import type { Guarded } from '@etcd-ops/undo/rollback';
import { formatCount, formatNumberOf, type Language } from '@etcd-ops/texts';

const NAMES_MAX = 10;
const keys = (count: number): string => formatNumberOf(count, 'key');
const some = (names: readonly string[]): string =>
  [...names.slice(0, NAMES_MAX), ...(names.length > NAMES_MAX ? [`... (${formatCount(names.length)})`] : [])].join(
    ', ',
  );

const EN = {
  moment: (when: string, revision: string) => `Roll back to revision ${revision}, written at ${when}.`,
  continues: (time: string) => `This resumes the interrupted rollback that was started at ${time}.`,
  unpinnable:
    'The cluster is not being backed up to this repository, so its current state cannot be pinned (kept), and the rollback could not be undone. To roll back anyway, add --no-pin.',
  action: { create: 'restore', revert: 'revert', delete: 'delete' },
  note: 'note',
  orphaned: 'without its owner',
  leased: 'with a lease',
  goesWith: (name: string) => `with ${name}`,
  waitsFor: (names: string) => `after ${names}`,
  diffs: 'Changes (- current value, + value after the rollback)',
  moreDiffs: (count: number) =>
    `No diff is shown for ${formatNumberOf(count, 'more key')}; --show-all shows all diffs, except for secrets and unreadable values.`,
  leasedHint:
    'Keys with a lease may be locks or sessions of running programs. To leave them unchanged, add --leased-keys leave-out.',
  needsConfirmation: 'These deletions need a separate confirmation',
  guarded: {
    claims: 'PersistentVolumeClaims, including THE DATA ON THEIR DISKS if the reclaim policy is Delete',
    volumes: 'PersistentVolumes, including THE DATA ON THEIR DISKS if the reclaim policy is Delete',
    namespaces: 'Namespaces, including everything in them',
    definitions: 'CustomResourceDefinitions, with their resources in all namespaces',
    encrypted: 'Encrypted objects, whose finalizers cannot be read and will not run',
  } satisfies Record<Guarded, string>,
  guardLine: (what: string, names: readonly string[]) => `  ${what}: ${some(names)}`,
  guardHint: (words: string) =>
    `Add --allow-delete ${words} to confirm these deletions, or --keep ${words} to keep the objects.`,
  guardQuestion: (what: string, names: readonly string[]) => `To be deleted: ${some(names)}. ${what}.`,
  total: ([created, reverted, deleted]: readonly number[], present: number, leftOut: number) =>
    `${formatCount(created!)} to restore, ${formatCount(reverted!)} to revert, ${formatCount(deleted!)} to delete; ${formatCount(present)} unchanged, ${formatCount(leftOut)} left out.`,
  question: (changes: number, deleted: number, target: string) =>
    `${keys(changes)} in ${target} will be changed${deleted === 0 ? '' : `, and ${formatCount(deleted)} of them will be deleted`}.`,
  verified: (planned: number, applied: number) =>
    `${formatCount(applied)} of ${formatNumberOf(planned, 'change')} applied and verified.`,
  remaining: (names: string) => (names === '' ? 'not removed yet' : `not removed yet: waiting for ${names}`),
  pinned: (revision: string, until: string) =>
    `The state before the rollback (revision ${revision}) is pinned until ${until}. To undo this rollback:`,
  interrupted: 'The rollback is not finished. Run the same command again to finish it, or undo it with:',
};

const ZH: typeof EN = {
  moment: (when, revision) => `回滚到 revision ${revision}，时间为 ${when}。`,
  continues: (time) => `本次将完成 ${time} 开始、后被中断的回滚。`,
  unpinnable: '该集群并未持续备份到这些备份中，因此无法固定现状以供撤销。若仍要回滚，请加上 --no-pin。',
  action: { create: '恢复', revert: '还原', delete: '删除' },
  note: '说明',
  orphaned: '去除属主',
  leased: '绑定租约',
  goesWith: (name) => `随 ${name} 删除`,
  waitsFor: (names) => `等待 ${names}`,
  diffs: '变更内容（- 现在，+ 回滚后）',
  moreDiffs: (count) => `另有 ${formatCount(count)} 个 key 未显示差异；--show-all 显示所有可读且非机密的差异。`,
  leasedHint: '绑定租约的 key 可能是运行中程序的锁或会话；--leased-keys leave-out 可保持它们不变。',
  needsConfirmation: '以下删除需要单独确认',
  guarded: {
    claims: 'PVC；回收策略为 Delete 时【磁盘上的数据】也会删除',
    volumes: 'PV；回收策略为 Delete 时【磁盘上的数据】也会删除',
    namespaces: '命名空间及其中的全部内容',
    definitions: 'CustomResourceDefinition 及其在所有命名空间中的资源',
    encrypted: '加密的对象；即使它们有 finalizer 也不会执行',
  },
  guardLine: (what, names) => `  ${what}：${some(names)}`,
  guardHint: (words) => `--allow-delete ${words} 表示确认；--keep ${words} 则保留它们。`,
  guardQuestion: (what, names) => `将删除：${some(names)}。${what}。`,
  total: ([created, reverted, deleted], present, leftOut) =>
    `将恢复 ${formatCount(created!)} 个，还原 ${formatCount(reverted!)} 个，删除 ${formatCount(deleted!)} 个；${formatCount(present)} 个已一致，${formatCount(leftOut)} 个不改动。`,
  question: (changes, deleted, target) =>
    `将改动 ${target} 的 ${formatCount(changes)} 个 key${deleted === 0 ? '' : `，其中删除 ${formatCount(deleted)} 个`}。`,
  verified: (planned, applied) => `共 ${formatCount(planned)} 项改动，${formatCount(applied)} 项已生效并通过验证。`,
  remaining: (names) => (names === '' ? '尚未删除' : `尚未删除：正在等待 ${names}`),
  pinned: (revision, until) => `回滚前的状态（revision ${revision}）已固定至 ${until}。撤销本次回滚：`,
  interrupted: '回滚尚未完成。重新执行同一命令即可完成；以下命令可撤销它：',
};

export const ROLLBACK_TEXTS: Record<Language, typeof EN> = { en: EN, zh: ZH };
