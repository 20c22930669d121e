import type { OptionsOf } from '../options/define-command.ts';
import { boolean, choice, file, optionalBoolean, texts } from '../options/flag.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';

export const uiUserFlags = {
  usersFile: file({
    default: 'users.json',
    en: 'file that stores the users; only its owner can read it',
    zh: '保存用户的文件，仅所有者可读',
  }),
  role: choice(['viewer', 'reader', 'operator', 'admin'], {
    defaultText: { en: 'viewer for a new user', zh: '新用户为 viewer' },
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
  removeLabel: texts({
    value: 'key',
    en: 'only for `ui-user role`: no longer require the label with this key',
    zh: '仅用于 `ui-user role`：不再要求带有此 key 的标签',
    lineOnly: true,
  }),
  allClusters: boolean({
    en: 'only for `ui-user add` and `ui-user role`: apply the role to all clusters',
    zh: '仅用于 `ui-user add` 和 `ui-user role`：角色适用于全部集群',
    conflicts: ['label', 'removeLabel'],
    lineOnly: true,
  }),
  secrets: optionalBoolean({
    en: 'only for `ui-user add` and `ui-user role`: also let the user see the values of Kubernetes Secrets; --no-secrets revokes that',
    zh: '仅用于 `ui-user add` 和 `ui-user role`：同时可查看 Kubernetes Secret 的值；--no-secrets 可收回',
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
