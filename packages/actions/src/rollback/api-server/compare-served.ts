import { isDeepStrictEqual } from 'node:util';
import {
  cleanManifest,
  formerPolicyOf,
  jsonValue,
  objectIn,
  parseJson,
  returning,
  withPolicies,
  type JsonObject,
} from '@etcd-ops/kubernetes/objects';
import { takesOldOwners } from '@etcd-ops/undo/rollback';
import type { PortableObject } from '@etcd-ops/undo/undelete';
import type { ServedComparison } from '../../undelete/api-server/api-planner.ts';
import { isAsManifest } from '../../undelete/api-server/same-manifest.ts';

interface Circumstances {
  orphans: boolean;
  /** These are the uids of the objects that the rollback deletes. */
  removedUids: ReadonlySet<string>;
  /** People write the status of this kind like any other field. */
  withStatus: boolean;
}

/** Applies the rules of `compareVersions` to an object that an API server has. The API server itself refuses what may not change back. */
export function compareServed(
  one: PortableObject,
  current: JsonObject,
  circumstances: Circumstances,
): ServedComparison {
  const { source, location } = one;
  const old = source.stored.object;
  const takesOwners = takesOldOwners(source, { old, now: current }, circumstances);
  if (location.kind === 'PersistentVolumeClaim' || location.kind === 'PersistentVolume') {
    return compareVolume(old, current, takesOwners);
  }
  const { withStatus } = circumstances;
  const isSameStatus = !withStatus || isDeepStrictEqual(old['status'], current['status']);
  // A controller collects the rules of an aggregated ClusterRole.
  const isAggregated = location.kind === 'ClusterRole' && 'aggregationRule' in old;
  const manifest = isAggregated ? { ...one.manifest, rules: current['rules'] ?? null } : one.manifest;
  if (!takesOwners && isSameStatus && isAsManifest(current, manifest)) return 'present';
  return { manifest: withStatus ? { ...manifest, status: old['status'] ?? null } : manifest, takesOwners };
}

/** Compares two versions of a PersistentVolume. Only labels, annotations and owners are rolled back, because the spec describes a disk. */
function compareVolume(old: JsonObject, current: JsonObject, takesOwners: boolean): ServedComparison {
  const former = formerPolicyOf(old) === undefined ? formerPolicyOf(current) : undefined;
  const own = former === undefined ? current : objectIn(parseJson(withPolicies(jsonValue(current), returning(former))));
  const manifest = cleanManifest(old);
  if (!takesOwners && isAsManifest(own, manifest)) return 'present';
  const hasSameSpec = isAsManifest({ ...own, metadata: manifest['metadata']! }, manifest);
  // A kept volume notes its own policy in an annotation, which a revert would remove.
  return hasSameSpec && former === undefined
    ? { manifest: { ...manifest, spec: current['spec']! }, takesOwners }
    : { reason: 'volume' };
}
