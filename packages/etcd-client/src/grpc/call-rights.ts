import type { EtcdAccess, EtcdAuth } from '../access.ts';

/** The two etcd users of a cluster: `capture` (`auth`) reads and watches keys, and `maintenance` (`maintenanceAuth`) has the role root. */
export type CredentialName = 'capture' | 'maintenance';

/**
 * The calls that need the role `root` on at least some etcd versions. Status needs it in 3.4.42 and newer, 3.5.28 to 3.5.31, and 3.6.0 to
 * 3.6.11. Source: server/etcdserver/api/v3rpc/maintenance.go of these tags.
 */
const MAINTENANCE_CALLS: ReadonlySet<string> = new Set([
  'Snapshot',
  'HashKV',
  'Defragment',
  'Status',
  'MoveLeader',
  'AuthStatus',
  'MemberAdd',
  'MemberPromote',
  'MemberRemove',
  'MemberUpdate',
]);
/** Calls that need only a login. */
const OPEN_CALLS: ReadonlySet<string> = new Set(['MemberList', 'Alarm', 'LeaseTimeToLive']);
/**
 * The calls that need the role `root` only in 3.4.42, 3.5.28 and 3.6.9. The next release of each series reverted that (etcd pull request
 * 21549).
 */
const ONCE_ROOT_CALLS: ReadonlySet<string> = new Set(['MemberList', 'Alarm']);

export function credentialFor(call: string): CredentialName {
  return MAINTENANCE_CALLS.has(call) ? 'maintenance' : 'capture';
}

/** Returns whether a call that etcd has denied to the `capture` user is worth retrying as the `maintenance` user. */
export function mayNeedRoot(call: string): boolean {
  return ONCE_ROOT_CALLS.has(call);
}

/** Returns the permission that the call needs, as a phrase for an error message. */
export function rightNeeded(call: string): string {
  if (MAINTENANCE_CALLS.has(call)) return 'the role root';
  if (call === 'Txn') return 'read and write permission on these keys';
  if (ONCE_ROOT_CALLS.has(call)) return 'a login (on etcd 3.4.42, 3.5.28 and 3.6.9, it also needs the role root)';
  return OPEN_CALLS.has(call) ? 'a login' : 'read permission on the whole key space';
}

/** Returns the etcd users to try, in order. The second user is a fallback for hosts that do not have the first user's password. */
export function credentialsOf(access: EtcdAccess, name: CredentialName): EtcdAuth[] {
  const { auth, maintenanceAuth } = access;
  const ordered = name === 'maintenance' ? [maintenanceAuth, auth] : [auth, maintenanceAuth];
  return ordered.filter((credential) => credential !== undefined);
}
