import { isOn, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { uiUserFlags } from './ui-user-flags.ts';

export const uiUserCommand = defineCommand({
  name: 'ui-user',
  task: 'fleet',
  summary: { en: 'manage who may sign in to `ui` with a password', zh: '管理可用密码登录 `ui` 的用户' },
  description: {
    en: "Manages the users of a console that runs with --access-file. Changes apply immediately: changing a password or removing a user ends that user's sessions. The password is entered at a prompt, or read from standard input. The role `viewer` cannot see values, `reader` can see values, `operator` can also start tasks and write keys, and `admin` can do everything.",
    zh: '管理以 --access-file 运行的控制台的用户，修改立即生效：更换密码或移除用户会结束其会话。密码在终端输入，或从标准输入读取。viewer 看不到 value，reader 可以查看，operator 还可执行任务和写入 key，admin 拥有全部权限。',
  },
  argument: {
    name: 'action',
    required: true,
    choices: ['add', 'role', 'password', 'remove', 'list'],
    more: 1,
    en: 'the action (add, role, password, remove or list), followed by the user name',
    zh: '操作：add、role、password、remove 或 list；其后为用户名',
  },
  flags: uiUserFlags,
  help: {
    about: {
      en: 'Manages the users of a console that runs with --access-file. Changes apply at once.',
      zh: '管理以 --access-file 运行的控制台的用户，修改立即生效。',
    },
    flags: ['usersFile'],
    actions: {
      add: {
        argument: '<name>',
        summary: { en: 'add a user', zh: '添加用户' },
        about: {
          en: 'Adds a user for the clusters that --label or --all-clusters selects, and prompts for the password. The role viewer cannot see values, reader can see values, operator can also start tasks and write keys, and admin can do everything.',
          zh: '添加用户并询问密码，需用 --label 或 --all-clusters 选择集群。viewer 看不到 value，reader 可以查看，operator 还可执行任务和写入 key，admin 拥有全部权限。',
        },
        flags: ['role', 'label', 'allClusters', 'secrets', 'usersFile'],
      },
      role: {
        argument: '<name>',
        summary: { en: 'change what a user may do', zh: '更改用户的权限' },
        about: {
          en: 'Changes the role of a user, the clusters to which it applies, or the access to Secrets. Whatever no flag names stays as it is, including other labels.',
          zh: '更改用户的角色、角色适用的集群或 Secret 权限。参数未涉及的内容保持不变，其他标签也不变。',
        },
        flags: ['role', 'label', 'removeLabel', 'allClusters', 'secrets', 'usersFile'],
      },
      password: {
        argument: '<name>',
        summary: { en: 'set a new password', zh: '设置新密码' },
        about: {
          en: 'Sets a new password, from the terminal or standard input, and ends the sessions of the user.',
          zh: '从终端或标准输入读取新密码，并结束该用户的会话。',
        },
        flags: ['usersFile'],
      },
      remove: {
        argument: '<name>',
        summary: { en: 'remove a user', zh: '移除用户' },
        about: { en: 'Removes a user, and ends the sessions of that user.', zh: '移除用户并结束其会话。' },
        flags: ['usersFile'],
      },
      list: {
        summary: { en: 'list the users', zh: '列出用户' },
        about: { en: 'Lists the users with their roles.', zh: '列出用户及其角色。' },
        flags: ['usersFile'],
      },
    },
  },
  examples: [
    { command: 'etcd-ops ui-user add ada --role admin --all-clusters', en: 'the first user', zh: '第一个用户' },
    {
      command: 'etcd-ops ui-user role lin --role operator --label env=staging',
      en: 'change the role, for some clusters only',
      zh: '更改角色，仅限部分集群',
    },
    { command: 'etcd-ops ui-user list', en: 'all users', zh: '全部用户' },
    { command: 'etcd-ops ui-user password ada', en: 'a new password', zh: '设置新密码' },
    { command: 'etcd-ops ui-user remove lin', en: "revoke a user's access", zh: '取消某个用户的访问权限' },
  ],
  uses: ({ options, words: [action] }) => ({
    writes: when(action !== 'list', isOn(options, 'nats') ? 'fleet' : { options: ['usersFile'] }),
  }),
  flagScopes: [
    { options: ['role', 'label', 'allClusters', 'secrets'], actions: ['add', 'role'] },
    { options: ['removeLabel'], actions: ['role'] },
  ],
  exitCodes: [8],
  run: async (options, action, [name]) => {
    const { runUiUser } = await import('./run-ui-user.ts');
    await runUiUser(options, action as 'add' | 'role' | 'password' | 'remove' | 'list', name);
  },
});
