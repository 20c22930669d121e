import { textsHook } from '../base/preferences.ts';

const keyCount = (count: number): string => `${count.toLocaleString('en')} ${count === 1 ? 'key' : 'keys'}`;

const EN = {
  withCluster: (then: string, kubeTarget?: string) =>
    `The state at ${then}, compared with ${kubeTarget === undefined ? 'the running cluster' : `the API server ${kubeTarget}`}.`,
  emptyClaims: (names: readonly string[]) =>
    `The data of these PersistentVolumeClaims will not be restored: ${names.join(', ')}.`,
  refused: (count: number) =>
    `The API server refused ${count === 1 ? '1 object' : `${count.toLocaleString('en')} objects`}:`,
  title: 'Undelete',
  button: (count: number) => `Undelete ${keyCount(count)}`,
  typeName: (cluster: string, overwritten: number) => `Type ${cluster} to overwrite ${keyCount(overwritten)}`,
  how: 'A key is written only if it has not changed since this preview was made.',
  undo: 'The current values stay in the backups, so you can bring them back later on this page.',
  writing: (written: number, all: number) => `${written.toLocaleString('en')} of ${keyCount(all)} written`,
  goesOn: 'Writing continues if you close this page.',
  done: (count: number) => (count === 1 ? '1 key is back' : `${keyCount(count)} are back`),
  meanwhile: (count: number) =>
    `Another client changed ${keyCount(count)} in the meantime. ${count === 1 ? 'It was' : 'They were'} skipped:`,
  guessedTtl: (count: number, seconds: number) =>
    `The backups do not have the lease TTL of ${keyCount(count)}, so ${seconds} s is assumed. To set the correct TTL, run etcd-ops undelete with --lease-unknown-ttl.`,
  otherCluster: (backups: string, live: string) =>
    `These backups belong to cluster ${backups}, but the running cluster is ${live}. Write the keys anyway.`,
  vanished: (count: number) => `${keyCount(count)} ${count === 1 ? 'was' : 'were'} written, but then deleted again:`,
  vanishedWith: {
    container: 'together with its namespace or CRD',
    owner: 'probably because its owner is gone',
    lease: 'its lease expired or was revoked',
    deleted: 'deleted by another client',
  } as Record<string, string>,
  missing: (count: number) =>
    `${keyCount(count)} ${count === 1 ? 'was' : 'were'} not restored. Click “Compare again” to see why.`,
  see: 'See them now',
  compareAgain: 'Compare again',
  terminating: (names: readonly string[]) =>
    names.length === 1
      ? `The namespace ${names[0]} is still being deleted. Wait until it is gone, or Kubernetes will delete these keys again.`
      : `The namespaces ${names.join(', ')} are still being deleted. Wait until they are gone, or Kubernetes will delete these keys again.`,
  skipped: (names: readonly string[]) =>
    `These namespaces are skipped because they are still being deleted: ${names.join(', ')}. Try again after they have been deleted.`,
  blocker: (name: string, finalizers: string) => `${name}, with the finalizer ${finalizers}`,
  missingReferences:
    'The restored objects refer to other objects that are missing. The restored objects will not work until you undelete or create the following:',
  blockers: 'These objects block the deletion of their namespace:',
  changedSince: 'Changed since, and not overwritten',
  lostByOverwriting: 'What will be overwritten',
  fewerKinds: 'Choose fewer kinds',
  sameCommand: 'Equivalent command',
  commandOverNats:
    'Run the command as the NATS user operator-ops. It compares the backup with the running cluster again, shows its plan, and asks for confirmation. The restorer services then write the keys.',
  lost: 'The connection was lost. Click “Compare again” to see which keys were written.',
};
export type UndeleteTexts = typeof EN;

const zhNumber = (count: number): string => count.toLocaleString('zh-CN');

const ZH: UndeleteTexts = {
  withCluster: (then, kubeTarget) =>
    `恢复为 ${then} 的状态，与${kubeTarget === undefined ? '运行中的集群' : ` API server ${kubeTarget} `}比较。`,
  emptyClaims: (names) => `这些 PVC 的数据不会恢复：${names.join('、')}。`,
  refused: (count) => `API server 拒绝了 ${zhNumber(count)} 个对象：`,
  title: '找回',
  button: (count) => `找回 ${zhNumber(count)} 个 key`,
  typeName: (cluster, overwritten) => `输入 ${cluster} 以覆盖 ${zhNumber(overwritten)} 个 key`,
  how: '仅当 key 仍与此计划一致时才会写入。',
  undo: '备份保留着现有内容，可用同样方式找回。',
  writing: (written, all) => `已写入 ${zhNumber(written)} / ${zhNumber(all)} 个 key`,
  goesOn: '关闭本页后仍会继续。',
  done: (count) => `已找回 ${zhNumber(count)} 个 key`,
  meanwhile: (count) => `期间有 ${zhNumber(count)} 个 key 被其他客户端修改，已保持原样：`,
  guessedTtl: (count, seconds) =>
    `备份中没有 ${zhNumber(count)} 个 key 的租约 TTL。${seconds} 秒只是猜测；可用 etcd-ops undelete --lease-unknown-ttl 指定正确的值。`,
  otherCluster: (backups, live) => `这些备份属于另一个集群（${backups}），而不是当前集群（${live}）。仍然写入。`,
  vanished: (count) => `${zhNumber(count)} 个 key 写入后又被删除：`,
  vanishedWith: {
    container: '随其命名空间或定义',
    owner: '很可能因其属主已不存在',
    lease: '租约已结束',
    deleted: '被其他客户端删除',
  },
  missing: (count) => `${zhNumber(count)} 个 key 未能恢复原状。请重新比较以查看原因。`,
  see: '立即查看',
  compareAgain: '重新比较',
  terminating: (names) => `命名空间 ${names.join('、')} 仍在删除中。请等待删除完成，否则这些 key 会被一并删除。`,
  changedSince: '此后已变更且保持不变的内容',
  skipped: (names) => `命名空间 ${names.join('、')} 仍在删除中，因此不在本计划内。请在删除完成后重新比较。`,
  blocker: (name, finalizers) => `${name}，finalizer 为 ${finalizers}`,
  missingReferences: '在找回或创建以下对象之前，依赖它们的对象无法工作：',
  blockers: '以下对象阻止了其命名空间的删除：',
  lostByOverwriting: '将被覆盖的内容',
  fewerKinds: '只选部分类型',
  sameCommand: '等效命令',
  commandOverNats:
    '请以 NATS 用户 operator-ops 运行，由 restorer 写入。它会重新与运行中的集群比较，显示计划并请求确认。',
  lost: '连接已断开。请重新比较，以查看已写入的内容。',
};

export const useUndeleteTexts = textsHook({ en: EN, zh: ZH });
