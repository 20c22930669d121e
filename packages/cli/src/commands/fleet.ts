import { asOfFlags } from '../options/as-of-option.ts';
import { defineCommand } from '../options/define-command.ts';
import { boolean, count, directory } from '../options/flag.ts';
import { outputFlags, yesFlags } from '../options/general-flags.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { packingFlags } from '../options/packing-options.ts';

const { clusterName: _, ...storeFlags } = repositoryFlags;

/** `etcd-ops fleet rebuild`: restores the list of backed-up clusters from the store. */
export const fleetCommand = defineCommand({
  name: 'fleet',
  task: 'fleet',
  summary: { en: 'rebuild the configuration of a fleet from its store', zh: '从存储重建整个集群配置' },
  description: {
    en: 'Registers clusters that NATS does not know from the cluster.json beside their backups, after confirmation. The first full, delta or garbage collection after a change of configuration updates that file. Passwords and keys are never in the store, so the files that a configuration names must be on the hosts. Check the endpoints, recipients and files before you confirm: anyone who can write to the store can change them.',
    zh: '集群配置保存在备份旁的 cluster.json 中，变更后由第一个全量、增量备份或清理任务更新。rebuild 读取这些记录，显示将要登记的内容并询问，然后登记 NATS 中没有的集群；已有的保持不变。密码与密钥从不写入存储：配置所指的文件须已在各主机上。能写入存储的人也能修改这些记录：确认前请核对 endpoints、接收者与文件。',
  },
  argument: {
    name: 'action',
    required: true,
    choices: ['rebuild'],
    en: 'what is done: rebuild',
    zh: '操作：rebuild',
  },
  flags: {
    fromStore: boolean({
      default: true,
      en: 'read the records in the given store, the only source there is',
      zh: '读取参数所指存储中的记录；这是唯一的来源',
      notInFile: true,
    }),
    thisStore: boolean({
      en: 'store backups where the records were found, not where they say',
      zh: '集群此后备份到找到记录的存储，而不是记录中所写的存储',
      notInFile: true,
    }),
    dryRun: boolean({ en: 'show what would be registered', zh: '只显示将要登记的内容', notInFile: true }),
    encryptionRecipients: {
      ...packingFlags.encryptionRecipients,
      lineOnly: true,
      en: 'your public keys: each cluster is encrypted to those that its record names, or else to all',
      zh: '你的公钥：每个集群加密给其记录中列出的那些；若均未列出，则加密给全部',
    },
    ...storeFlags,
    ...asOfFlags,
    replicas: count({
      defaultText: { en: 'as the fleet has; 1 in a new one', zh: '保持现有数量；新建时为 1' },
      en: 'copies of each new stream: 3 with three NATS nodes',
      zh: '新建流的副本数：三节点 NATS 用 3',
    }),
    stateDir: directory({
      section: 'daemon',
      en: 'state directory of the daemon',
      zh: '守护进程的状态目录',
      defaultText: { en: '<bucket>/.etcd-ops/up', zh: '<bucket>/.etcd-ops/up' },
    }),
    ...natsFlags,
    nats: {
      ...natsFlags.nats,
      defaultText: { en: 'the private server of --state-dir', zh: '--state-dir 的内置 NATS' },
    },
    ...natsOpsFlags,
    ...yesFlags,
    ...outputFlags,
  },
  help: {
    about: {
      en: 'Registers the clusters again after NATS was lost, from the records beside their backups. Check the endpoints before you confirm: anyone who can write to the store can change them.',
      zh: 'NATS 丢失后，根据备份旁的记录重新登记各集群。确认前请核对 endpoints：能写入存储的人也能修改这些记录。',
    },
    flags: ['bucket', 'nats', 'thisStore', 'dryRun'],
    instead: [{ command: 'apply', en: 'when you still have the file of clusters', zh: '集群配置文件仍在时' }],
  },
  examples: [
    {
      command: 'etcd-ops fleet rebuild --bucket /var/backups/etcd --nats nats://nats:4222 --dry-run',
      en: 'show the clusters that would be registered',
      zh: '查看将登记哪些集群',
    },
    {
      command: 'etcd-ops fleet rebuild --bucket /var/backups/etcd --nats nats://nats:4222',
      en: 'register them',
      zh: '登记这些集群',
    },
    {
      command: 'etcd-ops fleet rebuild --bucket s3://off-site --nats nats://nats:4222 --this-store',
      en: 'from a copy, which then takes the new backups',
      zh: '从副本重建，此后备份到该副本',
    },
  ],
  exitCodes: [6, 9, 10],
  run: async (options) => {
    const { runRebuild } = await import('../fleet/run-rebuild.ts');
    await runRebuild(options);
  },
});
