import type { OptionsOf } from './define-command.ts';
import { file, text } from './flag.ts';

/** The credentials for writing keys to a live cluster. The credentials that take the backups are never used to write. */
export const writerFlags = {
  writeUsername: text({
    section: 'write',
    value: 'name',
    en: 'etcd user for writing the keys; needs read and write access to them',
    zh: '写入 key 的 etcd 用户，需有读写权限',
  }),
  writePasswordFile: file({
    section: 'write',
    en: 'password file of --write-username',
    zh: '保存 --write-username 密码的文件',
  }),
};

export type WriterOptions = OptionsOf<typeof writerFlags>;
