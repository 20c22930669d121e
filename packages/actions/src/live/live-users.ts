import { keyBytes, keyText, prefixRange } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import type { LivePermission, LiveUsers, userActionSchema } from './schemas/live-admin.ts';
import type { CallOptions } from '@grpc/grpc-js';
import type { Etcd3, IPermission } from 'etcd3';
import type { z } from 'zod';
import { LiveChangeError } from './live-refusal.ts';
import type { LiveEtcd } from './live-etcd.ts';

type Action = z.output<typeof userActionSchema>;
type Auth = Etcd3['auth'];

const NEEDS = 'the root role';
const ZERO_BYTE = Buffer.alloc(1);
/** The errors that a user's input can cause. Source: `api/v3rpc/rpctypes/error.go` of etcd. */
const REFUSALS = [
  ['NAME_TAKEN', /(?:user|role) name already exists/],
  ['NAME_UNKNOWN', /(?:user|role) name not found|is not granted to the (?:user|role)/],
  ['ROOT_NEEDED', /invalid auth management/],
] as const;

/** Lists and changes the users and roles of a running cluster. */
export class UserAdmin {
  readonly #etcd: LiveEtcd;

  constructor(etcd: LiveEtcd) {
    this.#etcd = etcd;
  }

  async list(): Promise<LiveUsers> {
    const { users } = await this.#read('UserList', async (auth, options) => await auth.userList(options));
    const { roles } = await this.#read('RoleList', async (auth, options) => await auth.roleList(options));
    const isEnforced = await this.#isEnforced();
    return {
      ...(isEnforced === undefined ? {} : { isEnforced }),
      users: await Promise.all(
        users.map(async (name) => {
          const found = await this.#read('UserGet', async (auth, options) => await auth.userGet({ name }, options));
          return { name, roles: found.roles };
        }),
      ),
      roles: await Promise.all(
        roles.map(async (role) => {
          const { perm } = await this.#read('RoleGet', async (auth, options) => await auth.roleGet({ role }, options));
          return { name: role, permissions: perm.map(permissionOf) };
        }),
      ),
    };
  }

  async act(action: Action): Promise<void> {
    if (!this.#etcd.canWrite) throw new LiveChangeError('WRITES_OFF');
    try {
      await this.#etcd.call(action.action, async ({ auth }, options) => await applyTo(auth, action, options), {
        writes: true,
        needs: NEEDS,
      });
    } catch (error) {
      const [code] = REFUSALS.find(([, message]) => message.test(String(error))) ?? [];
      throw code === undefined ? error : new LiveChangeError(code);
    }
  }

  /** Returns whether authentication is enabled, or undefined if that cannot be determined. */
  async #isEnforced(): Promise<boolean | undefined> {
    await using cluster = await EtcdCluster.connect(this.#etcd.access);
    return (await cluster.authState()).authEnabled;
  }

  async #read<Answer>(name: string, ask: (auth: Auth, options: CallOptions) => Promise<Answer>): Promise<Answer> {
    return await this.#etcd.call(name, async ({ auth }, options) => await ask(auth, options), { needs: NEEDS });
  }
}

async function applyTo(auth: Auth, action: Action, options: CallOptions): Promise<unknown> {
  switch (action.action) {
    case 'add-user': {
      const { user: name, password } = action;
      return await auth.userAdd({ name, password, options: { no_password: password === '' } }, options);
    }
    case 'set-password':
      return await auth.userChangePassword({ name: action.user, password: action.password }, options);
    case 'delete-user':
      return await auth.userDelete({ name: action.user }, options);
    case 'give-role':
      return await auth.userGrantRole({ user: action.user, role: action.role }, options);
    case 'take-role':
      return await auth.userRevokeRole({ name: action.user, role: action.role }, options);
    case 'add-role':
      return await auth.roleAdd({ name: action.role }, options);
    case 'delete-role':
      return await auth.roleDelete({ role: action.role }, options);
    case 'permit': {
      const perm = { permType: action.access, ...rangeOf(action) };
      return await auth.roleGrantPermission({ name: action.role, perm }, options);
    }
    case 'forbid':
      return await auth.roleRevokePermission({ role: action.role, ...rangeOf(action) }, options);
  }
}

/** Converts a permission to etcd's key range. A zero byte marks an open start or end, and a single key has an empty `range_end`. */
function rangeOf({ key, kind, end }: Pick<LivePermission, 'key' | 'kind' | 'end'>): { key: Buffer; range_end: Buffer } {
  const bytes = keyBytes(key);
  const from = bytes.length === 0 ? ZERO_BYTE : bytes;
  if (kind === 'key') return { key: from, range_end: Buffer.alloc(0) };
  if (kind === 'range') return { key: from, range_end: end === '' ? ZERO_BYTE : keyBytes(end) };
  return { key: from, range_end: Buffer.from(prefixRange(bytes).to ?? ZERO_BYTE) };
}

/** The inverse of `rangeOf`. */
function permissionOf({ permType: access, key, range_end: end }: IPermission): LivePermission {
  if (end.length === 0) return { access, key: keyText(key), kind: 'key', end: '' };
  if (key.equals(ZERO_BYTE) && end.equals(ZERO_BYTE)) return { access, key: '', kind: 'prefix', end: '' };
  if (end.equals(prefixRange(key).to ?? ZERO_BYTE)) return { access, key: keyText(key), kind: 'prefix', end: '' };
  return { access, key: keyText(key), kind: 'range', end: end.equals(ZERO_BYTE) ? '' : keyText(end) };
}
