import { file, list } from './flag.ts';
import type { OptionsOf } from './define-command.ts';

export const sshFlags = {
  ssh: list({
    value: 'user@host',
    en: 'run the steps on the etcd hosts with ssh and sudo. Give one login; other hosts are detected, or add member=user@host',
    zh: '通过 ssh 与 sudo 完成各主机上的步骤；其他主机会自动找到，也可写作 成员=user@host',
  }),
  sudoPasswordFile: file({
    defaultText: { en: 'prompt once', zh: '询问一次' },
    en: 'with --ssh: file with the password that sudo needs on the hosts',
    zh: '配合 --ssh：保存各主机 sudo 密码的文件',
  }),
};

/** When a command reaches etcd through the SSH hosts: `always`, or as a `fallback` if this machine cannot reach etcd itself. */
export type SshUse = 'always' | 'fallback';

export type SshOptions = OptionsOf<typeof sshFlags>;
