import { hashRange } from './hash-members.ts';
import { revisionsDiffer, type MemberFacts } from './member-facts.ts';

export interface Comparison {
  /** Two members are proven to hold different data. */
  isDifferent: boolean;
  /** The members whose hash is that of a majority of all voters. Silent voters count, because theirs is unknown. */
  sound: MemberFacts[];
  /** The members that agree with a majority of all voters, by hash or else by revision; empty without such a majority. */
  majority: MemberFacts[];
  /** The members that differ from that majority. */
  diverged: MemberFacts[];
}

/** Compares the data of the members by their revisions and hashes. Pure. */
export function compareMembers(members: readonly MemberFacts[]): Comparison {
  const voters = (group: readonly MemberFacts[]): number => group.filter(({ isLearner }) => !isLearner).length;
  const isMajority = (group: readonly MemberFacts[]): boolean => voters(group) * 2 > voters(members);
  const isDifferent = members.some((one) => members.some((other) => differ(one, other)));
  // A member that lacks the last revisions has the hash of the others below them.
  const outvoted = members.filter((one) => isMajority(members.filter((other) => revisionsDiffer(one, other))));
  const others = members.filter((member) => !outvoted.includes(member));
  const isInAgreement = (group: readonly MemberFacts[]): boolean =>
    isMajority(group) && !group.some((one) => group.some((other) => differ(one, other)));
  const hashed = others.filter(({ hash }) => hash !== undefined);
  const sound = [...Map.groupBy(hashed, ({ hash }) => `${hashRange(hash!)} ${hash!.hash}`).values()].find(
    isInAgreement,
  );
  const byRevision = others.filter(({ laterRevision }) => laterRevision !== undefined);
  const majority = sound ?? (isInAgreement(byRevision) ? byRevision : []);
  const diverged = members.filter((one) => majority.some((other) => differ(one, other)));
  return { isDifferent, sound: sound ?? [], majority, diverged };
}

function differ(one: MemberFacts, other: MemberFacts): boolean {
  if (revisionsDiffer(one, other)) return true;
  const [left, right] = [one.hash, other.hash];
  return left !== undefined && right !== undefined && hashRange(left) === hashRange(right) && left.hash !== right.hash;
}
