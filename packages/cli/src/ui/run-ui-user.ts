import { buffer } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import { decodePassword, NotTextError } from '@etcd-ops/core';
import { connectBus, ensureConsoleTopology, inboxPrefix } from '@etcd-ops/bus';
import {
  BusUsers,
  FileUsers,
  hashPassword,
  userNameSchema,
  type Grant,
  type User,
  type Users,
} from '@etcd-ops/gateway';
import { natsAccess, readReplicas, requestOptions } from '@etcd-ops/daemon';
import { type LocalizedText, ownText, renderTable, UsageError } from '@etcd-ops/texts';
import { promptHidden } from '../output/ask-hidden.ts';
import { emitText } from '../output/emit.ts';
import type { UiUserOptions } from './ui-user-flags.ts';
import { changedGrant, usageError } from './user-grant.ts';

/** The minimum password length. NIST SP 800-63B requires 8 characters, and 15 if the password is the only factor. */
const PASSWORD_LENGTH_MIN = 12;

export type UiUserAction = 'add' | 'role' | 'password' | 'remove' | 'list';

/** Runs `etcd-ops ui-user`: lists, adds, changes or removes the console's password users. */
export async function runUiUser(
  options: UiUserOptions,
  action: UiUserAction,
  typedName: string | undefined,
): Promise<void> {
  await using opened = new AsyncDisposableStack();
  const users = await openUsers(options, opened);
  if (action === 'list') return emitText(renderUsers(await users.list()));
  const name = parseUserName(typedName, action);
  const existingUser = await users.find(name);
  if (action === 'add') {
    if (existingUser !== undefined) {
      throw usageError(
        { en: `The user ${name} already exists`, zh: `用户 ${name} 已存在` },
        {
          en: 'Change it with `ui-user role` or `ui-user password`.',
          zh: '请用 `ui-user role` 或 `ui-user password` 修改。',
        },
      );
    }
    const grants = [changedGrant(name, [], options)];
    await users.save(name, { ...(await newPassword(name)), grants });
    return emitGrants({ en: `${name} can now sign in.`, zh: `${name} 已可以登录。` }, name, grants);
  }
  if (existingUser === undefined) throw noSuchUser(name);
  await changeUser(users, action, { name, known: existingUser, options });
}

/** Opens the list of users: in a fleet's NATS with --nats, or else in a file. */
async function openUsers(options: UiUserOptions, opened: AsyncDisposableStack): Promise<Users> {
  const natsOptions = requestOptions(options);
  const access = natsAccess(natsOptions);
  if (access === undefined) return new FileUsers(options.usersFile);
  const bus = await connectBus({
    ...access,
    name: 'etcd-ops ui-user',
    inboxPrefix: inboxPrefix(natsOptions.natsUser ?? 'operator-ops'),
  });
  opened.defer(async () => await bus.close());
  // Create the console's storage in NATS if no console has run yet.
  await ensureConsoleTopology(bus, await readReplicas(bus));
  return new BusUsers(bus);
}

async function changeUser(
  users: Users,
  action: 'role' | 'password' | 'remove',
  { name, known: existingUser, options }: { name: string; known: User; options: UiUserOptions },
): Promise<void> {
  if (action === 'remove') {
    await users.remove(name);
    return emitText(ownText({ en: `${name} can no longer sign in.`, zh: `${name} 已不能再登录。` }));
  }
  if (action === 'password') {
    const password = await newPassword(name);
    // The role may have changed while the prompt was open.
    const current = await users.find(name);
    if (current === undefined) throw noSuchUser(name);
    await users.save(name, { ...current, ...password });
    return emitText(ownText({ en: `${name} has a new password.`, zh: `${name} 的密码已更改。` }));
  }
  const grants = [changedGrant(name, existingUser.grants, options)];
  if (isDeepStrictEqual(grants, existingUser.grants)) {
    return emitGrants({ en: `Nothing was changed for ${name}.`, zh: `${name} 没有任何更改。` }, name, grants);
  }
  await users.save(name, { ...existingUser, grants });
  emitGrants({ en: `The role of ${name} was changed.`, zh: `${name} 的角色已更改。` }, name, grants);
}

function emitGrants(message: LocalizedText, name: string, grants: Grant[]): void {
  emitText(`${ownText(message)}\n${renderUsers(new Map([[name, { grants }]]))}`);
}

function noSuchUser(name: string): UsageError {
  return usageError(
    { en: `There is no user ${name}`, zh: `没有用户 ${name}` },
    { en: '`etcd-ops ui-user list` shows all users.', zh: '`etcd-ops ui-user list` 可列出所有用户。' },
  );
}

function parseUserName(typedName: string | undefined, action: UiUserAction): string {
  const { data, error } = userNameSchema.safeParse(typedName ?? '');
  if (error === undefined) return data;
  throw usageError(
    { en: `etcd-ops ui-user ${action} needs the name of a user`, zh: `etcd-ops ui-user ${action} 需要用户名` },
    {
      en: `Add the name after the action: etcd-ops ui-user ${action} ada`,
      zh: `请在操作后面加上用户名：etcd-ops ui-user ${action} ada`,
    },
  );
}

async function newPassword(name: string): Promise<Pick<User, 'password' | 'passwordChangedAt'>> {
  return { password: await hashPassword(await askPassword(name)), passwordChangedAt: new Date().toISOString() };
}

function renderUsers(users: ReadonlyMap<string, Pick<User, 'grants'>>): string {
  if (users.size === 0) return ownText({ en: 'There are no users.', zh: '没有用户。' });
  const rows = [...users].flatMap(([name, { grants }]) =>
    grants.map(({ role, clusters = {}, secrets }) => [
      name,
      role,
      Object.entries(clusters)
        .map((label) => label.join('='))
        .join(',') || ownText({ en: 'all', zh: '全部' }),
      ownText(
        (secrets === true && role !== 'viewer') || role === 'admin' ? { en: 'yes', zh: '是' } : { en: 'no', zh: '否' },
      ),
    ]),
  );
  const headings = [
    { en: 'user', zh: '用户' },
    { en: 'role', zh: '角色' },
    { en: 'clusters', zh: '集群' },
    { en: 'secrets', zh: 'Secret' },
  ];
  return renderTable(headings.map(ownText), rows);
}

/** Prompts twice on a terminal, without echo. Otherwise it reads standard input, without a byte order mark and the final line break. */
async function askPassword(user: string): Promise<string> {
  const { stdin } = process;
  const password = stdin.isTTY
    ? await askHidden(ownText({ en: `Password for ${user}: `, zh: `${user} 的密码：` }))
    : await readPipedPassword();
  if (stdin.isTTY && password !== (await askHidden(ownText({ en: 'Again: ', zh: '请再输入一次：' })))) {
    throw new UsageError([{ message: { en: 'The two passwords differ', zh: '两次输入的密码不一致' } }]);
  }
  if (password.length >= PASSWORD_LENGTH_MIN) return password;
  throw new UsageError([
    {
      message: {
        en: `The password has fewer than ${PASSWORD_LENGTH_MIN} characters`,
        zh: `密码少于 ${PASSWORD_LENGTH_MIN} 个字符`,
      },
      remedy: { en: 'Use a longer password, such as four random words.', zh: '请使用更长的密码，例如四个随机单词。' },
    },
  ]);
}

async function readPipedPassword(): Promise<string> {
  try {
    // PowerShell may add a byte-order mark to text that already has one.
    return decodePassword(await buffer(process.stdin)).replace(/^\uFEFF/, '');
  } catch (error) {
    if (!(error instanceof NotTextError)) throw error;
    throw error.inFile({ en: 'The password on standard input', zh: '标准输入中的密码' });
  }
}

/** Asks without echo. Ctrl+C and Ctrl+D give an empty answer. */
async function askHidden(question: string): Promise<string> {
  return await promptHidden(question, { input: process.stdin, output: process.stderr }).catch(() => '');
}
