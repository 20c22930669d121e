import { asOfFlags } from '../options/as-of-option.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { boolean, duration, time } from '../options/flag.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { outputFlags } from '../options/general-flags.ts';
import { identityFlags } from '../options/packing-options.ts';
import { findingFlags, natsOpsFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { sshFlags } from '../options/ssh-options.ts';
import type { SavedOptions } from '../options/saved-options.ts';

export const checkFlags = {
  maxAge: duration({
    en: 'fail if the newest full snapshot is older than this',
    zh: '最新的全量备份早于该时长时失败',
  }),
  maxDeltaAge: duration({
    en: 'fail if the newest backed-up change is older than this, unless etcd has not changed since',
    zh: '备份中最新的变更早于该时长、且 etcd（若可访问）此后又有变更时失败',
  }),
  maxProofAge: duration({
    en: 'fail if no test restore has passed within this time',
    zh: '该时长内没有通过的恢复测试时失败',
  }),
  etcd: boolean({ default: true, en: 'check etcd; turn off with --no-etcd', zh: '检查 etcd；--no-etcd 则跳过' }),
  probe: boolean({
    default: true,
    en: 'write and delete a test object of 64 bytes; use --no-probe for a read-only store',
    zh: '写入一个 64 字节的对象并随即删除；存储只读时使用 --no-probe',
  }),
  fullProbe: boolean({
    en: 'test every feature of the store that backups need; writes and deletes about 1,100 small objects and one multipart upload',
    zh: '逐项尝试备份所依赖的存储行为；会写入并删除约 1,100 个小对象和一个分片上传的对象',
  }),
  versions: boolean({
    default: true,
    en: 'list all object versions in the bucket, to detect backups that someone else deleted or replaced; turn off with --no-versions',
    zh: '在 bucket 的历史版本中查找被他人删除或替换的备份（需列出全部版本）；--no-versions 则跳过',
  }),
  changesSince: time({
    en: 'do not report backups that someone else deleted or replaced before this time',
    zh: '不报告在该时间之前被他人删除或替换的备份',
  }),
  deletions: boolean({
    en: 'fail while an alarm about deleted keys is open. Only alarms with a pin count. The pin protects the backup from before the deletion, and the alarm closes when that pin is removed or expires',
    zh: '存在未关闭的删除告警时失败。只计入带固定点的告警：固定点保护删除前的备份，解除或到期后告警即关闭',
  }),
  recovery: boolean({
    lineOnly: true,
    en: 'run a recovery drill: log in to the hosts and plan `recover cluster`, without changing anything',
    zh: '进行恢复演练：登录各主机并生成 `recover cluster` 的计划，不做任何改动',
  }),
  ...sshFlags,
  ssh: {
    ...sshFlags.ssh,
    en: 'with --recovery: the SSH logins of the etcd hosts; not needed if `init` has saved them',
    zh: '配合 --recovery：各主机；init 已保存时无需给出',
  },
  strict: boolean({ en: 'treat warnings as failures', zh: '警告也视为失败' }),
  failOnCritical: boolean({
    en: 'has no effect, because a critical verdict always fails',
    zh: '不起作用，因为结论为严重时总会失败',
  }),
  ...identityFlags,
  ...repositoryFlags,
  ...asOfFlags,
  ...findingFlags,
  ...natsOpsFlags,
  ...etcdFlags,
  ...outputFlags,
};

export type CheckOptions = OptionsOf<typeof checkFlags> &
  Pick<SavedOptions, 'offsite' | 'isOfWorkstation' | 'areEndpointsBorrowed' | 'daemonStateDir'>;
