import { join } from 'node:path';
import {
  backedUpDigest,
  BoltFile,
  digestOfRevision,
  type DataDirFacts,
  type Identities,
  type Inventory,
  type ObjectStore,
  type RestorePlan,
} from '@etcd-ops/core';

/**
 * Returns whether a database that ends before the newest backup has other rows at its end than the backup of that revision. If so, it is
 * not an old copy: it was restored to an earlier point and written to, or forced into a new cluster, while capture was not running. What
 * cannot be compared (compacted, before the first full) counts as equal.
 */
export async function wentOwnWay(
  { dataDir, facts }: { dataDir: string; facts: DataDirFacts },
  backup: { store: ObjectStore; inventory: Inventory; newest: RestorePlan; identities: Identities | undefined },
  signal: AbortSignal,
): Promise<boolean> {
  const { revision } = facts;
  using file = BoltFile.open(join(dataDir, 'member', 'snap', 'db'));
  const own = digestOfRevision(file, revision);
  if (own === null) return false;
  const { store, inventory, newest, identities } = backup;
  const { timeline } = newest;
  const stored = await backedUpDigest(store, inventory, { revision, timeline, identities, signal });
  return stored !== undefined && stored !== own.digest;
}
