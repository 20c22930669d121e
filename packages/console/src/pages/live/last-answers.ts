import type { ClusterMember } from '@etcd-ops/http-api';

/** An earlier observation of the members, and its time. */
interface Seen {
  members: readonly ClusterMember[];
  seenAt?: string | undefined;
}

/** For each member that does not respond, adds the time at which it last responded, if that time is known. */
export function withLastAnswers(members: readonly ClusterMember[], earlier: Seen | undefined): ClusterMember[] {
  return members.map((member) => {
    const known = earlier?.members.find(({ name }) => name === member.name);
    const answeredAt = known?.answers === true ? earlier?.seenAt : known?.answeredAt;
    if (member.answers || answeredAt === undefined) return member;
    return Date.parse(member.answeredAt ?? '') >= Date.parse(answeredAt) ? member : { ...member, answeredAt };
  });
}
