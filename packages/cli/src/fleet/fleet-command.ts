import { when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { fleetFlags } from './fleet-flags.ts';

const { clusterName: _, ...storeFlags } = repositoryFlags;

/** `etcd-ops fleet rebuild`: restores the list of backed-up clusters from the store. */
export const fleetCommand = defineCommand({
  name: 'fleet',
  task: 'fleet',
  summary: { en: 'rebuild the configuration of a fleet from its store', zh: '从存储重建多集群部署的配置' },
  description: {
    en: "Registers clusters that are missing in NATS, using the file cluster.json that is stored with each cluster's backups. It asks for confirmation first. After a configuration change, that file is updated by the next full snapshot, delta or garbage collection. Passwords and keys are never saved in the store, so any password files and key files must already exist on the hosts. Check the endpoints, encryption recipients and file paths before you confirm, because anyone who can write to the store can change these settings.",
    zh: '集群配置保存在备份旁的 cluster.json 中，变更后由第一个全量、增量备份或垃圾回收更新。rebuild 读取这些记录，显示将要登记的内容并询问，然后登记 NATS 中没有的集群；已有的保持不变。密码与密钥从不写入存储：配置所指的文件须已在各主机上。能写入存储的人也能修改这些记录：确认前请核对 endpoints、接收者与文件。',
  },
  argument: {
    name: 'action',
    required: true,
    choices: ['rebuild'],
    en: 'the action: rebuild',
    zh: '操作：rebuild',
  },
  flags: fleetFlags,
  help: {
    about: {
      en: 'Registers the clusters again after NATS has lost its data, using the configuration that is stored with their backups. Check the endpoints before you confirm: anyone who can write to the store can change them.',
      zh: 'NATS 丢失后，根据备份旁的记录重新登记各集群。确认前请核对 endpoints：能写入存储的人也能修改这些记录。',
    },
    flags: ['bucket', 'nats', 'thisStore', 'dryRun'],
    instead: [{ command: 'apply', en: 'when you still have the configuration file', zh: '集群配置文件仍在时' }],
  },
  examples: [
    {
      command: 'etcd-ops fleet rebuild --bucket /var/backups/etcd --nats nats://nats:4222 --dry-run',
      en: 'show the clusters that would be registered',
      zh: '查看将登记哪些集群',
    },
    {
      command: 'etcd-ops fleet rebuild --bucket /var/backups/etcd --nats nats://nats:4222',
      en: 'register the clusters',
      zh: '登记这些集群',
    },
    {
      command: 'etcd-ops fleet rebuild --bucket s3://off-site --nats nats://nats:4222 --this-store',
      en: 'rebuild from a copy, and upload new backups to that copy',
      zh: '从副本重建，此后备份到该副本',
    },
  ],
  uses: ({ options }) => ({ writes: when(!options.dryRun, 'fleet') }),
  inherits: () => ({ ...storeFlags, ...natsFlags, ...natsOpsFlags }),
  exitCodes: [6, 9, 10],
  run: async (options) => {
    const { runRebuild } = await import('./run-rebuild.ts');
    await runRebuild(options);
  },
});
