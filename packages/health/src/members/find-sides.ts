import { isEtcdOpsError, orError } from '@etcd-ops/core';
import { listMembers, type CallOptions, type EtcdMember, type MemberInfo } from '@etcd-ops/etcd-client';
import { type Link } from './ask-endpoint.ts';
import { memberName, type MemberFacts, type Side } from './member-facts.ts';
import { isAmong } from './member-urls.ts';

/** A connection, with the member list that was read through it. */
export interface ListingLink extends Link {
  list: readonly MemberInfo[];
}

export interface FoundSides {
  /** The sides of a split brain. It is empty if the members form one cluster. */
  sides: { side: Side; client: EtcdMember }[];
  /** Members that still run, although the cluster no longer lists them. */
  removed: MemberFacts[];
}

/**
 * Sorts connections so that the most up-to-date member comes first. This keeps the result from depending on the order of the endpoints. A
 * member that has just served a consistent read ranks highest, because a member that is cut off from the leader may have an old member
 * list.
 */
export function mostCurrentFirst<One extends Pick<Link, 'facts'>>(links: readonly One[]): One[] {
  const rank = ({ facts: { status, readRevision } }: One): number[] => [
    Number(readRevision !== undefined),
    Number(status?.raftTerm ?? -1),
    Number(status?.raftAppliedIndex ?? -1),
  ];
  return links.toSorted((left, right) => {
    const [first, second] = [rank(left), rank(right)];
    // The first element of the rank that differs decides.
    const difference = second.map((value, index) => value - first[index]!).find((value) => value !== 0);
    return difference ?? left.facts.endpoint.localeCompare(right.facts.endpoint);
  });
}

/**
 * Detects a split brain, in which the members form several clusters, called sides. It compares the members' member lists instead of their
 * cluster ids, because `--force-new-cluster` keeps the cluster id. No further request is sent if all responding members are in `list` and
 * follow one leader.
 */
export async function findSides(
  links: readonly Link[],
  list: readonly MemberInfo[],
  call: CallOptions,
): Promise<FoundSides> {
  const answering = mostCurrentFirst(links).filter(({ facts }) => facts.status !== undefined && facts.isMixed !== true);
  const leaders = new Set(answering.filter(hasServedRead).map(({ facts }) => facts.status!.leaderId));
  if (leaders.size <= 1 && answering.every((link) => isListed(link, list))) return { sides: [], removed: [] };
  const listing = await Promise.all(
    answering.map(async (link) => {
      const ownList = await orError(async () => await listMembers(link.client, call));
      return isEtcdOpsError(ownList) ? [] : [{ ...link, list: ownList }];
    }),
  );
  // Confirm with a second read. A member that was just removed may have served the first read, but does not serve a second one.
  const confirmed = await Promise.all(
    listing.flat().map(async (link): Promise<ListingLink> => {
      if (!hasServedRead(link)) return link;
      const { readRevision: _, ...unserved } = link.facts;
      const read = await orError(async () => await link.client.linearizableRead(call));
      return isEtcdOpsError(read) ? { ...link, facts: unserved } : link;
    }),
  );
  return sidesOf(confirmed);
}

/** Groups the members into sides. Members that have each other in their member lists form one side. This function sends no requests. */
export function sidesOf(links: readonly ListingLink[]): FoundSides {
  const groups: ListingLink[][] = [];
  for (const link of mostCurrentFirst(links)) {
    const group = groups.find(
      ([first]) => hasSameClusterId(first!, link) && isListed(link, first!.list) && isListed(first!, link.list),
    );
    if (group === undefined) groups.push([link]);
    else group.push(link);
  }
  // Each group is represented by its most up-to-date member. The first group is the main one.
  const representatives = groups.map(([first]) => first!);
  const [main] = representatives;
  if (main === undefined) return { sides: [], removed: [] };
  // A member may have been queried at several addresses, of which only one is in the member list.
  const runsAtAddressOf = (one: ListingLink, other: ListingLink): boolean =>
    groups.some((group) => group[0] === one && group.some((link) => hasAddressesIn(link, other.list)));
  // With the same cluster ID, two groups are rivals if both have a quorum. With different IDs, one must use an address of the other.
  const isRival = (one: ListingLink, other: ListingLink): boolean =>
    hasSameClusterId(one, other)
      ? one !== other && hasServedRead(one) && hasServedRead(other)
      : runsAtAddressOf(one, other) || runsAtAddressOf(other, one);
  const split = groups.filter(([first]) => representatives.some((other) => isRival(first!, other)));
  if (split.length > 0) {
    const sides = split.map((group) => ({ side: sideOf(group, split), client: group[0]!.client }));
    return {
      sides: sides.toSorted((left, right) => byName(left.side.members[0]!, right.side.members[0]!)),
      removed: [],
    };
  }
  // There is no split brain. A member that the main cluster no longer lists was removed, if that cluster has a quorum.
  const outside = links.filter(
    (link) => hasServedRead(main) && hasSameClusterId(link, main) && !isListed(link, main.list),
  );
  const removed = outside.flatMap(({ list, facts }) =>
    list.filter(({ id }) => id === facts.status!.memberId).map((info) => ({ ...info, ...facts })),
  );
  return { sides: [], removed: [...new Map(removed.map((one) => [one.id, one])).values()].toSorted(byName) };
}

/** Describes one side of a split brain. A member that this side still lists is left out if it responds as part of another side. */
function sideOf(group: readonly ListingLink[], all: readonly (readonly ListingLink[])[]): Side {
  const [link] = group as [ListingLink];
  const others = all.filter((other) => other !== group).flat();
  const isElsewhere = (info: MemberInfo): boolean =>
    others.some((other) => isListed(other, [info]) || hasAddressesIn(other, [info]));
  const members = link.list.flatMap((info): MemberFacts[] => {
    const own = group.find(({ facts }) => facts.status!.memberId === info.id);
    return own === undefined && isElsewhere(info) ? [] : [{ ...info, ...own?.facts }];
  });
  const { status, readRevision } = link.facts;
  return {
    clusterId: status!.clusterId,
    members: members.toSorted(byName),
    listed: link.list,
    revision: readRevision ?? status!.revision,
    hasQuorum: readRevision !== undefined,
  };
}

/**
 * Returns whether this etcd runs at the addresses of a member in another etcd's member list (`others`). Only then do two clusters with
 * different ids count as a split brain. A matching peer URL alone is not enough, because unrelated clusters in separate networks often use
 * the same peer URLs.
 */
function hasAddressesIn({ list, facts }: ListingLink, others: readonly MemberInfo[]): boolean {
  const own = list.find(({ id }) => id === facts.status!.memberId);
  return others.some(
    ({ peerUrls, clientUrls }) =>
      own?.peerUrls.some((url) => isAmong(url, peerUrls)) === true &&
      // A member that has never started has no client URLs to compare.
      (clientUrls.length === 0 || isAmong(facts.endpoint, clientUrls)),
  );
}

function hasServedRead({ facts }: Link): boolean {
  return facts.readRevision !== undefined;
}

function isListed({ facts }: Link, list: readonly MemberInfo[]): boolean {
  return list.some(({ id }) => id === facts.status!.memberId);
}

function hasSameClusterId(one: Link, other: Link): boolean {
  return one.facts.status!.clusterId === other.facts.status!.clusterId;
}

export function byName(left: MemberInfo, right: MemberInfo): number {
  return memberName(left).localeCompare(memberName(right), 'en', { numeric: true });
}
