import { keyText, latin1 } from '../../base/key-text.ts';
import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { BucketEntry } from '../../formats/datadir/store-buckets.ts';
import { LOCKED_HASH } from '../../formats/datadir/user-passwords.ts';
import {
  encodeRole,
  encodeUser,
  readRoles,
  readUsers,
  ROOT,
  type Permission,
} from '../../formats/datadir/auth-buckets.ts';
import { covers, mergeSpans, spanOf, type KeySpan } from '../../formats/mvcc/key-span.ts';

export interface PrefixUsers {
  buckets: Record<'authUsers' | 'authRoles', BucketEntry[]>;
  /** The users whose password hash was withheld. */
  locked: string[];
}

/**
 * Selects the users and roles for a database that has only the keys with these prefixes, and that may be given to their owner.
 * - A role keeps only the parts of its permissions that lie in the prefixes. A role or user without any such permission is left out.
 * - A user keeps its password hash only if it has no permission elsewhere, because that password would open other keys in the cluster.
 */
export function usersOfPrefixes(file: BoltFile, prefixes: readonly Uint8Array[]): PrefixUsers {
  const spans = mergeSpans(prefixes.map(spanOfPrefix));
  const roles = new Map<string, Permission[]>();
  const widerRoles = new Set([ROOT]);
  for (const [name, permissions] of readRoles(file)) {
    const inside = permissions.flatMap((permission) => spans.flatMap((span) => partIn(span, permission)));
    // etcd finds a permission by a binary search for its key.
    inside.sort((left, right) => Number(left.key > right.key) - Number(left.key < right.key));
    if (inside.length > 0 || name === ROOT) roles.set(name, inside);
    if (permissions.some(({ key, rangeEnd }) => !covers(spans, spanOf(key, rangeEnd)))) widerRoles.add(name);
  }
  const authUsers: BucketEntry[] = [];
  const locked: string[] = [];
  for (const [name, user] of readUsers(file)) {
    // A user can have the role root although the bucket has no entry for it.
    const keptRoles = user.roles.filter((role) => role === ROOT || roles.has(role));
    if (keptRoles.length === 0) continue;
    const isLocked = user.hash.length > 0 && user.roles.some((role) => widerRoles.has(role));
    const entry = encodeUser(name, {
      ...user,
      roles: keptRoles,
      hash: isLocked ? Buffer.from(LOCKED_HASH) : user.hash,
    });
    authUsers.push(entry);
    if (isLocked) locked.push(keyText(entry.key));
  }
  const authRoles = [...roles].map(([name, permissions]) => encodeRole(name, permissions));
  return { buckets: { authUsers, authRoles }, locked };
}

/** Returns the range that etcdctl's --prefix gives. Source: etcd client/v3/op.go, getPrefix. */
function spanOfPrefix(prefix: Uint8Array): KeySpan {
  const last = prefix.findLastIndex((byte) => byte < 0xff);
  const to = last < 0 ? undefined : latin1(prefix.subarray(0, last)) + String.fromCodePoint(prefix[last]! + 1);
  return { from: latin1(prefix), to };
}

/** Returns the part of a permission that lies in the span, if there is one. */
function partIn(span: KeySpan, permission: Permission): Permission[] {
  const granted = spanOf(permission.key, permission.rangeEnd);
  const key = granted.from > span.from ? granted.from : span.from;
  const end = granted.to === undefined || (span.to !== undefined && span.to < granted.to) ? span.to : granted.to;
  if (end !== undefined && end <= key) return [];
  // A permission for a single key keeps its form, because etcd revokes only the exact range that it stores.
  return [permission.rangeEnd === '' ? permission : { ...permission, key, rangeEnd: end ?? '\0' }];
}
