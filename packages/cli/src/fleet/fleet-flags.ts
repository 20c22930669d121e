import { asOfFlags } from '../options/as-of-option.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { boolean, count, directory } from '../options/flag.ts';
import { outputFlags, yesFlags } from '../options/general-flags.ts';
import { natsOpsFlags, runningNatsFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { packingFlags } from '../options/packing-options.ts';

const { clusterName: _, ...storeFlags } = repositoryFlags;

export const fleetFlags = {
  fromStore: boolean({
    default: true,
    en: 'read the cluster configurations from the given store; no other source is supported',
    zh: '读取参数所指存储中的记录；这是唯一的来源',
    notInFile: true,
  }),
  thisStore: boolean({
    en: 'upload new backups to the given store, instead of the store in each saved configuration',
    zh: '集群此后备份到找到记录的存储，而不是记录中所写的存储',
    notInFile: true,
  }),
  dryRun: boolean({ en: 'show what would be registered', zh: '只显示将要登记的内容', notInFile: true }),
  encryptionRecipients: {
    ...packingFlags.encryptionRecipients,
    lineOnly: true,
    en: 'the public keys that you trust. New backups of a cluster are encrypted with each of these keys that also appears in its saved configuration. If none appears there, all of these keys are used',
    zh: '你的公钥：每个集群加密给其记录中列出的那些；若均未列出，则加密给全部',
  },
  ...storeFlags,
  ...asOfFlags,
  replicas: count({
    defaultText: { en: 'unchanged; 1 for a new fleet', zh: '保持现有数量；新建时为 1' },
    en: 'replicas of each new NATS stream; use 3 with three NATS nodes',
    zh: '新建流的副本数：三节点 NATS 用 3',
  }),
  stateDir: directory({
    section: 'daemon',
    en: 'state directory of the daemon',
    zh: '守护进程的状态目录',
    defaultText: { en: '~/.local/state/etcd-ops/<store>/up', zh: '~/.local/state/etcd-ops/<store>/up' },
  }),
  ...runningNatsFlags,
  ...natsOpsFlags,
  ...yesFlags,
  ...outputFlags,
};

export type RebuildCommandOptions = OptionsOf<typeof fleetFlags>;
