import type { OptionsOf } from './define-command.ts';
import { boolean, directory, file, files, list, text } from './flag.ts';

const hostFlag = {
  filesHost: text({
    section: 'files',
    value: 'name',
    defaultText: { en: "this host's name", zh: '本机主机名' },
    en: 'name of the host that the backed-up files belong to',
    zh: '文件所属的主机',
  }),
};

/** Flags that add files of this host to the backups. */
export const withFilesFlags = {
  withFiles: files({
    section: 'files',
    completes: 'file',
    en: 'back up these local files and directories with each full snapshot, such as certificates, keys and manifests',
    zh: '随每次全量备份一并备份本机的这些文件和目录：证书、密钥、清单',
  }),
  controlPlaneFiles: boolean({
    section: 'files',
    en: "back up the files named in this host's Kubernetes manifests and systemd units, each time those files change",
    zh: '备份本机 Kubernetes 的清单与 unit 所引用的文件，每次变更后都会备份',
  }),
  sealedFiles: file({
    section: 'files',
    en: 'read the control-plane files from this encrypted archive; for a daemon without permission to read the originals',
    zh: '从这里取得已加密的上述文件；用于无权读取它们的守护进程',
  }),
  sealFiles: boolean({
    section: 'files',
    notInFile: true,
    en: 'only write the encrypted archive that --sealed-files names, and exit; a systemd timer runs this command as root',
    zh: '只写入 --sealed-files 后退出；由定时器以 root 运行',
  }),
  filesExclude: list({
    section: 'files',
    value: 'patterns',
    en: "names, paths or patterns such as *.log to exclude from --with-files; copies of etcd's data are always excluded",
    zh: '从 --with-files 的目录中排除这些内容：名称、路径或 *.log 之类的模式；etcd 数据的副本总是被排除',
  }),
  filesRecipients: list({
    section: 'files',
    value: 'recipients',
    en: 'age public keys that encrypt the host files; they are required to back up host files, and must differ from the keys that encrypt the etcd backups',
    zh: '这些文件的 age 接收者，必须不同于备份本身的接收者；必填，因为文件总是加密存储',
  }),
  filesRecipientsFile: file({
    section: 'files',
    en: 'file of age public keys that encrypt the host files, one per line',
    zh: '同上，从文件读取，每行一个',
  }),
  ...hostFlag,
};

/** These flags restore the files of a host. */
export const filesToFlags = {
  filesTo: directory({
    section: 'files',
    conflicts: [
      'data-dir',
      'wal-dir',
      'to-file',
      'from-file',
      'all-members',
      'start-files',
      'owner',
      'before-delete',
      'before-delete-namespace',
    ],
    en: 'restore only the host files (`snapshot --with-files`) into this directory; / restores them to their original paths',
    zh: '只恢复某台主机的文件（`snapshot --with-files`）到该目录下；/ 表示放回原处',
  }),
  ...hostFlag,
  filesOverwrite: boolean({
    section: 'files',
    en: 'replace existing files that differ',
    zh: '覆盖内容不同的现有文件',
  }),
};

export type WithFilesOptions = OptionsOf<typeof withFilesFlags>;
