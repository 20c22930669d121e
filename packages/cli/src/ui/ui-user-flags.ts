import type { OptionsOf } from '../options/define-command.ts';
import { boolean, choice, file, texts } from '../options/flag.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';

export const uiUserFlags = {
  usersFile: file({
    default: 'users.json',
    en: 'file that stores the users; only its owner can read it',
    zh: '保存用户的文件，仅所有者可读',
  }),
  role: choice(['viewer', 'reader', 'operator', 'admin'], {
    default: 'viewer',
    en: 'only for `ui-user add` and `ui-user role`: the role, which decides what the user may do',
    zh: '仅用于 `ui-user add` 和 `ui-user role`：用户的角色',
    notInFile: true,
  }),
  label: texts({
    value: 'key=value',
    en: 'only for `ui-user add` and `ui-user role`: limit the role to clusters with this label',
    zh: '仅用于 `ui-user add` 和 `ui-user role`：仅限带有该标签的集群',
    notInFile: true,
  }),
  secrets: boolean({
    en: 'only for `ui-user add` and `ui-user role`: also let the user see the values of Kubernetes Secrets',
    zh: '仅用于 `ui-user add` 和 `ui-user role`：同时可查看 Kubernetes Secret 的值',
    notInFile: true,
  }),
  ...natsFlags,
  nats: {
    ...natsFlags.nats,
    en: 'NATS server in which the fleet stores the console users; connect as the NATS user operator-ops',
    zh: '保存用户的集群所用的 NATS，需使用用户 operator-ops',
    defaultText: { en: '--users-file', zh: '--users-file' },
  },
  ...natsOpsFlags,
};

export type UiUserOptions = OptionsOf<typeof uiUserFlags>;
