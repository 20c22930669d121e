import { rollbackCommand } from '@etcd-ops/actions/rollback';
import {
  claimKeysOf,
  condemningPodOf,
  describeLocation,
  erasingPolicyOf,
  locateObject,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';
import { deletionId, type KnownRegistries, type ChangeSummary, type KeyEvent } from '@etcd-ops/undo/deletions';
import { namesOfObjects, WEIGHT, type Accident } from './accident.ts';
import { DISKS_MAX, readDisks, volumeKeyOfDisk } from './alarm-disks.ts';
import type { ClusterReads } from './cluster-reads.ts';
import type { IgnoredNames } from './ignored-names.ts';
import { objectOf, readObjects } from './read-objects.ts';

/** Maximum number of earlier versions of a StatefulSet to read while searching for the version before the scale-down. */
const VERSIONS_READ_MAX = 16;
const STATEFUL_SETS_MAX = 16;

interface Search {
  cluster: ClusterReads;
  ignored: IgnoredNames;
  registries: KnownRegistries;
}

/**
 * Finds scale-downs of StatefulSets that are about to erase disks, and returns an alarm candidate for each. With `whenScaled: Delete`, the
 * StatefulSet controller makes a stopping pod the owner of the pod's PersistentVolumeClaims. Such a claim is called condemned, because it
 * is deleted with the pod. The command that the alarm suggests rolls the StatefulSet back to before the scale-down.
 */
export async function findScalings(
  { changes, timeline, observedMs }: { changes: ChangeSummary; timeline: number; observedMs: number },
  search: Search,
): Promise<Accident[]> {
  const { cluster } = search;
  const accidents: Accident[] = [];
  const bySet = Map.groupBy(await findCondemnedClaims(changes.events, search), ({ set }) => set);
  for (const [set, claims] of [...bySet].slice(0, STATEFUL_SETS_MAX)) {
    const { key, registry, revision: condemnedAt } = claims[0]!;
    const location = locateObject(set, registry)!;
    const revision = await findRevisionBeforeScaling(cluster, { set, location, claim: key, revision: condemnedAt - 1 });
    const disks = await readDisks(
      cluster,
      claims.map((one) => one.key),
      revision,
    );
    const volumes = await readObjects(cluster, disks.map(volumeKeyOfDisk), revision);
    // There is no alarm unless a volume's reclaim policy erases it.
    if (!volumes.some((one) => typeof one === 'object' && erasingPolicyOf(one) !== undefined)) continue;
    const selection = {
      namespace: [location.namespace!],
      kind: [describeLocation(location)],
      registryPrefix: [registry],
    };
    accidents.push({
      id: deletionId(timeline, revision + 1, set),
      what: 'keys',
      // Without the pod's ordinal, the key is the common prefix of the StatefulSet's claims.
      name: key.replace(/(?<!\d)\d+$/, ''),
      objects: namesOfObjects(claims.map((one) => one.location)),
      keys: claims.length,
      weight: WEIGHT.heavy,

      revision,
      registry,
      atMs: changes.times.get(condemnedAt)?.ms ?? observedMs,
      isSum: true,
      command: rollbackCommand({ ...selection, revision }, []),
      awaitedKeys: [],
      disks,
    });
  }
  return accidents;
}

/** Returns the claims that got a pod as their owner in these writes. The field `set` is the key of each claim's StatefulSet. */
async function findCondemnedClaims(events: readonly KeyEvent[], { cluster, ignored, registries }: Search) {
  // Select the writes of claims that have exactly one owner, and whose name ends with a pod's ordinal.
  const owned = events
    .flatMap(({ key, revision, write }) => {
      if (write?.lifecycle?.ownerUids.length !== 1 || write.lifecycle.isBeingDeleted || !/-\d+$/.test(key)) return [];
      const registry = registries.of(key) ?? '';
      const location = locateObject(key, registry);
      return location?.kind === 'PersistentVolumeClaim' && !ignored.has(key, location)
        ? { key, revision, registry, location }
        : [];
    })
    .slice(-DISKS_MAX);
  // The offset -1 reads each claim just before its write, and 0 reads it as written.
  const readOwnerPods = async (offset: number): Promise<(string | undefined)[]> => {
    const claims = await readObjects(
      cluster,
      owned.map(({ key }) => key),
      owned.map(({ revision }) => revision + offset),
    );
    return claims.map((claim) => (typeof claim === 'object' ? condemningPodOf(claim) : undefined));
  };
  const [before, after] = [await readOwnerPods(-1), await readOwnerPods(0)];
  return owned.flatMap((one, index) => {
    // The write must have added the owner. The pod's name without its ordinal is the name of the StatefulSet.
    const name = before[index] === undefined ? after[index]?.replace(/-\d+$/, '') : undefined;
    return name === undefined ? [] : { ...one, set: `${one.registry}/statefulsets/${one.location.namespace}/${name}` };
  });
}

/** Returns the last revision at which the StatefulSet had the replica that used the claim, or else the given revision. */
async function findRevisionBeforeScaling(
  cluster: ClusterReads,
  { set, location, claim, revision }: { set: string; location: ObjectLocation; claim: string; revision: number },
): Promise<number> {
  for (let writes = 0, at = revision; writes < VERSIONS_READ_MAX; writes++) {
    const [found] = (await cluster.read([{ key: set, revision: at }])) ?? [];
    const object = objectOf(found);
    if (typeof object !== 'object') break;
    if (claimKeysOf(location, object).includes(claim)) return at;
    // Go back to the previous version of the StatefulSet.
    at = found!.modRevision - 1;
  }
  return revision;
}
