import type { OptionsOf } from './define-command.ts';
import { boolean, directory, file, files, list, text } from './flag.ts';

const hostFlag = {
  filesHost: text({
    section: 'files',
    value: 'name',
    defaultText: { en: "this host's name", zh: '本机主机名' },
    en: 'host that the files belong to',
    zh: '文件所属的主机',
  }),
};

/** Flags that add files of this host to the backups. */
export const withFilesFlags = {
  withFiles: files({
    section: 'files',
    completes: 'file',
    en: 'back up these files and folders of this host with each full: certificates, keys, manifests',
    zh: '随每次全量备份一并备份本机的这些文件和目录：证书、密钥、清单',
  }),
  controlPlaneFiles: boolean({
    section: 'files',
    en: "back up the files that the manifests and units of this host's Kubernetes name, after each change",
    zh: '备份本机 Kubernetes 的清单与 unit 所引用的文件，每次变更后都会备份',
  }),
  sealedFiles: file({
    section: 'files',
    en: 'take those files from here, already encrypted; for a daemon that may not read them',
    zh: '从这里取得已加密的上述文件；用于无权读取它们的守护进程',
  }),
  sealFiles: boolean({
    section: 'files',
    notInFile: true,
    en: 'only write --sealed-files, and exit; a timer runs this as root',
    zh: '只写入 --sealed-files 后退出；由定时器以 root 运行',
  }),
  filesExclude: list({
    section: 'files',
    value: 'patterns',
    en: "leave these out of the folders of --with-files: names, paths or patterns such as *.log; copies of etcd's data are always left out",
    zh: '从 --with-files 的目录中排除这些内容：名称、路径或 *.log 之类的模式；etcd 数据的副本总是被排除',
  }),
  filesRecipients: list({
    section: 'files',
    value: 'recipients',
    en: 'age recipients of these files, different from those of the backup; required, because the files are always encrypted',
    zh: '这些文件的 age 接收者，必须不同于备份本身的接收者；必填，因为文件总是加密存储',
  }),
  filesRecipientsFile: file({
    section: 'files',
    en: 'the same from a file, one per line',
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
    en: 'restore only the files of a host (`snapshot --with-files`) below this directory; / puts them back in place',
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
