import { asOfFlags } from '../options/as-of-option.ts';
import { defineCommand } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { boolean, bytes, count, directory, text, revision } from '../options/flag.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { identityFlags } from '../options/packing-options.ts';
import { layoutFlags } from '../options/layout-options.ts';
import { findingFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

/** `etcd-ops verify`: checks that the stored backups are intact, complete, and equal to what the cluster held. */
export const verifyCommand = defineCommand({
  name: 'verify',
  task: 'monitor',
  summary: { en: 'check that backups are sound, and prove what they restore', zh: '校验备份是否完好，并验证其可恢复' },
  description: {
    en: 'Reads every byte: checksums, the structure of fulls and deltas, and that neighbours hold the same rows. --quick reads only the listing and manifests. --prove also restores chains in scratch space and compares their HashKV with the next full and with witnesses: hashes that members of the cluster reported. It fails, too, if the restored database would not fit the quota. --boot also starts an etcd on the result and writes to it. Needs only the store. Exit codes: 0 sound, 4 damaged, 11 a proof failed, 5 not everything can be restored, or read here.',
    zh: '默认读取全部字节：校验和、全量备份的结构、每个增量备份，以及相邻备份的行是否一致。--quick 只看列表和清单。--prove 像恢复一样在临时目录重建，并将 HashKV 与下一个全量备份以及集群给出的成员哈希（witness）比较。恢复出的数据库超出配额时验证同样失败。--boot 还会在恢复结果上启动 etcd 并写入。只需要存储。每个问题一行：对象、原因、处理方法。退出码：0 完好，4 损坏，11 验证失败，5 完好但不能全部恢复（或在此处无法读取）。',
  },
  flags: {
    quick: boolean({
      conflicts: ['prove'],
      en: 'check only names, sizes and chains, from the listing and manifests',
      zh: '只检查列表与清单：名称、大小、链是否完整',
    }),
    prove: boolean({
      conflicts: ['quick'],
      en: 'also rebuild every chain and compare it with what the cluster held; needs space for the largest database',
      zh: '同时重建每条链并与集群当时的内容比较；需要容纳最大数据库的空间',
    }),
    boot: boolean({
      conflicts: ['quick'],
      en: "also restore the last state, start an etcd on it with the cluster's quota, read, write, and report the time until that write; without --prove, proves only the newest chains",
      zh: '同时恢复最后的状态，以集群的配额在其上启动 etcd，读取并写入，报告到该次写入为止的耗时；不带 --prove 时只验证最新的链',
    }),
    // oxlint-disable-next-line unicorn/no-thenable -- the name of the flag; its value is no function
    then: text({
      value: 'command',
      conflicts: ['quick'],
      en: 'as --boot, and run this shell command while that etcd runs; ETCDCTL_ENDPOINTS and related variables lead to it, and an exit code other than 0 fails the proof',
      zh: '同 --boot，并在该 etcd 运行期间执行此 shell 命令；ETCDCTL_ENDPOINTS 等环境变量指向它，退出码非 0 则验证失败',
    }),
    etcdBinary: text({
      value: 'program',
      defaultText: {
        en: 'the installed one nearest to the version of the backup',
        zh: '已安装且与备份版本最接近的 etcd',
      },
      en: 'the etcd that --boot starts',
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
      en: 'only this full, or that of this pin, and the deltas after it',
      zh: '只校验该全量备份（或该固定点的全量备份）及其后的增量备份',
    }),
    revision: revision({
      section: 'point',
      behindAt: 'timeline',
      conflicts: ['snapshot', 'newest'],
      en: 'only objects needed for this revision',
      zh: '只校验恢复该 revision 所需的内容',
    }),
    newest: boolean({
      section: 'point',
      conflicts: ['snapshot', 'revision'],
      en: 'only the newest chain and the one before it',
      zh: '只校验恢复最新状态所需的内容及其前一条链',
    }),
    timeline: count({ section: 'point', value: 'number', en: 'only this timeline', zh: '只校验该时间线' }),
    againstCluster: boolean({
      en: 'with --prove: also compare with HashKV of the running cluster; the member stops serving while it computes it',
      zh: '与 --prove 一起使用：同时向运行中的集群请求备份末端的 HashKV；计算期间该成员不提供服务',
    }),
    record: boolean({
      en: 'with --prove: save the proofs in the repository, like scheduled ones',
      zh: '与 --prove 一起使用：像定时任务一样把验证结果写入仓库',
    }),
    witnesses: count({
      value: 'count',
      default: 3,
      en: 'stored witnesses to compare each chain with, newest first',
      zh: '每条链与多少个已保存的成员哈希比较（从最新的开始）',
    }),
    tempDir: directory({
      defaultText: { en: "the system's", zh: '系统临时目录' },
      en: 'where to rebuild chains and decompress fulls; emptied afterwards',
      zh: '重建链、解压备份的目录；用后清空',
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
  },
  help: {
    about: {
      en: 'Reads every byte of the backups and checks it. With --prove it also restores them in scratch space, and compares the result with what the cluster held. Needs only the store.',
      zh: '读取并校验备份的每个字节。使用 --prove 时还会在临时目录中恢复，并与集群当时的内容比较。只需要存储。',
    },
    flags: ['quick', 'prove', 'boot', 'newest'],
    instead: [
      { command: 'check', en: 'for a quick check that monitoring can repeat', zh: '需要可供监控反复执行的快速检查' },
      { command: 'inspect', en: 'for one file or data directory', zh: '只检查单个文件或数据目录' },
    ],
  },
  examples: [
    { command: 'etcd-ops verify --quick', en: 'check for missing objects', zh: '检查是否缺少内容' },
    { command: 'etcd-ops verify --prove --newest', en: 'test a restore of the newest state', zh: '试做最新状态的恢复' },
    {
      command: 'etcd-ops verify --boot --bucket /var/backups/etcd --cluster-name prod',
      en: 'also start an etcd on the result, and measure the time',
      zh: '还在恢复结果上启动 etcd 并计时',
    },
    {
      command:
        "etcd-ops verify --boot --then 'etcdctl get /config | grep -q .' --bucket /var/backups/etcd --cluster-name prod",
      en: 'measure the time until a restored cluster takes writes, and check its content',
      zh: '测量恢复出的集群多久可以写入，并检查其内容',
    },
    {
      command: 'etcd-ops verify --prove --revision 123456 --bucket /var/backups/etcd --cluster-name prod',
      en: 'test a restore to one revision',
      zh: '恢复到某个 revision 之前',
    },
  ],
  exitCodes: [4, 5, 6, 8, 9, 11, 12, 13],
  run: async (options) => {
    const { runVerify } = await import('../verify/run-verify.ts');
    await runVerify(options);
  },
});
