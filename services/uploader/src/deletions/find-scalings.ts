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
import { DISKS_MAX, disksOf, volumeKeyOfDisk } from './alarm-disks.ts';
import type { ClusterReads } from './cluster-reads.ts';
import type { IgnoredNames } from './ignored-names.ts';
import { objectOf, readObjects } from './read-objects.ts';

/** Writes of a StatefulSet's status that are passed over on the way back to its scaling. */
const WRITES_MAX = 16;
const SETS_MAX = 16;

interface Search {
  cluster: ClusterReads;
  ignored: IgnoredNames;
  registries: KnownRegistries;
}

/** Returns the scalings that have handed claims to stopping pods. Nothing is deleted yet, but the disks go when the pods do. */
export async function findScalings(
  { changes, timeline, observedMs }: { changes: ChangeSummary; timeline: number; observedMs: number },
  search: Search,
): Promise<Accident[]> {
  const { cluster } = search;
  const accidents: Accident[] = [];
  const bySet = Map.groupBy(await condemnedClaims(changes.events, search), ({ set }) => set);
  for (const [set, claims] of [...bySet].slice(0, SETS_MAX)) {
    const { key, registry, revision: handedOver } = claims[0]!;
    const location = locateObject(set, registry)!;
    const revision = await beforeScaling(cluster, { set, location, claim: key, revision: handedOver - 1 });
    const disks = await disksOf(
      cluster,
      claims.map((one) => one.key),
      revision,
    );
    const volumes = await readObjects(cluster, disks.map(volumeKeyOfDisk), revision);
    if (!volumes.some((one) => typeof one === 'object' && erasingPolicyOf(one) !== undefined)) continue;
    const selection = {
      namespace: [location.namespace!],
      kind: [describeLocation(location)],
      registryPrefix: [registry],
    };
    accidents.push({
      id: deletionId(timeline, revision + 1, set),
      what: 'keys',
      name: key.replace(/(?<!\d)\d+$/, ''),
      objects: namesOfObjects(claims.map((one) => one.location)),
      keys: claims.length,
      weight: WEIGHT.heavy,

      revision,
      registry,
      atMs: changes.times.get(handedOver)?.ms ?? observedMs,
      isSum: true,
      command: rollbackCommand({ ...selection, revision }, []),
      witnesses: [],
      disks,
    });
  }
  return accidents;
}

async function condemnedClaims(events: readonly KeyEvent[], { cluster, ignored, registries }: Search) {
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
  const podsAt = async (offset: number): Promise<(string | undefined)[]> => {
    const claims = await readObjects(
      cluster,
      owned.map(({ key }) => key),
      owned.map(({ revision }) => revision + offset),
    );
    return claims.map((claim) => (typeof claim === 'object' ? condemningPodOf(claim) : undefined));
  };
  const [before, after] = [await podsAt(-1), await podsAt(0)];
  return owned.flatMap((one, index) => {
    const name = before[index] === undefined ? after[index]?.replace(/-\d+$/, '') : undefined;
    return name === undefined ? [] : { ...one, set: `${one.registry}/statefulsets/${one.location.namespace}/${name}` };
  });
}

/** Returns the last revision at which the StatefulSet had a replica for the claim, or else the given one. */
async function beforeScaling(
  cluster: ClusterReads,
  { set, location, claim, revision }: { set: string; location: ObjectLocation; claim: string; revision: number },
): Promise<number> {
  for (let writes = 0, at = revision; writes < WRITES_MAX; writes++) {
    const [found] = (await cluster.read([{ key: set, revision: at }])) ?? [];
    const object = objectOf(found);
    if (typeof object !== 'object') break;
    if (claimKeysOf(location, object).includes(claim)) return at;
    at = found!.modRevision - 1;
  }
  return revision;
}
