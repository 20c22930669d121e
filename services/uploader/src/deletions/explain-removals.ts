import {
  isContainer,
  isForeign,
  isObjectValue,
  isRoutineObject,
  writeOf,
  type KeyEvent,
  type KeyWrite,
  type KnownRegistries,
} from '@etcd-ops/undo/deletions';
import { locateObject, type ObjectLocation } from '@etcd-ops/kubernetes/objects';
import type { ClusterReads } from './cluster-reads.ts';

/**
 * The maximum number of deleted keys whose previous values are read from etcd for one delta. The other keys under the same prefix are
 * assumed to resemble the sampled keys.
 */
const KEYS_ASKED_MAX = 256;
const KEYS_A_REQUEST = 32;
const LEASES_ASKED_MAX = 16;

export interface ExplainContext {
  cluster: ClusterReads;
  /** The key prefixes of Kubernetes API servers, such as `/registry`. A key that is not a Kubernetes object is called a plain key. */
  registries: KnownRegistries;
  /** The keys of the namespaces and CRDs that were already being deleted before the delta. */
  terminating: readonly string[];
}

export interface Explanation {
  /** The last write of each sampled key before it was deleted. */
  writes: KeyEvent[];
  /** The key prefixes of the kinds whose sampled objects all had an owner. */
  ownedKinds: Set<string>;
}

/** A deletion to look up in the cluster. It covers either one Kubernetes object, or the plain keys that one revision deleted. */
interface Unexplained {
  folder: string;
  events: KeyEvent[];
  location?: ObjectLocation;
}

/**
 * Reads a sample of the deleted keys from etcd, each at the revision before its deletion. A delete event has only the key. Without the
 * previous value, an expired lease or a controller's clean-up would look like a user's mistake. In `events`, a deletion is an event without
 * `write`.
 */
export async function explainRemovals(events: readonly KeyEvent[], context: ExplainContext): Promise<Explanation> {
  const all = findUnexplained(events, context);
  const asked = sample(all);
  const writes = await readWrites(
    asked.flatMap(({ events: own }) => (own.length === 1 ? own : [own[0]!, own.at(-1)!])),
    context,
  );
  // If none of the sampled keys had a lease, the other keys are not assumed to have expired either.
  const hasLeases = [...writes.values()].some(({ write }) => write!.lease !== 0n);
  const plain = hasLeases ? all.filter(({ location }) => location === undefined) : [];
  await forgetLiveLeases(plain, writes, context.cluster);
  const objects = Map.groupBy(
    asked.filter(({ location, events: own }) => location !== undefined && writes.has(own[0]!)),
    ({ folder }) => folder,
  );
  const hasOwner = ({ events: own }: Unexplained): boolean =>
    (writes.get(own[0]!)!.write!.lifecycle?.ownerUids.length ?? 0) > 0;
  return {
    writes: [...writes.values(), ...likelyExpiries(plain, writes)],
    ownedKinds: new Set([...objects].flatMap(([folder, own]) => (own.every(hasOwner) ? [folder] : []))),
  };
}

function findUnexplained(events: readonly KeyEvent[], { registries, terminating }: ExplainContext): Unexplained[] {
  const terminatingKeys = new Set(terminating);
  const written = new Set<string>();
  const found: Unexplained[] = [];
  for (const event of events) {
    const { key, revision, write } = event;
    const isKnown = written.has(key) || terminatingKeys.has(key);
    if (write === undefined) written.delete(key);
    else written.add(key);
    const registry = registries.of(key);
    const location = registry === undefined ? undefined : locateObject(key, registry);
    if (registry === undefined || location === undefined || isForeign(location)) {
      if (write !== undefined) continue;
      const last = found.at(-1);
      if (last?.location === undefined && last?.events[0]!.revision === revision) last.events.push(event);
      else found.push({ folder: folderOf(key), events: [event] });
    } else if (isContainer(location)) {
      // This is a namespace or a CRD. Read its earlier value, because only the first write with a deletionTimestamp begins its deletion.
      if (!isKnown) found.push({ folder: key, events: [event], location });
      if (write === undefined) terminatingKeys.delete(key);
      else if (write.lifecycle !== undefined) terminatingKeys.add(key);
    } else if (write === undefined && !isKnown && !isRoutineObject(location, false)) {
      // The custom resources of a deleted CRD are still read from etcd, because their uids identify the objects that they owned.
      const isContent = terminatingKeys.has(`${registry}/namespaces/${location.namespace}`);
      if (!isContent) found.push({ folder: location.kindPrefix, events: [event], location });
    }
  }
  return found;
}

/** Returns the first two path segments of a key that is not a Kubernetes object. */
function folderOf(key: string): string {
  const first = key.indexOf('/', 1);
  const end = first === -1 ? key.indexOf('/') : Math.max(first, key.indexOf('/', first + 1));
  return key.slice(0, end + 1);
}

/**
 * Picks up to `KEYS_ASKED_MAX` deleted keys whose previous values are to be read. It takes them from each folder in turn, starting with the
 * revisions that deleted the most keys.
 */
function sample(all: readonly Unexplained[]): Unexplained[] {
  const folders = [...Map.groupBy(all, ({ folder }) => folder).values()]
    .map((own) => own.toSorted((left, right) => right.events.length - left.events.length))
    .toSorted((left, right) => right[0]!.events.length - left[0]!.events.length);
  const chosen: Unexplained[] = [];
  for (let turn = 0, keys = 0; chosen.length < all.length; turn++) {
    for (const one of folders.flatMap((own) => own[turn] ?? [])) {
      if ((keys += Math.min(one.events.length, 2)) > KEYS_ASKED_MAX) return chosen;
      chosen.push(one);
    }
  }
  return chosen;
}

/** Returns the previous write of each event's key, if the cluster has not compacted it. */
async function readWrites(
  events: readonly KeyEvent[],
  { cluster, registries }: ExplainContext,
): Promise<Map<KeyEvent, KeyEvent>> {
  const writes = new Map<KeyEvent, KeyEvent>();
  // Sort by revision, so that the oldest revisions are in the same request. A single compacted revision fails a whole request, so this
  // order keeps the number of failed requests small.
  const newestFirst = events.toSorted((left, right) => right.revision - left.revision);
  for (let from = 0; from < newestFirst.length; from += KEYS_A_REQUEST) {
    const batch = newestFirst.slice(from, from + KEYS_A_REQUEST);
    const answers = await cluster.read(batch.map(({ key, revision }) => ({ key, revision: revision - 1 })));
    for (const [index, event] of batch.entries()) {
      const found = answers?.[index];
      if (found === undefined) continue;
      if (isObjectValue(found.value)) registries.learn(event.key);
      const hiddenBytes = event.hiddenBytes && found.value.length;
      writes.set(event, { revision: found.modRevision, key: event.key, write: writeOf(found), hiddenBytes });
    }
  }
  return writes;
}

/**
 * Returns the lease that the first and the last deleted key of a revision shared. Returns 0n if they shared no lease, and undefined if they
 * were not read.
 */
function leaseOf({ events }: Unexplained, writes: ReadonlyMap<KeyEvent, KeyEvent>): bigint | undefined {
  const [first, last] = [writes.get(events[0]!)?.write, writes.get(events.at(-1)!)?.write];
  if (first === undefined || last === undefined) return undefined;
  return first.lease === last.lease ? first.lease : 0n;
}

/**
 * Clears the lease from each key's last write if that lease still exists in etcd. A key with a live lease cannot have expired, so a client
 * must have deleted it.
 */
async function forgetLiveLeases(
  plain: readonly Unexplained[],
  writes: ReadonlyMap<KeyEvent, KeyEvent>,
  cluster: ClusterReads,
): Promise<void> {
  const largestFirst = plain.toSorted((left, right) => right.events.length - left.events.length);
  const leases = [...new Set(largestFirst.flatMap((one) => leaseOf(one, writes) || []))].slice(0, LEASES_ASKED_MAX);
  const areLive = await Promise.all(leases.map((lease) => cluster.isLeaseLive(lease)));
  const live = new Set(leases.filter((_, index) => areLive[index] === true));
  for (const { write } of writes.values()) if (live.has(write!.lease)) write!.lease = 0n;
}

/** Assumes that the deleted keys outside the sample have expired, if all sampled keys under the same folder had a lease. */
function likelyExpiries(plain: readonly Unexplained[], writes: ReadonlyMap<KeyEvent, KeyEvent>): KeyEvent[] {
  return [...Map.groupBy(plain, ({ folder }) => folder).values()].flatMap((own) => {
    const read = own.flatMap((one) => leaseOf(one, writes) ?? []);
    const usual = read.includes(0n) ? undefined : read[0];
    return own.flatMap((one) => {
      const lease = leaseOf(one, writes) ?? usual ?? 0n;
      const write: KeyWrite = { created: 0, lease };
      const unread = lease === 0n ? [] : one.events.filter((event) => !writes.has(event));
      return unread.map(({ key, revision }) => ({ key, revision: revision - 1, write }));
    });
  });
}
