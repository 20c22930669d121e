import { etcdIdleWithout, idleIf, MAINTAINS_BACKUPS, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { READ_BACKUPS } from '../options/inherited-flags.ts';
import { needlessWord, valueFor } from '../options/near-misses.ts';
import { verifyFlags } from './verify-flags.ts';

export const verifyCommand = defineCommand({
  name: 'verify',
  task: 'monitor',
  summary: { en: 'check that backups are intact, and run test restores', zh: '校验备份是否完好，并进行恢复测试' },
  description: {
    en: 'Reads every byte of the backups. It verifies the checksums and the structure of full snapshots and deltas. It also checks that overlapping backups contain the same changes. --quick reads only the listing and the manifests. --prove also runs test restores: it restores each chain (a full snapshot and its deltas) into a temporary directory. It compares the HashKV of the result with the next full snapshot and with hashes recorded from the etcd members. A test restore also fails if the restored database exceeds the quota. --boot also starts a temporary etcd on the restored data and writes to it. The command needs only the store. Exit codes: 0 intact, 4 damaged, 11 verification failed, 5 some revisions cannot be restored or cannot be read here.',
    zh: '默认读取全部字节：校验和、全量备份的结构、每个增量备份，以及相互重叠的备份所含变更是否一致。--quick 只看列表和清单。--prove 还会进行恢复测试：在临时目录中恢复每条链，并将 HashKV 与下一个全量备份以及从 etcd 成员记录的哈希比较。恢复出的数据库超出配额时验证同样失败。--boot 还会在恢复结果上启动 etcd 并写入。只需要存储。每个问题一行：对象、原因、处理方法。退出码：0 完好，4 损坏，11 验证失败，5 完好但不能全部恢复（或在此处无法读取）。',
  },
  flags: verifyFlags,
  help: {
    about: {
      en: 'Reads and verifies every byte of the backups. With --prove, it also runs a test restore in a temporary directory, and compares the result with data from the cluster. It needs only the store.',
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
    {
      command: 'etcd-ops verify --prove --newest',
      en: 'test a restore of the newest state',
      zh: '对最新状态进行恢复测试',
    },
    {
      command: 'etcd-ops verify --boot --bucket /var/backups/etcd --cluster-name prod',
      en: 'also start an etcd on the result, and measure the time',
      zh: '还在恢复结果上启动 etcd 并计时',
    },
    {
      command:
        "etcd-ops verify --boot --then 'etcdctl get /config | grep -q .' --bucket /var/backups/etcd --cluster-name prod",
      en: 'measure the time until a restored cluster accepts writes, and check its content',
      zh: '测量恢复出的集群多久可以写入，并检查其内容',
    },
    {
      command: 'etcd-ops verify --prove --revision 123456 --bucket /var/backups/etcd --cluster-name prod',
      en: 'test a restore to one revision',
      zh: '对某个 revision 进行恢复测试',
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
