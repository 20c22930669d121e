import { EtcdCluster, type EtcdAccess } from '@etcd-ops/etcd-client';
import { assessCluster, isAmong, readMembers } from '@etcd-ops/health/members';
import { writeKey } from './rehearse-recovery.ts';

export interface RestoredCluster {
  /** The revision with which it starts. */
  revision: number;
  members: number;
  /** The peer URLs of the restored members. If no member has one of them, the endpoints lead to another cluster, and nothing is written. */
  peerUrls?: readonly string[];
  /** Members that cannot be reached from here no longer hold the check up. */
  acceptsUnreached: boolean;
  signal: AbortSignal;
}

export interface RestoredOutcome {
  /** `serves` means that the check passed, `waits` that it may still pass later, and `wrong` that it has failed for good. */
  state: 'serves' | 'waits' | 'wrong';
  /** What was observed, as a sentence. */
  why: string;
}

/**
 * Checks a cluster that was started on a restore, as a rehearsal checks its scratch etcd: a linearizable read at the restored revision, and
 * a write that is read back and deleted. It also compares the members.
 * @throws EtcdOpsError ETCD_* while no member serves.
 */
export async function checkRestoredCluster(access: EtcdAccess, expected: RestoredCluster): Promise<RestoredOutcome> {
  const { signal } = expected;
  await using cluster = await EtcdCluster.connect(access, { signal });
  const { headRevision } = await cluster.chooseForSnapshot({ signal });
  // The head may be above the restored revision, if leases have expired or clients have written.
  if (headRevision < expected.revision) {
    const why = `The etcd at ${access.endpoints.join(', ')} serves revision ${headRevision} instead of ${expected.revision}: it did not start from the restored data.`;
    return { state: 'wrong', why };
  }
  const { members, equal } = assessCluster(await readMembers(cluster, { hash: 'auto', signal }));
  const { peerUrls } = expected;
  if (
    peerUrls &&
    members.length > 0 &&
    !members.some((member) => member.peerUrls.some((url) => isAmong(url, peerUrls)))
  ) {
    const why = `The etcd at ${access.endpoints.join(', ')} has other members than the restored one, which was not checked.`;
    return { state: 'wrong', why };
  }
  if (equal.value === 'no') return { state: 'wrong', why: `The members differ: ${equal.reason.en}.` };
  const lagging = members.filter(
    ({ state }) => state !== 'healthy' && !(state === 'unreachable' && expected.acceptsUnreached),
  );
  if (lagging.length > 0) {
    return { state: 'waits', why: `${lagging.map(({ word, state }) => `${word} is ${state}`).join(', ')}.` };
  }
  if (members.length !== expected.members) {
    return { state: 'waits', why: `The cluster has ${members.length} members instead of ${expected.members}.` };
  }
  const writer = access.maintenanceAuth ?? access.auth;
  const written = await writeKey({ ...access, ...(writer === undefined ? {} : { auth: writer }) }, () => 0, signal);
  if ('step' in written) return { state: 'waits', why: `${written.problem}.` };
  const compared = equal.value === 'yes' ? 'its members agree' : `its members were not compared: ${equal.reason.en}`;
  return { state: 'serves', why: `It takes writes, and ${compared}.` };
}
