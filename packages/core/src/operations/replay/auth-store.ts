import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { BucketEntry } from '../../formats/datadir/store-buckets.ts';
import { hashPassword } from '../../formats/datadir/user-passwords.ts';
import { readStoreInfo } from '../../formats/mvcc/store-info.ts';
import {
  decodePermission,
  encodeRole,
  encodeUser,
  forbidsPassword,
  readRoles,
  readUsers,
  ROOT,
  type Permission,
  type StoredUser,
} from '../../formats/datadir/auth-buckets.ts';
import type { Reasons } from './doubts.ts';
import { bytesOf } from '../../formats/mvcc/proto-fields.ts';
import { latin1 } from '../../base/key-text.ts';

interface User {
  /** The password. etcd 3.4 writes it to the raft log in plain text, and hashes it when it applies the request. */
  password: { hash: Uint8Array } | { typed: string };
  roles: string[];
  hasNoPassword: boolean;
}

/**
 * If a role has more permissions than this, the order in which etcd stores them cannot be predicted. etcd sorts them by their key alone,
 * with Go's sort.Sort. That sort is stable only for up to 6 elements (12 since Go 1.19), and the raft log does not show the Go version.
 */
const STABLE_SORT_MAX = 6;
const NO_HASH = { hash: new Uint8Array(0) };

/** The fields of InternalRaftRequest that change users or roles. Source: etcd api/etcdserverpb/raft_internal.proto. */
const FIELDS = {
  enable: 1000,
  disable: 1011,
  addUser: 1100,
  deleteUser: 1101,
  changePassword: 1103,
  grantRole: 1104,
  revokeRole: 1105,
  addRole: 1200,
  deleteRole: 1201,
  grantPermission: 1203,
  revokePermission: 1204,
};

/** Models etcd's users and roles, and how requests change them. Sources: etcd server/auth/store.go and api/authpb/auth.proto. */
export class AuthStore {
  isEnabled = false;
  /** The auth revision. etcd increments it with every change except `auth enable`. */
  revision = 1;
  readonly #users = new Map<string, User>();
  readonly #roles = new Map<string, Permission[]>();
  /** The roles whose permissions etcd may have sorted in a different order than this model. */
  readonly #unordered = new Set<string>();

  /** Reads the users and roles of a database. */
  static read(file: BoltFile): AuthStore {
    const { authEnabled, authRevision } = readStoreInfo(file);
    const store = new AuthStore();
    store.isEnabled = authEnabled;
    store.revision = Math.max(Number(authRevision), 1);
    for (const [name, permissions] of readRoles(file)) {
      store.#roles.set(name, permissions);
      // The order of the permissions in the database file is not necessarily etcd's order. A long raft log is replayed in batches, and an
      // earlier batch may have written this file.
      if (permissions.length > STABLE_SORT_MAX) store.#unordered.add(name);
    }
    for (const [name, { hash, ...user }] of readUsers(file)) store.#users.set(name, { ...user, password: { hash } });
    return store;
  }

  hasRootRole(user: string): boolean {
    return this.#users.get(user)?.roles.includes(ROOT) === true;
  }

  permissions(user: string): Permission[] {
    return (this.#users.get(user)?.roles ?? []).flatMap((role) => this.permissionsOfRole(role));
  }

  permissionsOfRole(role: string): readonly Permission[] {
    return this.#roles.get(role) ?? [];
  }

  /** Applies a request of an authorised caller. Returns false if etcd refuses or ignores it. */
  apply({ field, body }: { field: number; body: Uint8Array }, reasons: Reasons): boolean {
    if (field === FIELDS.enable) {
      if (this.isEnabled || !this.hasRootRole(ROOT)) return false;
      this.isEnabled = true;
      return true;
    }
    const fields = bytesOf(body);
    // The field numbers of all requests for users are below those for roles.
    const isChanged =
      field === FIELDS.disable
        ? this.#disable()
        : field < FIELDS.addRole
          ? this.#changeUser(field, fields)
          : this.#changeRole(field, fields, reasons);
    if (isChanged) this.revision++;
    return isChanged;
  }

  /** Returns the entries of etcd's three auth buckets, unsorted. */
  async encode(): Promise<Record<'auth' | 'authUsers' | 'authRoles', BucketEntry[]>> {
    const revision = Buffer.alloc(8);
    revision.writeBigUInt64BE(BigInt(this.revision));
    return {
      auth: [
        { key: bytes('authEnabled'), value: Buffer.of(Number(this.isEnabled)) },
        { key: bytes('authRevision'), value: revision },
      ],
      authUsers: await Promise.all(
        [...this.#users].map(async ([name, user]) => encodeUser(name, await withHash(user))),
      ),
      authRoles: [...this.#roles].map(([name, permissions]) => encodeRole(name, permissions)),
    };
  }

  #disable(): boolean {
    const wasEnabled = this.isEnabled;
    this.isEnabled = false;
    return wasEnabled;
  }

  #changeUser(field: number, fields: Record<number, Uint8Array>): boolean {
    // Field 1 is the user, and 2 is a role or a typed password. `addUser` has options in 3 and a hash in 4. `changePassword` has it in 3.
    const [name, role] = [latin1(fields[1]), latin1(fields[2])];
    const user = this.#users.get(name);
    const isProtected = this.isEnabled && name === ROOT;
    if (user === undefined) {
      if (field !== FIELDS.addUser || name === '') return false;
      const hasNoPassword = forbidsPassword(fields[3]);
      const password = hasNoPassword ? NO_HASH : choosePassword(fields[2], fields[4]);
      this.#users.set(name, { password, roles: [], hasNoPassword });
      return true;
    }
    switch (field) {
      case FIELDS.deleteUser:
        return !isProtected && this.#users.delete(name);
      case FIELDS.changePassword:
        user.password = user.hasNoPassword ? NO_HASH : choosePassword(fields[2], fields[3]);
        return true;
      case FIELDS.grantRole:
        if ((role !== ROOT && !this.#roles.has(role)) || user.roles.includes(role)) return false;
        user.roles = [...user.roles, role].sort();
        return true;
      case FIELDS.revokeRole:
        if ((isProtected && role === ROOT) || !user.roles.includes(role)) return false;
        user.roles = user.roles.filter((one) => one !== role);
        return true;
      default:
        return false;
    }
  }

  #changeRole(field: number, fields: Record<number, Uint8Array>, reasons: Reasons): boolean {
    // Field 1 is the role. A grant has the permission in field 2, and a revocation has the key in 2 and the range end in 3.
    const name = latin1(fields[1]);
    const permissions = this.#roles.get(name);
    if (permissions === undefined) {
      if (field !== FIELDS.addRole || name === '') return false;
      this.#roles.set(name, []);
      return true;
    }
    switch (field) {
      case FIELDS.deleteRole:
        if (this.isEnabled && name === ROOT) return false;
        for (const user of this.#users.values()) user.roles = user.roles.filter((one) => one !== name);
        this.#unordered.delete(name);
        return this.#roles.delete(name);
      case FIELDS.grantPermission:
        return fields[2] !== undefined && this.#grant(name, permissions, decodePermission(fields[2]), reasons);
      case FIELDS.revokePermission: {
        const remaining = permissions.filter(
          (one) => one.key !== latin1(fields[2]) || one.rangeEnd !== latin1(fields[3]),
        );
        this.#roles.set(name, remaining);
        return remaining.length < permissions.length;
      }
      default:
        return false;
    }
  }

  /**
   * Grants a permission to a role. Like etcd, it looks only at the role's first existing permission with the same key. If that permission
   * also has the same range end, it is replaced. Otherwise the new permission is added.
   */
  #grant(role: string, permissions: Permission[], granted: Permission, reasons: Reasons): boolean {
    const { key, rangeEnd } = granted;
    // etcd refuses an empty key and a reversed range.
    if (key === '' || (rangeEnd !== '' && rangeEnd !== '\0' && rangeEnd <= key)) return false;
    const ofKey = permissions.filter((one) => one.key === key);
    // If the result depends on which of the key's permissions comes first, and that order is unknown, the outcome is uncertain.
    const outcomes = new Set(ofKey.map((one) => (one.rangeEnd === rangeEnd ? one.type : 'added')));
    if (this.#unordered.has(role) && outcomes.size > 1) reasons.add('repeatedGrant');
    if (ofKey[0]?.rangeEnd === rangeEnd) ofKey[0].type = granted.type;
    else {
      permissions.splice(permissions.findLastIndex((one) => one.key <= key) + 1, 0, granted);
      if (permissions.length > STABLE_SORT_MAX) this.#unordered.add(role);
    }
    return true;
  }
}

/** Newer versions of etcd log the hash in base64, and 3.4 logs the typed password. */
function choosePassword(typed: Uint8Array | undefined, base64: Uint8Array | undefined): User['password'] {
  if (base64 !== undefined) return { hash: Buffer.from(latin1(base64), 'base64') };
  return { typed: Buffer.from(typed ?? []).toString() };
}

async function withHash({ password, ...user }: User): Promise<StoredUser> {
  return { ...user, hash: 'hash' in password ? password.hash : bytes(await hashPassword(password.typed)) };
}

function bytes(text: string): Buffer {
  return Buffer.from(text, 'latin1');
}
