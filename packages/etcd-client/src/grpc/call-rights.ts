import type { EtcdAccess, EtcdAuth } from '../access.ts';

/** The two etcd users of a cluster: `capture` (`auth`) reads and watches keys, and `maintenance` (`maintenanceAuth`) has the role root. */
export type CredentialName = 'capture' | 'maintenance';

/**
 * Calls that need the role `root`, on some versions at least: Status does in 3.4.42 and newer, 3.5.28 to 3.5.31, and 3.6.0 to 3.6.11.
 * Source: server/etcdserver/api/v3rpc/maintenance.go of these tags.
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
/** Needed the role `root` in 3.4.42, 3.5.28 and 3.6.9; the next release of each line reverted that (etcd pull request 21549). */
const ONCE_ROOT_CALLS: ReadonlySet<string> = new Set(['MemberList', 'Alarm']);

export function credentialFor(call: string): CredentialName {
  return MAINTENANCE_CALLS.has(call) ? 'maintenance' : 'capture';
}

/** Returns true when the maintenance credential may succeed after the capture credential was denied the call. */
export function mayNeedRoot(call: string): boolean {
  return ONCE_ROOT_CALLS.has(call);
}

/** Returns the right to grant for the call, worded as the end of a sentence. */
export function rightNeeded(call: string): string {
  if (MAINTENANCE_CALLS.has(call)) return 'the role root';
  if (call === 'Txn') return 'read and write on these keys';
  if (ONCE_ROOT_CALLS.has(call)) return 'a login, and the role root on etcd 3.4.42, 3.5.28 and 3.6.9';
  return OPEN_CALLS.has(call) ? 'a login' : 'read on the whole key space';
}

/** Returns the credentials in the order to try; the second is for hosts without the password of the first. */
export function credentialsOf(access: EtcdAccess, name: CredentialName): EtcdAuth[] {
  const { auth, maintenanceAuth } = access;
  const ordered = name === 'maintenance' ? [maintenanceAuth, auth] : [auth, maintenanceAuth];
  return ordered.filter((credential) => credential !== undefined);
}
