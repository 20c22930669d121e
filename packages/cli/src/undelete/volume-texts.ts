import type { UndeleteResult } from '@etcd-ops/actions/undelete';
import { formatCount, formatNumberOf, type Language } from '@etcd-ops/texts';

type State = NonNullable<UndeleteResult['volumes']>[number]['state'];
type Action = NonNullable<UndeleteResult['pendingDeletions']>[number]['action'];

const EN = {
  headings: { volume: 'volume', claim: 'claim', policy: 'policy', object: 'object', deletion: 'its deletion' },
  endangered: (count: number) =>
    `URGENT: Kubernetes is about to delete ${formatNumberOf(count, 'volume')}, including the data. Setting the reclaim policy to Retain prevents this.`,
  byHand:
    'Without --plan, this command sets the reclaim policy before any other step. To set it by hand, run this now:',
  kept: 'These volumes have the reclaim policy Retain, which protects their disks',
  question: (count: number) =>
    `The reclaim policy of ${formatNumberOf(count, 'volume')} will be set to Retain now, before the remaining steps are planned.`,
  state: {
    endangered: (name: string) => `${name} could NOT be protected: Kubernetes will delete it, including its data.`,
    kept: (name: string, policy: string) =>
      `${name} is protected by the reclaim policy Retain. Once the volume is bound to its claim, run this command again to reset the policy to ${policy}.`,
    bound: (name: string, policy: string) =>
      `${name} is bound to its claim, and has the reclaim policy ${policy} again.`,
    lost: (name: string) => `${name} is LOST: Kubernetes has deleted it.`,
  } satisfies Record<State, (name: string, policy: string) => string>,
  staysKept: (name: string, isBound: boolean) =>
    `${name} is ${isBound ? 'bound to its claim, and ' : ''}protected by the reclaim policy Retain.`,
  wasReleased: (names: string) =>
    `Kubernetes had already released ${names}, so a provisioner may have begun to delete the disk. Check the disk in your storage system.`,
  pending: 'Deletions that have not finished yet',
  action: {
    cancel: 'will be cancelled',
    cancelled: 'is cancelled',
    missed: 'could NOT be cancelled',
    await: 'continues; the claim is restored afterwards',
    leave: 'continues once nothing uses the object',
  } satisfies Record<Action, string>,
  lostOwner: (owner: string) => `its owner ${owner} is gone, so cancelling also needs --orphans`,
  cancelHint:
    'Add --cancel-deletion to cancel these deletions. That flag needs direct access to etcd. --yes alone does not cancel them.',
  cancelQuestion: (names: string) =>
    `The deletion of ${names} can be cancelled by writing directly to etcd. Kubernetes itself offers no way to do that.`,
  awaitClaims: (count: number) =>
    `waiting for pods to stop, so that ${formatNumberOf(count, 'claim')} can be restored; --cancel-deletion avoids this wait`,
};

const ZH: typeof EN = {
  headings: { volume: '卷', claim: 'PVC', policy: '回收策略', object: '对象', deletion: '其删除' },
  endangered: (count) =>
    `【紧急】Kubernetes 即将删除 ${formatCount(count)} 个卷及其数据。将回收策略改为 Retain 可保住它们。`,
  byHand: '不带 --plan 时，本命令会最先设置该策略。若要手动设置，请立即执行：',
  kept: '这些卷已用 Retain 策略保住磁盘',
  question: (count) => `将立即把 ${formatCount(count)} 个卷的回收策略改为 Retain，然后再制定其余计划。`,
  state: {
    endangered: (name) => `【未能】保住 ${name}：Kubernetes 会删除该卷及其数据。`,
    kept: (name, policy) => `${name} 已用 Retain 策略保住。本命令发现它已绑定到原 PVC 时，会恢复其 ${policy} 策略。`,
    bound: (name, policy) => `${name} 已绑定到原 PVC，并已恢复 ${policy} 策略。`,
    lost: (name) => `${name}【已丢失】：Kubernetes 已将其删除。`,
  },
  staysKept: (name, isBound) => `${name} ${isBound ? '已绑定到原 PVC，并' : ''}已用 Retain 策略保住。`,
  wasReleased: (names) => `Kubernetes 此前已释放 ${names}，provisioner 可能已开始删除磁盘。请在存储系统中检查。`,
  pending: '尚未完成的删除',
  action: {
    cancel: '将被取消',
    cancelled: '已取消',
    missed: '【未能】取消',
    await: '继续进行；完成后找回该 PVC',
    leave: '该对象不再被使用时继续进行',
  },
  lostOwner: (owner) => `其属主 ${owner} 已不存在，取消删除还需要 --orphans`,
  cancelHint: '--cancel-deletion 可取消这些删除，但需要直接访问 etcd；--yes 不包含此项确认。',
  cancelQuestion: (names) => `可通过写入 etcd 取消 ${names} 的删除。Kubernetes 本身不提供这种操作。`,
  awaitClaims: (count) => `正在等待 Pod 停止，以便找回 ${formatCount(count)} 个 PVC；--cancel-deletion 则无需等待`,
};

export const VOLUME_TEXTS: Record<Language, typeof EN> = { en: EN, zh: ZH };
