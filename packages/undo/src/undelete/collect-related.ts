import { prefixRange, type KeyValue, type Moment } from '@etcd-ops/core';
import {
  claimKeysOf,
  DEFINITIONS_PATH,
  fieldAt,
  normalPrefix,
  releaseOf,
  releaseRecordOf,
  resourcesPrefixOf,
} from '@etcd-ops/kubernetes/objects';
import { volumeKeyOf } from './claim-volumes.ts';
import { rootOf, type SavedObject, type KeyRole, type DecodedKey } from './decode-key.ts';
import { WORKLOADS } from './write-order.ts';

/** The etcd paths of the built-in cluster-scoped kinds that Helm charts install. */
const CHART_PATHS = [
  'clusterroles',
  'clusterrolebindings',
  'csidrivers',
  'ingressclasses',
  'mutatingwebhookconfigurations',
  'persistentvolumes',
  'priorityclasses',
  'runtimeclasses',
  'storageclasses',
  'validatingadmissionpolicies',
  'validatingadmissionpolicybindings',
  'validatingwebhookconfigurations',
  'apiregistration.k8s.io/apiservices',
  DEFINITIONS_PATH,
];

interface Collecting {
  moment: Pick<Moment, 'get' | 'range'>;
  registryPrefixes: readonly string[];
  read: (found: KeyValue) => DecodedKey;
  withClaims: boolean;
}

/**
 * Yields the backed-up keys that an undelete needs besides the selected objects. Each key has a role that says why it is needed:
 * - `implied`: a namespace, a resource of a selected CRD, or a PersistentVolumeClaim of a workload. It is restored if it is missing.
 * - `outside`: a cluster-scoped object of a Helm release. It is also restored if it is missing.
 * - `context`: the PersistentVolume of a claim. It is only read.
 */
export async function* relatedKeys(
  selected: readonly SavedObject[],
  collecting: Collecting,
): AsyncGenerator<[KeyValue, KeyRole], void, undefined> {
  const { moment } = collecting;
  const roots = collecting.registryPrefixes.map(normalPrefix);
  const namespaces = new Set(selected.flatMap(({ location }) => location.namespace ?? []));
  // The namespaces and volumes are collected here, and read at the end.
  const rolesByKey = new Map<string, KeyRole>();
  for (const root of roots) for (const name of namespaces) rolesByKey.set(`${root}/namespaces/${name}`, 'implied');
  // `resourcesPrefixOf` returns the key prefix of a CRD's custom resources, and undefined for any other object.
  for (const prefix of selected.flatMap(({ location }) => resourcesPrefixOf(location) ?? [])) {
    for await (const found of moment.range(prefixRange(Buffer.from(prefix, 'latin1')))) yield [found, 'implied'];
  }
  for await (const found of clusterScopedPartsOfReleases(selected, roots, collecting)) yield [found, 'outside'];
  const claims: SavedObject[] = [];
  for (const key of collecting.withClaims ? claimsOfWorkloads(selected) : []) {
    const found = await moment.get(Buffer.from(key, 'latin1'));
    if (found === undefined) continue;
    claims.push(collecting.read(found) as SavedObject);
    yield [found, 'implied'];
  }
  for (const key of selected.concat(claims).flatMap((one) => volumeKeyOf(one) ?? [])) rolesByKey.set(key, 'context');
  for (const [key, role] of rolesByKey) {
    const found = await moment.get(Buffer.from(key, 'latin1'));
    if (found !== undefined) yield [found, role];
  }
}

/** Returns the PersistentVolumeClaims of the selected workloads. Without them, the restored workloads would start with empty disks. */
function claimsOfWorkloads(selected: readonly SavedObject[]): Set<string> {
  return new Set(
    selected.flatMap(({ location, stored }) =>
      WORKLOADS.has(location.kind) && 'object' in stored ? claimKeysOf(location, stored.object) : [],
    ),
  );
}

/** Yields the cluster-scoped objects of the Helm releases whose records are selected. */
async function* clusterScopedPartsOfReleases(
  selected: readonly SavedObject[],
  roots: readonly string[],
  { moment, read }: Collecting,
): AsyncGenerator<KeyValue, void, undefined> {
  const records = selected.filter(({ location }) => releaseRecordOf(location) !== undefined);
  const releases = new Set(records.map(({ location }) => releaseRecordOf(location)!.release));
  for (const root of new Set(records.map(({ location }) => rootOf(location, roots)))) {
    const prefixes = CHART_PATHS.map((path) => `${root}/${path}/`);
    for (const prefix of prefixes) {
      for await (const found of moment.range(prefixRange(Buffer.from(prefix, 'latin1')))) {
        const { stored, location } = read(found);
        if (stored === undefined || !('object' in stored)) continue;
        if (releases.has(releaseOf(stored.object) ?? '')) yield found;
        const resources = resourcesPrefixOf(location);
        // The custom resources of a cluster-scoped CRD may belong to the release too, so the running loop gets their prefix.
        if (resources !== undefined && fieldAt(stored.object, 'spec', 'scope') === 'Cluster') prefixes.push(resources);
      }
    }
  }
}
