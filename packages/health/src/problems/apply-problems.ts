import type { LocalizedText } from '@etcd-ops/texts';
import { problemKind } from './problem-kind.ts';

export const APPLY_PROBLEMS = {
  'cluster-forgotten': problemKind<{ name: string }>({
    page: 'compose-fleet.md#the-machine-is-lost',
    describe: ({ name }) => ({
      message: {
        en: `The cluster ${name} is no longer backed up: it was registered before the fleet was rebuilt, but is missing from the fleet file (the list of clusters to back up).`,
        zh: `集群 ${name} 已不再备份：多集群部署重建之前包含该集群，而现在的配置文件中没有它。`,
      },
      advice: {
        en: 'Add the cluster to the fleet file, and apply the file. If the cluster needs no more backups, confirm its removal instead:',
        zh: '请把该集群加入配置文件并应用。仅当该集群不再需要备份时，才确认移除：',
      },
      command: ['cluster', 'remove', '--cluster-name', name],
    }),
  }),

  'apply-failed': problemKind<{ file: string; message: LocalizedText }>({
    page: 'compose-fleet.md#change-something',
    describe: ({ file, message }) => ({
      message: { en: `${file} was not applied: ${message.en}.`, zh: `${file} 未能应用：${message.zh}。` },
      advice: {
        en: 'Only the clusters that were already registered are backed up. Fix the error and apply the file again, for example with `docker compose up --wait`. Then check the status:',
        zh: '目前只备份此前已登记的集群。请更正错误并重新应用该文件（如执行 `docker compose up --wait`），然后再次查询：',
      },
      command: ['status'],
    }),
  }),
};
