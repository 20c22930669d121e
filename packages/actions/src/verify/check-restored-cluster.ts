import { EtcdCluster, type EtcdAccess } from '@etcd-ops/etcd-client';
import { assessCluster, isAmong, readMembers } from '@etcd-ops/health/members';
import { writeKey } from './rehearse-recovery.ts';

export interface RestoredCluster {
  /** The revision at which the restored cluster starts. */
  revision: number;
  members: number;
  /** The peer URLs of the restored members. If no running member has one, this is the wrong cluster, and the check writes nothing. */
  peerUrls?: readonly string[];
  /** Whether the check may pass without the members that cannot be reached from this host. */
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
 * Checks a cluster that was started on restored data, in the same way as a boot test: a linearizable read at the restored revision, and
 * a write that is read back and deleted. It also compares the members.
 * @throws EtcdOpsError ETCD_* while no member serves.
 */
export async function checkRestoredCluster(access: EtcdAccess, expected: RestoredCluster): Promise<RestoredOutcome> {
  const { signal } = expected;
  await using cluster = await EtcdCluster.connect(access, { signal });
  const { headRevision } = await cluster.chooseForSnapshot({ signal });
  // The current revision may be higher than the restored revision, if leases have expired or clients have written.
  if (headRevision < expected.revision) {
    const why = `The etcd at ${access.endpoints.join(', ')} serves revision ${headRevision} instead of ${expected.revision}: it did not start from the restored data.`;
    return { state: 'wrong', why };
  }
  const { members, equal } = assessCluster(await readMembers(cluster, { hash: 'auto', signal }));
  const { peerUrls } = expected;
  // None of the running members has a restored peer URL, so this is another cluster.
  if (
    peerUrls &&
    members.length > 0 &&
    !members.some((member) => member.peerUrls.some((url) => isAmong(url, peerUrls)))
  ) {
    const why = `The etcd at ${access.endpoints.join(', ')} has different members than the restored cluster, so the restored cluster was not checked.`;
    return { state: 'wrong', why };
  }
  if (equal.value === 'no') return { state: 'wrong', why: `The members hold different data: ${equal.reason.en}.` };
  const unhealthy = members.filter(
    ({ state }) => state !== 'healthy' && !(state === 'unreachable' && expected.acceptsUnreached),
  );
  if (unhealthy.length > 0) {
    return { state: 'waits', why: `${unhealthy.map(({ word, state }) => `${word} is ${state}`).join(', ')}.` };
  }
  if (members.length !== expected.members) {
    return { state: 'waits', why: `The cluster has ${members.length} members instead of ${expected.members}.` };
  }
  const writeAuth = access.maintenanceAuth ?? access.auth;
  // `writeKey` writes, reads and deletes a test key. Its time is not needed here. Only a failure has a `step`.
  const written = await writeKey(
    { ...access, ...(writeAuth === undefined ? {} : { auth: writeAuth }) },
    () => 0,
    signal,
  );
  if ('step' in written) return { state: 'waits', why: `${written.problem}.` };
  const compared =
    equal.value === 'yes' ? 'its members hold the same data' : `its members were not compared: ${equal.reason.en}`;
  return { state: 'serves', why: `The cluster accepts writes, and ${compared}.` };
}
