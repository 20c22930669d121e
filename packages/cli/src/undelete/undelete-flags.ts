import type { UndeleteRequestOptions } from '@etcd-ops/bus';
import type { FlagsFor, OptionsOf } from '../options/define-command.ts';
import { boolean, choice, duration, list, text, time } from '../options/flag.ts';
import { kubeconfigFlags } from '../options/kubeconfig-options.ts';
import { liveWriteFlags } from '../options/live-write-options.ts';

/** The request fields whose values are converted from their flags. Every other field is copied from the flag of the same name. */
export type ConvertedOption = 'accept' | 'leaseUnknownTtlSeconds';

export const undeleteFlags = {
  deletion: list({
    value: 'id',
    en: 'undo the deletion or group of deletions with this ID, from `etcd-ops deleted` or an alarm; can be repeated; select keys to undo only a part',
    zh: '撤销这一次或这一组删除，ID 来自 `etcd-ops deleted` 或告警；可重复指定多个；可再指定 key 或对象以缩小范围',
  }),
  since: time({
    lineOnly: true,
    conflicts: ['deletion'],
    en: 'undo all deletions since this time, such as 10m, except routine ones like expired leases',
    zh: '撤销该时间（如 10m）之后的所有删除，例行删除除外',
  }),
  plan: boolean({
    aliases: ['dry-run'],
    en: 'show the plan, and write nothing',
    zh: '只显示将恢复的内容，不写入',
  }),
  overwrite: boolean({
    en: 'also revert keys whose values have changed',
    zh: '同时恢复此后被修改过的 key 的原值',
  }),
  toPrefix: text({
    value: 'prefix',
    form: 'verbatim',
    lineOnly: true,
    conflicts: ['to-namespace', 'kubeconfig', 'kube-target'],
    en: 'restore the keys under this new prefix. It replaces the prefix given with --prefix; without --prefix, it is prepended to each key',
    zh: '恢复到原位置之外：用它替换 --prefix，或加在每个 key 之前',
  }),
  toNamespace: text({
    value: 'name',
    lineOnly: true,
    en: 'restore the objects into this namespace as new objects; the original namespace is not changed',
    zh: '把对象作为新对象恢复到该命名空间；原对象保持不变',
  }),
  ...kubeconfigFlags({
    conflicts: ['kube-target'],
    en: 'restore through the API server of this kubeconfig instead of etcd, also into another cluster; objects get new uids',
    zh: '通过该 kubeconfig 的 API server 而非 etcd 恢复，也可恢复到另一个集群；对象会获得新的 uid',
  }),
  kubeTarget: text({
    value: 'name',
    lineOnly: true,
    en: 'with --nats, replaces --kubeconfig: the restorer service uses the file <name>.kubeconfig on its own host',
    zh: '作用同 --kubeconfig，用于 --nats：restorer 使用它们自己的文件 <name>.kubeconfig',
  }),
  generated: boolean({
    en: 'include objects that controllers recreate (pods, endpoint slices, jobs of cron jobs), events and leases; without this flag, they are included only if you select them with --kind or by key',
    zh: '同时恢复控制器会重新生成的对象（Pod、EndpointSlice、CronJob 的 Job）以及事件和租约；指定 --kind 或 key 时同样如此',
  }),
  leasedKeys: choice(['renew', 'leave-out'], {
    default: 'renew',
    en: 'how to treat keys that had a lease: attach them to a new lease with the same TTL, or leave them out',
    zh: '原先绑定租约的 key：按原 TTL 绑定新租约，或不恢复',
  }),
  wait: duration({
    default: '5m',
    en: 'how long to wait for a namespace that is still being deleted',
    zh: '等待仍在删除中的命名空间的最长时间',
  }),
  output: choice(['table', 'json', 'yaml'], {
    short: 'o',
    aliases: ['write-out'],
    section: 'general',
    default: 'table',
    en: 'format of the plan; yaml prints manifests for `kubectl apply` or Git and changes nothing',
    zh: '计划的输出格式；yaml 输出可供 `kubectl apply` 或 Git 仓库使用的清单，不做任何写入',
  }),
  ...liveWriteFlags,
} satisfies FlagsFor<Omit<UndeleteRequestOptions, ConvertedOption>>;

export type UndeleteCommandOptions = OptionsOf<typeof undeleteFlags> & { registryPrefix: string[] };
