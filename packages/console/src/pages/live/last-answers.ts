import type { ClusterMember } from '@etcd-ops/http-api';

/** What was known of the members at a time. */
interface Seen {
  members: readonly ClusterMember[];
  seenAt?: string | undefined;
}

/** Gives each member that does not answer the latest time at which it is known to have answered. */
export function withLastAnswers(members: readonly ClusterMember[], earlier: Seen | undefined): ClusterMember[] {
  return members.map((member) => {
    const known = earlier?.members.find(({ name }) => name === member.name);
    const answeredAt = known?.answers === true ? earlier?.seenAt : known?.answeredAt;
    if (member.answers || answeredAt === undefined) return member;
    return Date.parse(member.answeredAt ?? '') >= Date.parse(answeredAt) ? member : { ...member, answeredAt };
  });
}
