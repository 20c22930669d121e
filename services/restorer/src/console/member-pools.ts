import { clusterKey, isPoolServed, owners, poolsWithoutRestorer, type Bus } from '@etcd-ops/bus';
import type { ServiceContext } from '@etcd-ops/service-kit';

/**
 * Returns the voting members that can be restored directly on their own hosts. For that, an instance of the restorer service must run on
 * the member's host. That instance takes restore tasks from a pool that is named after the member.
 */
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

/**
 * Returns the members that have a running instance of the restorer service on their pool. If there are fewer than two such members, the
 * result is empty.
 */
export async function findServedMembers(ops: Bus, names: readonly string[]): Promise<string[]> {
  if (names.length < 2) return [];
  const quickResults = await Promise.all(names.map((pool) => isPoolServed(ops, { kind: 'restore', pool })));
  // The quick check misses a worker that is between two JetStream pull requests, so a slower check follows. The slower check is skipped if
  // the quick check found no worker at all, as in most fleets.
  if (!quickResults.includes(true)) return [];
  const missing = await poolsWithoutRestorer(
    ops,
    names.filter((_, index) => quickResults[index] !== true),
  );
  const served = names.filter((name) => !missing.includes(name));
  return served.length < 2 ? [] : served;
}
