import { isObjectValue, writeOf, type KeyEvent, type KeyWrite } from '@etcd-ops/undo/deletions';
import type { ClusterReads } from './cluster-reads.ts';
import { inferExpiries, type LastWrites } from './infer-expiries.ts';
import { findUnexplained, type KubernetesContext, type Removal } from './unexplained-removals.ts';

/** The maximum number of deleted keys that are read for one delta. The other keys of a folder are assumed to resemble them. */
const KEYS_READ_MAX = 256;
const KEYS_PER_REQUEST = 32;

interface ExplainContext extends KubernetesContext {
  cluster: ClusterReads;
}

interface Explanation {
  /** The last writes of deleted keys, as read from etcd or inferred from the sample. */
  writes: KeyEvent[];
  /** The key prefixes of the kinds whose sampled objects all had an owner. */
  ownedKinds: Set<string>;
}

/**
 * Reads a sample of a delta's deleted keys from etcd, each at the revision before its deletion. A tombstone has only the key. Without the
 * previous value, an expired lease or a controller's clean-up would look like a user's mistake.
 */
export async function explainRemovals(events: readonly KeyEvent[], context: ExplainContext): Promise<Explanation> {
  const removals = findUnexplained(events, context);
  const sampled = sample(removals);
  const lastWrites = await readLastWrites(sampled.flatMap(firstAndLast), context);
  return {
    writes: await inferExpiries(removals, lastWrites, context.cluster),
    ownedKinds: findOwnedKinds(sampled, lastWrites),
  };
}

/** Returns the events whose keys are read in place of all keys of a removal. */
function firstAndLast({ events }: Removal): KeyEvent[] {
  return events.length === 1 ? events : [events[0]!, events.at(-1)!];
}

/** Picks removals from each folder in turn, starting with those that deleted the most keys, until `KEYS_READ_MAX` is reached. */
function sample(removals: readonly Removal[]): Removal[] {
  const largestFirst = (left: Removal, right: Removal): number => right.events.length - left.events.length;
  const folders = [...Map.groupBy(removals, ({ folder }) => folder).values()]
    .map((folderRemovals) => folderRemovals.toSorted(largestFirst))
    .toSorted((left, right) => largestFirst(left[0]!, right[0]!));
  const chosen: Removal[] = [];
  let keys = 0;
  for (let turn = 0; chosen.length < removals.length; turn++) {
    for (const removal of folders.flatMap((folderRemovals) => folderRemovals[turn] ?? [])) {
      keys += firstAndLast(removal).length;
      if (keys > KEYS_READ_MAX) return chosen;
      chosen.push(removal);
    }
  }
  return chosen;
}

/** Reads the previous write of each event's key, if the cluster has not compacted it. */
async function readLastWrites(
  events: readonly KeyEvent[],
  { cluster, registries }: ExplainContext,
): Promise<LastWrites> {
  const writes = new Map<KeyEvent, KeyEvent & { write: KeyWrite }>();
  // One compacted revision fails a whole request, so keep the oldest revisions together.
  const newestFirst = events.toSorted((left, right) => right.revision - left.revision);
  for (let from = 0; from < newestFirst.length; from += KEYS_PER_REQUEST) {
    const batch = newestFirst.slice(from, from + KEYS_PER_REQUEST);
    const answers = await cluster.read(batch.map(({ key, revision }) => ({ key, revision: revision - 1 })));
    for (const [index, event] of batch.entries()) {
      const found = answers?.[index];
      if (found === undefined) continue;
      // A value that is a Kubernetes object reveals the API server's key prefix.
      if (isObjectValue(found.value)) registries.learn(event.key);
      // `hiddenBytes` is set only for encrypted objects whose size is tracked.
      const hiddenBytes = event.hiddenBytes && found.value.length;
      writes.set(event, { revision: found.modRevision, key: event.key, write: writeOf(found), hiddenBytes });
    }
  }
  return writes;
}

function findOwnedKinds(sampled: readonly Removal[], writes: LastWrites): Set<string> {
  const [owned, unowned] = [new Set<string>(), new Set<string>()];
  for (const { isObject, folder: kind, events } of sampled) {
    const last = writes.get(events[0]!);
    if (!isObject || last === undefined) continue;
    const owners = last.write.lifecycle?.ownerUids ?? [];
    if (owners.length > 0) owned.add(kind);
    else unowned.add(kind);
  }
  return new Set([...owned].filter((kind) => !unowned.has(kind)));
}
