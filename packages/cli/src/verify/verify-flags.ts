import { asOfFlags } from '../options/as-of-option.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { boolean, bytes, count, directory, text, revision } from '../options/flag.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { identityFlags } from '../options/packing-options.ts';
import { layoutFlags } from '../options/layout-options.ts';
import { findingFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

export const verifyFlags = {
  quick: boolean({
    conflicts: ['prove'],
    en: 'check only the listing and manifests: names, sizes and missing revisions',
    zh: '只检查列表与清单：名称、大小、链是否完整',
  }),
  prove: boolean({
    conflicts: ['quick'],
    en: 'also run a test restore of every chain, and compare it with data from the cluster; needs disk space for the largest database',
    zh: '同时对每条链进行恢复测试，并与集群当时的内容比较；需要容纳最大数据库的空间',
  }),
  boot: boolean({
    conflicts: ['quick'],
    en: "also start a temporary etcd on the last restored state, with the cluster's quota, and report the time until its first write; without --prove, only the newest chains are tested",
    zh: '同时恢复最后的状态，以集群的配额在其上启动 etcd，读取并写入，报告到该次写入为止的耗时；不带 --prove 时只验证最新的链',
  }),
  // oxlint-disable-next-line unicorn/no-thenable -- the name of the flag; its value is no function
  then: text({
    value: 'command',
    conflicts: ['quick'],
    en: 'like --boot, and also run this shell command against the temporary etcd (ETCDCTL_ENDPOINTS and related environment variables are set); the test fails unless it exits with code 0',
    zh: '同 --boot，并在该 etcd 运行期间执行此 shell 命令；ETCDCTL_ENDPOINTS 等环境变量指向它，退出码非 0 则验证失败',
  }),
  etcdBinary: text({
    value: 'program',
    defaultText: {
      en: 'the installed etcd that is closest to the version of the backup, or else the etcd that runs on this host',
      zh: '已安装且与备份版本最接近的 etcd，否则为本机正在运行的 etcd',
    },
    en: 'the etcd binary that --boot starts',
    zh: '--boot 启动的 etcd 程序',
  }),
  quotaBackendBytes: bytes({
    value: 'size',
    defaultText: { en: "the cluster's", zh: '集群的配额' },
    en: 'with --prove or --boot: the quota that the restored database must fit',
    zh: '与 --prove 或 --boot 一起使用：恢复出的数据库不得超过的配额',
  }),
  snapshot: text({
    section: 'point',
    value: 'key',
    conflicts: ['revision', 'newest'],
    en: 'only this full snapshot and the deltas after it; the name of a pin (a point in time that is protected from deletion) selects the full snapshot that the pin needs',
    zh: '只校验该全量备份（或该固定点的全量备份）及其后的增量备份',
  }),
  revision: revision({
    section: 'point',
    behindAt: 'timeline',
    conflicts: ['snapshot', 'newest'],
    en: 'only the backups needed to restore this revision',
    zh: '只校验恢复该 revision 所需的内容',
  }),
  newest: boolean({
    section: 'point',
    conflicts: ['snapshot', 'revision'],
    en: 'only the two newest full snapshots and their deltas',
    zh: '只校验恢复最新状态所需的内容及其前一条链',
  }),
  timeline: count({ section: 'point', value: 'number', en: 'only this timeline', zh: '只校验该时间线' }),
  againstCluster: boolean({
    en: 'with --prove: also compare with the HashKV of the running cluster; one member stops serving requests while it computes the hash',
    zh: '与 --prove 一起使用：同时向运行中的集群请求备份末端的 HashKV；计算期间该成员不提供服务',
  }),
  record: boolean({
    en: 'with --prove or --boot: save the result for `list` and `status`',
    zh: '配合 --prove 或 --boot：保存结果，供 list 和 status 显示',
  }),
  witnesses: count({
    value: 'count',
    default: 3,
    en: 'how many of the hashes recorded from etcd to check in each test restore; the newest hashes are used',
    zh: '每条链与多少个已保存的成员哈希比较（从最新的开始）',
  }),
  tempDir: directory({
    defaultText: { en: "the system's", zh: '系统临时目录' },
    en: 'temporary directory for test restores and decompressed snapshots; emptied afterwards',
    zh: '用于恢复测试和解压备份的临时目录；用后清空',
  }),
  ...identityFlags,
  ...repositoryFlags,
  ...asOfFlags,
  ...findingFlags,
  ...destinationFlags,
  ...layoutFlags,
  ...etcdFlags,
  ...outputFlags,
  ...progressFlags,
};

export type VerifyOptions = OptionsOf<typeof verifyFlags>;
