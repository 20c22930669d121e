import type { MemberSpec } from '@etcd-ops/core';
import { ClusterSession, type MemberContext } from '../members/member-context.ts';
import { performStep } from '../members/perform-step.ts';
import type { HostSite } from './host-site.ts';
import type { HostsContext, HostsRequest } from './hosts-request.ts';
import { isSameMember, type MemberHost, type RunningCluster } from './member-host.ts';

/** Timeout for a membership change. etcd accepts such a change only after all members have been connected for five seconds. */
const CHANGE_MS_MAX = 60_000;

/**
 * Returns whether a member is a placeholder. A placeholder is a learner that never starts, and represents a member that was left out of a
 * recovery. It has no vote, and makes `status` report that member as missing.
 */
export function isPlaceholderLearner(
  member: Pick<RunningCluster['members'][number], 'name' | 'isLearner' | 'peerUrls'>,
  absent: readonly MemberSpec[],
): boolean {
  // A member has no name until it has started.
  return member.isLearner && member.name === '' && absent.some((one) => isSameMember(one, member));
}

/**
 * Adds a learner that never starts, as a placeholder for one member that was left out of the recovery. Further missing members get no
 * placeholder, because etcd accepts only one learner at a time. Also reports the command that recovers each missing member.
 */
export async function addPlaceholderLearner(
  site: HostSite,
  hosts: readonly MemberHost[],
  absent: readonly MemberSpec[],
  { ssh }: HostsRequest,
  context: HostsContext,
): Promise<void> {
  if (absent.length === 0) return;
  using session = quietSession(site, hosts, context);
  const cluster = await session.assess();
  // An absent member may have rejoined in the meantime. It then has a name in the member list.
  const missing = absent.filter(
    (one) => !cluster.members.some((member) => member.name !== '' && isSameMember(member, one)),
  );
  if (missing.length > 0 && !cluster.members.some(({ isLearner }) => isLearner)) {
    await performStep({ kind: 'add-learner', ...missing[0]! }, cluster, session, CHANGE_MS_MAX);
  }
  for (const { name } of missing) {
    const text = {
      en: `as soon as the host of ${name} is reachable again, run`,
      zh: `${name} 的主机恢复后，请立即执行`,
    };
    await context.onProgress({ kind: 'command', text, words: ['recover', 'member', name, '--ssh', ssh.join(',')] });
  }
}

export async function removePlaceholderLearner(
  site: HostSite,
  hosts: readonly MemberHost[],
  absent: readonly MemberSpec[],
  context: HostsContext,
): Promise<void> {
  if (absent.length === 0) return;
  using session = quietSession(site, hosts, context);
  const cluster = await session.assess();
  const member = cluster.members.find((one) => isPlaceholderLearner(one, absent));
  if (member !== undefined) await performStep({ kind: 'remove', member }, cluster, session, CHANGE_MS_MAX);
}

/** Opens a session that reports no progress and takes no backup, which adding or removing a learner does not need. */
function quietSession(site: HostSite, hosts: readonly MemberHost[], { signal }: HostsContext): ClusterSession {
  const takeFull: MemberContext['takeFull'] = () => Promise.reject(new Error('a learner needs no backup'));
  return new ClusterSession({ access: site.accessTo(hosts), signal, takeFull, onProgress: () => undefined });
}
