import { clusterKey, isPoolServed, owners, poolsWithoutRestorer, type Bus } from '@etcd-ops/bus';
import type { ServiceContext } from '@etcd-ops/service-kit';

/** Returns the voting members that can be restored on their own hosts, because a restorer serves a pool with the member's name. */
export async function memberPools(
  { bus, ops }: Pick<ServiceContext, 'bus' | 'ops'>,
  cluster: string,
): Promise<string[]> {
  const members = (await owners(bus).get(clusterKey(cluster)))?.value.capture?.etcd?.members ?? [];
  // A member that has not started has no name yet.
  const voters = members.filter(({ name, learner }) => name !== '' && learner !== true);
  return await findServedMembers(
    ops,
    voters.map(({ name }) => name),
  );
}

/** Returns the names that are also pools with a restorer, or none if there are fewer than two. */
export async function findServedMembers(ops: Bus, names: readonly string[]): Promise<string[]> {
  if (names.length < 2) return [];
  const seen = await Promise.all(names.map((pool) => isPoolServed(ops, { kind: 'restore', pool })));
  // Most fleets have no such pools, and need not wait for another check.
  if (!seen.includes(true)) return [];
  const missing = await poolsWithoutRestorer(
    ops,
    names.filter((_, index) => seen[index] !== true),
  );
  const served = names.filter((name) => !missing.includes(name));
  return served.length < 2 ? [] : served;
}
