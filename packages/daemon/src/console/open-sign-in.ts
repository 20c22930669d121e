import { dirname, join } from 'node:path';
import { ensureConsoleTopology, type Bus } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import {
  BusEndedSessions,
  BusUsers,
  FileUsers,
  readAccessConfig,
  type SignInOptions,
  EitherUsers,
} from '@etcd-ops/gateway';
import { readReplicas } from '../fleet/fleet-bus.ts';

/** The default name of the users file, which is in the same directory as the access file. */
const USERS_FILE = 'users.json';

/**
 * Loads the console's sign-in settings and chooses where its users are kept. Returns undefined without an access file.
 * With a `bus`, users and signed-out (ended) sessions are kept in NATS, so that every replica knows them. A daemon's console also accepts
 * the users in users.json, which `ui-user` writes by default.
 * @throws EtcdOpsError CONFIG_INVALID, BUS_FAILED
 */
export async function openSignIn(
  accessFile: string | undefined,
  bus: Bus | undefined,
  opened: AsyncDisposableStack,
  { isDaemon = false } = {},
): Promise<SignInOptions | undefined> {
  if (accessFile === undefined) return undefined;
  const config = await readAccessConfig(accessFile);
  const { oidc, usersFile } = config;
  const ended = bus === undefined ? undefined : opened.use(await openEndedSessions(bus));
  if (usersFile !== undefined) return { config, ended, users: new FileUsers(usersFile) };
  if (oidc !== undefined) return { config, ended };
  const file = new FileUsers(join(dirname(accessFile), USERS_FILE));
  if (bus === undefined) return { config, ended, users: file };
  return { config, ended, users: isDaemon ? new EitherUsers(file, new BusUsers(bus)) : new BusUsers(bus) };
}

async function openEndedSessions(bus: Bus): Promise<BusEndedSessions> {
  try {
    return await BusEndedSessions.open(bus);
  } catch {
    // The NATS bucket for users does not exist yet. Try to create the bucket. This fails for the gateway's NATS user, which is not allowed
    // to create buckets.
    try {
      await ensureConsoleTopology(bus, await readReplicas(bus));
    } catch (cause) {
      throw new EtcdOpsError('BUS_FAILED', {
        message: {
          en: 'This NATS server has no key-value bucket for the users of the console',
          zh: '该 NATS 服务器上没有用于保存控制台用户的 bucket',
        },
        remedy: {
          en: 'Create the bucket with `etcd-ops apply --console`, or run `etcd-ops ui-user list --nats ...` as the NATS user operator-ops.',
          zh: '请用 `etcd-ops apply --console` 创建，或以用户 operator-ops 执行 `etcd-ops ui-user list --nats ...`。',
        },
        cause,
      });
    }
    return await BusEndedSessions.open(bus);
  }
}
