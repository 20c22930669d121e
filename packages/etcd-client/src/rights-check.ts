import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import type { EtcdMember } from './etcd-member.ts';
import type { CallOptions } from './grpc/connection.ts';
import type { CredentialName } from './grpc/call-rights.ts';

/** The calls for which an etcd user has no permission, with a sentence that explains the consequence. */
export interface MissingRight {
  credential: CredentialName;
  calls: readonly string[];
  error: EtcdOpsError;
}

interface Trial {
  credential: CredentialName;
  calls: readonly string[];
  /** What does not work without these calls. */
  purpose: string;
  attempt: (member: EtcdMember, options: CallOptions) => Promise<unknown>;
}

/**
 * One cheap test call for each permission. The calls use the lease id 1, which does not have to exist. LeaseLeases is not tested, because
 * it takes etcd's lessor lock. As of etcd 3.5.30, LeaseLeases needs only read permission on the leased keys, and the Watch test already
 * checks that permission.
 */
const TRIALS: readonly Trial[] = [
  {
    credential: 'capture',
    calls: ['Range'],
    purpose: 'changes cannot be captured',
    attempt: (member, options) => member.linearizableRead(options),
  },
  {
    credential: 'capture',
    calls: ['Watch'],
    purpose: 'changes cannot be captured',
    attempt: (member, options) => tryWatch(member, options),
  },
  {
    credential: 'capture',
    calls: ['LeaseTimeToLive'],
    purpose: 'the TTLs of leases stay unknown between full snapshots',
    attempt: (member, options) => member.leaseTimeToLive(1n, options),
  },
  {
    credential: 'maintenance',
    calls: ['Snapshot', 'HashKV', 'Defragment'],
    purpose: 'no full snapshot can be taken, and no member can be defragmented',
    attempt: (member, options) => member.tryMaintenanceRight(options),
  },
  {
    credential: 'maintenance',
    calls: ['Status'],
    purpose: 'no member can be chosen for a full snapshot',
    attempt: (member, options) => member.status(options),
  },
  {
    credential: 'maintenance',
    calls: ['AuthStatus'],
    purpose: 'changes to users and roles are backed up only with the next full snapshot',
    attempt: (member, options) => member.authStatus(options),
  },
];

/**
 * Tests each permission once, and returns the missing permissions.
 * @throws EtcdOpsError for failures that are not caused by permissions.
 */
export async function checkRights(member: EtcdMember, options: CallOptions = {}): Promise<MissingRight[]> {
  const missing: MissingRight[] = [];
  for (const { credential, calls, purpose, attempt } of TRIALS) {
    try {
      await attempt(member, options);
    } catch (error) {
      if (!isEtcdOpsError(error, 'ETCD_AUTH')) throw error;
      const { message, remedy } = error;
      const sentence = `The etcd credentials for ${credential} are not allowed to call ${calls.join(', ')}, so ${purpose}: ${message}`;
      missing.push({
        credential,
        calls,
        error: EtcdOpsError.relayed('ETCD_AUTH', { message: sentence, remedy, facts: error.facts, cause: error }),
      });
    }
  }
  return missing;
}

/** Checks that the user may watch the whole key space. The watch starts at a revision far in the future, so etcd sends no events. */
async function tryWatch(member: EtcdMember, { signal }: CallOptions): Promise<void> {
  let created = false;
  const watch = member.watch({
    startRevision: Number.MAX_SAFE_INTEGER,
    signal,
    sink: {
      created: () => {
        created = true;
        // Cancel the watch only after this callback has returned, because the watch is still processing the response.
        queueMicrotask(() => watch.cancel());
      },
      row: () => {},
      batch: () => {},
      progress: () => {},
    },
  });
  const end = await watch.closed;
  if (end.kind === 'error') throw end.error;
  if (created) return;
  if (end.kind === 'canceled') {
    throw new EtcdOpsError('ETCD_FAILED', { message: `The watch was refused: ${end.reason}` });
  }
  throw new EtcdOpsError('CANCELLED', { message: `The permission check at ${member.endpoint} was cancelled` });
}
