import { createHash } from 'node:crypto';
import type { PlannedRestore } from './plan-restore.ts';

/**
 * Derives the cluster token of a restore with several members. etcd computes the cluster ID from the token, and members with different IDs
 * reject each other. The derived token therefore keeps out an old member, even if the user gave the old token, and also a member that was
 * restored to other data. It must be the same on every host, so it depends on the restored state, and not on the backup files that were read.
 */
export function restoredToken(
  given: string,
  { plan, changes, wanted, bumped }: Pick<PlannedRestore, 'plan' | 'changes' | 'wanted' | 'bumped'>,
  { isMirrorTarget }: { isMirrorTarget: boolean },
): string {
  const { clusterId, authRevision, authEnabled, cause, lastRevisionDigest } = plan.full.manifest;
  const state = {
    // A file records neither its cluster nor a timeline.
    source: cause === 'file' ? lastRevisionDigest : [clusterId, plan.timeline],
    revision: plan.revision,
    // Diverged histories have different data at the same revision.
    diverged: plan.history?.stateName,
    startsAt: bumped?.revision ?? plan.revision,
    auth: [authRevision, authEnabled],
    leases: [changes.leases, changes.leaseUnknownTtlSeconds],
    prefixes: changes.onlyPrefix?.map((prefix) => Buffer.from(prefix).toString('hex')).toSorted(),
    // After a bump, etcd compacts all history.
    history: bumped === undefined && changes.keepHistory?.kind !== 'cluster' ? changes.keepHistory : undefined,
    // Each host salts its own hashes, so only the users can be compared.
    keptPasswords: Object.keys(wanted.passwordHashes ?? {}).toSorted(),
    isMirrorTarget,
  };
  return `${given}-${createHash('sha256').update(JSON.stringify(state)).digest('hex').slice(0, 16)}`;
}
