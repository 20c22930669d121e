import { textsHook } from '../base/preferences.ts';

const keys = (value: number): string => `${value.toLocaleString('en')} ${value === 1 ? 'key' : 'keys'}`;

const EN = {
  withCluster: (then: string, kubeTarget?: string) =>
    `As it was at ${then}, compared with ${kubeTarget === undefined ? 'the running cluster' : `the API server ${kubeTarget}`}.`,
  emptyClaims: (names: readonly string[]) => `These claims do not get their data back: ${names.join(', ')}.`,
  refused: (value: number) =>
    `The API server refused ${value === 1 ? '1 object' : `${value.toLocaleString('en')} objects`}:`,
  title: 'Undelete',
  button: (value: number) => `Undelete ${keys(value)}`,
  typeName: (cluster: string, overwritten: number) => `Type ${cluster} to overwrite ${keys(overwritten)}`,
  how: 'Each key is written only if it is still as in this plan.',
  undo: 'The backups keep what is there now, so it can be restored in the same way.',
  writing: (written: number, all: number) => `${written.toLocaleString('en')} of ${keys(all)} written`,
  goesOn: 'It continues if you close this page.',
  done: (value: number) => (value === 1 ? '1 key is back' : `${keys(value)} are back`),
  meanwhile: (value: number) =>
    `Another writer changed ${keys(value)} meanwhile. ${value === 1 ? 'It was left as it is' : 'They were left as they are'}:`,
  guessedTtl: (value: number, seconds: number) =>
    `No backup has the TTL of the lease of ${keys(value)}. ${seconds} s is a guess; etcd-ops undelete --lease-unknown-ttl names the right one.`,
  otherCluster: (backups: string, live: string) =>
    `These backups are of another cluster (${backups}) than the live one (${live}). Write them into it all the same.`,
  vanished: (value: number) =>
    `${keys(value)} ${value === 1 ? 'was' : 'were'} written, and ${value === 1 ? 'is' : 'are'} gone again:`,
  vanishedWith: {
    container: 'with its namespace or definition',
    owner: 'probably for its owner',
    lease: 'its lease has ended',
    deleted: 'deleted by another client',
  } as Record<string, string>,
  missing: (value: number) => `${keys(value)} ${value === 1 ? 'is' : 'are'} not as before. Compare again to see why.`,
  see: 'See them now',
  compareAgain: 'Compare again',
  terminating: (names: readonly string[]) =>
    names.length === 1
      ? `The namespace ${names[0]} is still being deleted. Wait until it is gone: it would delete these keys.`
      : `The namespaces ${names.join(', ')} are still being deleted. Wait until they are gone: they would delete these keys.`,
  skipped: (names: readonly string[]) =>
    `Still being deleted, and therefore left out: the namespace ${names.join(', ')}. Compare again when it is gone.`,
  holder: (name: string, finalizers: string) => `${name} holds it with the finalizer ${finalizers}.`,
  missingReferences: (names: readonly string[]) =>
    `What needs these objects will not work until they are undeleted or created: ${names.join(', ')}.`,
  changedSince: 'What changed since, and stays',
  lostByOverwriting: 'What is overwritten',
  andMore: (value: number) => `And ${keys(value)} more. The page of keys shows all differences.`,
  fewerKinds: 'Choose fewer kinds',
  sameCommand: 'The same as a command',
  commandOverNats:
    'Run it as the NATS user operator-ops: the restorers write. It compares again with the running cluster, shows its plan, and asks for confirmation.',
  lost: 'The connection was lost. Compare again to see what was written.',
};
export type UndeleteTexts = typeof EN;

const number = (value: number): string => value.toLocaleString('zh-CN');

const ZH: UndeleteTexts = {
  withCluster: (then, kubeTarget) =>
    `恢复为 ${then} 的状态，与${kubeTarget === undefined ? '运行中的集群' : ` API server ${kubeTarget} `}比较。`,
  emptyClaims: (names) => `这些 PVC 的数据不会恢复：${names.join('、')}。`,
  refused: (value) => `API server 拒绝了 ${number(value)} 个对象：`,
  title: '找回',
  button: (value) => `找回 ${number(value)} 个 key`,
  typeName: (cluster, overwritten) => `输入 ${cluster} 以覆盖 ${number(overwritten)} 个 key`,
  how: '仅当 key 仍与此计划一致时才会写入。',
  undo: '备份保留着现有内容，可用同样方式找回。',
  writing: (written, all) => `已写入 ${number(written)} / ${number(all)} 个 key`,
  goesOn: '关闭本页后仍会继续。',
  done: (value) => `已找回 ${number(value)} 个 key`,
  meanwhile: (value) => `期间有 ${number(value)} 个 key 被其他客户端修改，已保持原样：`,
  guessedTtl: (value, seconds) =>
    `备份中没有 ${number(value)} 个 key 的租约 TTL。${seconds} 秒只是猜测；可用 etcd-ops undelete --lease-unknown-ttl 指定正确的值。`,
  otherCluster: (backups, live) => `这些备份属于另一个集群（${backups}），而不是当前集群（${live}）。仍然写入。`,
  vanished: (value) => `${number(value)} 个 key 写入后再次消失：`,
  vanishedWith: {
    container: '随其命名空间或定义',
    owner: '很可能因其属主',
    lease: '租约已结束',
    deleted: '被其他客户端删除',
  },
  missing: (value) => `${number(value)} 个 key 未能恢复原状。请重新比较以查看原因。`,
  see: '立即查看',
  compareAgain: '重新比较',
  terminating: (names) => `命名空间 ${names.join('、')} 仍在删除中。请等待删除完成，否则这些 key 会被一并删除。`,
  changedSince: '此后已变更且保持不变的内容',
  skipped: (names) => `命名空间 ${names.join('、')} 仍在删除中，因此不在本计划内。请在删除完成后重新比较。`,
  holder: (name, finalizers) => `${name} 的 finalizer ${finalizers} 阻止了删除。`,
  missingReferences: (names) => `在找回或创建以下对象之前，依赖它们的对象无法工作：${names.join('、')}。`,
  lostByOverwriting: '将被覆盖的内容',
  andMore: (value) => `另有 ${number(value)} 个 key。全部差异见 Key 页面。`,
  fewerKinds: '只选部分类型',
  sameCommand: '等效命令',
  commandOverNats:
    '请以 NATS 用户 operator-ops 运行，由 restorer 写入。它会重新与运行中的集群比较，显示计划并请求确认。',
  lost: '连接已断开。请重新比较，以查看已写入的内容。',
};

export const useUndeleteTexts = textsHook({ en: EN, zh: ZH });
