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
import { labelsOf, natsAccess, type NatsOptions, type OpsOptions, replicasOf, requestOptions } from '@etcd-ops/daemon';
import { type LocalizedText, renderTable, UsageError } from '@etcd-ops/messages';
import { emitText } from '../output/emit.ts';
import { askPassword } from './ask-password.ts';

export interface UiUserOptions extends NatsOptions, OpsOptions {
  usersFile: string;
  role: Grant['role'];
  label?: string[];
  secrets: boolean;
}

export type UiUserAction = 'add' | 'role' | 'password' | 'remove' | 'list';

/** @throws UsageError for a missing or unknown user; EtcdOpsError CONFIG_INVALID. */
export async function runUiUser(
  options: UiUserOptions,
  action: UiUserAction,
  written: string | undefined,
): Promise<void> {
  await using opened = new AsyncDisposableStack();
  const users = await openUsers(options, opened);
  if (action === 'list') return emitText(renderUsers(await users.list()));
  const name = nameOf(written, action);
  const known = await users.find(name);
  if (action === 'add') {
    if (known !== undefined) {
      throw usage(
        { en: `The user ${name} exists already`, zh: `用户 ${name} 已存在` },
        {
          en: 'Change it with `ui-user role` or `ui-user password`.',
          zh: '请用 `ui-user role` 或 `ui-user password` 修改。',
        },
      );
    }
    await users.save(name, { ...(await newPassword(name)), grants: [grantOf(options)] });
    return emitText(`${name} may sign in.`);
  }
  if (known === undefined) {
    throw usage(
      { en: `There is no user ${name}`, zh: `没有用户 ${name}` },
      { en: '`etcd-ops ui-user list` shows all of them.', zh: '`etcd-ops ui-user list` 可列出所有用户。' },
    );
  }
  await change(users, action, { name, known, options });
}

async function openUsers(options: UiUserOptions, opened: AsyncDisposableStack): Promise<Users> {
  const asked = requestOptions(options);
  const access = natsAccess(asked);
  if (access === undefined) return new FileUsers(options.usersFile);
  const bus = await connectBus({
    ...access,
    name: 'etcd-ops ui-user',
    inboxPrefix: inboxPrefix(asked.natsUser ?? 'operator-ops'),
  });
  opened.defer(async () => await bus.close());
  await ensureConsoleTopology(bus, await replicasOf(bus));
  return new BusUsers(bus);
}

async function change(
  users: Users,
  action: 'role' | 'password' | 'remove',
  { name, known, options }: { name: string; known: User; options: UiUserOptions },
): Promise<void> {
  if (action === 'remove') {
    await users.remove(name);
    return emitText(`${name} may no longer sign in.`);
  }
  await users.save(name, {
    ...known,
    ...(action === 'role' ? { grants: [grantOf(options)] } : await newPassword(name)),
  });
  emitText(action === 'role' ? `${name} has another role.` : `${name} has a new password.`);
}

function nameOf(written: string | undefined, action: UiUserAction): string {
  const { data, error } = userNameSchema.safeParse(written ?? '');
  if (error === undefined) return data;
  throw usage(
    { en: `etcd-ops ui-user ${action} needs the name of a user`, zh: `etcd-ops ui-user ${action} 需要用户名` },
    { en: `Write it behind: etcd-ops ui-user ${action} ada`, zh: `写在其后：etcd-ops ui-user ${action} ada` },
  );
}

async function newPassword(name: string): Promise<Pick<User, 'password' | 'passwordChangedAt'>> {
  return { password: await hashPassword(await askPassword(name)), passwordChangedAt: new Date().toISOString() };
}

function grantOf({ role, label, secrets }: UiUserOptions): Grant {
  const clusters = labelsOf(label);
  return {
    role,
    ...(Object.keys(clusters).length === 0 ? {} : { clusters }),
    ...(secrets ? { secrets } : {}),
  };
}

function renderUsers(users: ReadonlyMap<string, User>): string {
  if (users.size === 0) return 'There are no users.';
  const rows = [...users].flatMap(([name, { grants }]) =>
    grants.map(({ role, clusters = {}, secrets }) => [
      name,
      role,
      Object.entries(clusters)
        .map((label) => label.join('='))
        .join(',') || 'all',
      secrets === true || role === 'admin' ? 'yes' : 'no',
    ]),
  );
  return renderTable(['user', 'role', 'clusters', 'secrets'], rows);
}

function usage(message: LocalizedText, remedy: LocalizedText): UsageError {
  return new UsageError([{ message, remedy }]);
}
