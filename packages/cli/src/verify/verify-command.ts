import { etcdIdleWithout, idleIf, MAINTAINS_BACKUPS, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { READ_BACKUPS } from '../options/inherited-flags.ts';
import { needlessWord, valueFor } from '../options/near-misses.ts';
import { verifyFlags } from './verify-flags.ts';

/** `etcd-ops verify`: checks that the stored backups are intact, complete, and equal to what the cluster held. */
export const verifyCommand = defineCommand({
  name: 'verify',
  task: 'monitor',
  summary: { en: 'check that backups are sound, and prove what they restore', zh: '校验备份是否完好，并验证其可恢复' },
  description: {
    en: 'Reads every byte: checksums, the structure of fulls and deltas, and that neighbours hold the same rows. --quick reads only the listing and manifests. --prove also restores chains in scratch space and compares their HashKV with the next full and with witnesses: hashes that members of the cluster reported. It fails, too, if the restored database would not fit the quota. --boot also starts an etcd on the result and writes to it. Needs only the store. Exit codes: 0 sound, 4 damaged, 11 a proof failed, 5 not everything can be restored, or read here.',
    zh: '默认读取全部字节：校验和、全量备份的结构、每个增量备份，以及相邻备份的行是否一致。--quick 只看列表和清单。--prove 像恢复一样在临时目录重建，并将 HashKV 与下一个全量备份以及集群给出的成员哈希（witness）比较。恢复出的数据库超出配额时验证同样失败。--boot 还会在恢复结果上启动 etcd 并写入。只需要存储。每个问题一行：对象、原因、处理方法。退出码：0 完好，4 损坏，11 验证失败，5 完好但不能全部恢复（或在此处无法读取）。',
  },
  flags: verifyFlags,
  help: {
    about: {
      en: 'Reads every byte of the backups and checks it. With --prove it also restores them in scratch space, and compares the result with what the cluster held. Needs only the store.',
      zh: '读取并校验备份的每个字节。使用 --prove 时还会在临时目录中恢复，并与集群当时的内容比较。只需要存储。',
    },
    flags: ['quick', 'prove', 'boot', 'newest', 'record'],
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
  uses: ({ options }) => ({
    ...MAINTAINS_BACKUPS,
    etcd: when(options.againstCluster, 'of-backups'),
    writes: when(options.record, 'repository'),
    idle: idleIf(!options.againstCluster, etcdIdleWithout('--against-cluster')),
  }),
  inherits: () => READ_BACKUPS,
  strayWords: [
    needlessWord,
    valueFor('snapshotFile', 'inspect'),
    valueFor('path', '--bucket'),
    valueFor('name', '--cluster-name'),
  ],
  exitCodes: [4, 5, 6, 8, 9, 11, 12, 13],
  run: async (options) => {
    const { runVerify } = await import('./run-verify.ts');
    await runVerify(options);
  },
});
