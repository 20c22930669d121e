import type { RollbackRequestOptions } from '@etcd-ops/bus';
import type { FlagsFor, OptionsOf } from '../options/define-command.ts';
import { boolean, choice, duration, list, text } from '../options/flag.ts';
import { kubeconfigFlags } from '../options/kubeconfig-options.ts';
import { liveWriteFlags } from '../options/live-write-options.ts';
import type { ConvertedOption } from '../undelete/undelete-flags.ts';

const { time } = liveWriteFlags;

/** Request fields whose name or type differs from their flag. All other fields are copied from the flag of the same name. */
export type ConvertedRollbackOption = 'allowDelete' | 'keep' | 'withoutPin' | 'pinSeconds' | 'waitSeconds';

export const rollbackFlags = {
  plan: boolean({ aliases: ['dry-run'], en: 'show the plan, and write nothing', zh: '只显示计划，不写入' }),
  lastChange: boolean({
    lineOnly: true,
    conflicts: [
      'revision',
      'time',
      'snapshot',
      'before-delete',
      'before-delete-prefix',
      'before-delete-namespace',
      'timeline',
    ],
    en: 'undo the newest change of one key or object, ignoring updates to only its .status',
    zh: '撤销单个 key 或对象的最近一次变更；仅 status 的更新不算变更',
  }),
  release: text({
    value: 'name',
    lineOnly: true,
    en: 'roll back this Helm release in --namespace, including its release records and cluster-scoped objects',
    zh: '--namespace 中的该 Helm release，含其记录与集群级对象',
  }),
  allowDelete: list({
    value: 'kinds',
    lineOnly: true,
    en: 'confirm the deletion of `claims` (PVCs), `volumes` (PVs), `namespaces`, `definitions` (CRDs) or `encrypted` (Secrets and ConfigMaps whose finalizers cannot be read); --yes does not confirm these deletions',
    zh: '确认删除 claims（PVC）、volumes（PV）、namespaces、definitions（CRD）或 encrypted（看不到 finalizer 的加密 Secret 与 ConfigMap）；--yes 不包含此项确认',
  }),
  keep: list({
    value: 'kinds',
    lineOnly: true,
    en: 'do not delete objects of these types (same values as --allow-delete), or any object whose deletion would also remove objects of these types',
    zh: '不删除这些内容（写法同 --allow-delete），也不删除会连带删除它们的对象',
  }),
  pin: boolean({
    default: true,
    lineOnly: true,
    en: 'protect the backup of the current state from deletion before the first write; with --no-pin, the rollback cannot be undone',
    zh: '首次写入前固定当前状态的备份，使其不被删除；使用 --no-pin 时回滚无法撤销',
  }),
  pinFor: duration({
    default: '7d',
    en: 'how long the backup from before the rollback stays pinned (protected from deletion)',
    zh: '回滚前的状态保持固定的时长',
  }),
  ...kubeconfigFlags({
    en: 'read and write through the API server of this kubeconfig instead of etcd; restored objects get new uids',
    zh: '通过该 kubeconfig 的 API server 而非 etcd 读写；恢复的对象会获得新的 uid',
  }),
  generated: boolean({
    en: 'include objects that controllers create (pods, endpoint slices, jobs of cron jobs), events and leases; without this flag, they are included only if you select them with --kind or by key',
    zh: '同时回滚控制器生成的对象（Pod、EndpointSlice、CronJob 的 Job）以及事件和租约；指定 --kind 或 key 时同样如此',
  }),
  leasedKeys: choice(['renew', 'leave-out'], {
    en: 'how to treat keys with a lease: roll them back (with a new lease if the old one has expired), or leave them unchanged; by default, a key is rolled back unless it is now attached to a different lease that has not expired',
    zh: '绑定租约的 key：一并回滚（原租约已结束时绑定新租约），或保持不变；默认只保留此后被其他有效租约占用的 key',
  }),
  wait: duration({
    default: '2m',
    en: 'how long to wait for the backups to catch up with the cluster, and for finalizers',
    zh: '等待备份追上现状以及等待 finalizer 的最长时间',
  }),
  output: choice(['table', 'json'], {
    short: 'o',
    aliases: ['write-out'],
    section: 'general',
    default: 'table',
    en: 'format of the plan and the result',
    zh: '计划与结果的输出格式',
  }),
  ...liveWriteFlags,
  time: { ...time, textOption: 'timeText' },
} satisfies FlagsFor<Omit<RollbackRequestOptions, ConvertedOption | ConvertedRollbackOption>>;

export type RollbackCommandOptions = OptionsOf<typeof rollbackFlags> & { registryPrefix: string[] } & {
  timeText?: string;
};
