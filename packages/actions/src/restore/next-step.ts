import { type LocalizedText, shellLine } from '@etcd-ops/texts';

/**
 * Says what to do with the directories that a restore has written.
 * @param isCopy Whether a single default member was restored from the backups of a larger cluster.
 */
export function nextStep(
  members: readonly { member: string; dataDir: string }[],
  hasStartFiles: boolean,
  isCopy = false,
): LocalizedText {
  if (hasStartFiles) {
    return {
      en: "Next: copy each member's data directory and start files to its host, and start etcd.",
      zh: '下一步：把每个成员的数据目录和启动文件放到其主机上，然后启动 etcd。',
    };
  }
  if (members.length > 1) {
    return {
      en: "Next: copy each member's data directory to its host, and start etcd with that directory.",
      zh: '下一步：把每个数据目录放到对应成员的主机上，并在其上启动 etcd。',
    };
  }
  const flags = members.map(({ member, dataDir }) => shellLine(['--name', member, '--data-dir', dataDir])).join('');
  if (isCopy) {
    return {
      en: `Next: start a standalone etcd with ${flags}\nDo not start a member of the cluster on this copy. To restore the cluster itself, see \`etcd-ops recover cluster -h\`.`,
      zh: `下一步：启动一个独立的 etcd，并指定 ${flags}\n不要用这份副本启动集群的成员。要恢复集群本身，请参见 \`etcd-ops recover cluster -h\`。`,
    };
  }
  return {
    en: `Next: start etcd with its usual settings and ${flags}`,
    zh: `下一步：按平常的设置启动 etcd，并指定 ${flags}`,
  };
}
