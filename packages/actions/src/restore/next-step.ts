import { type LocalizedText, shellLine } from '@etcd-ops/texts';

/** Says what to do with the directories that a restore has written. */
export function nextStep(
  members: readonly { member: string; dataDir: string }[],
  hasStartFiles: boolean,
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
  return {
    en: `Next: start etcd with its usual settings and ${flags}`,
    zh: `下一步：按平常的设置启动 etcd，并指定 ${flags}`,
  };
}
