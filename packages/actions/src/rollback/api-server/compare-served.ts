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

interface CompareOptions {
  orphans: boolean;
  /** The uids of the objects that the rollback deletes. */
  removedUids: ReadonlySet<string>;
  /** True for a Kubernetes kind whose `.status` is written by users, and so is compared like any other field. */
  withStatus: boolean;
}

/**
 * Compares an object from the backup with its `current` version on the API server, by the rules of `compareVersions`. The result is one of:
 * - `present`, if nothing needs to be reverted.
 * - The manifest to write. `takesOwners` says that the old ownerReferences are restored too.
 * - A reason to leave the object out.
 *
 * Immutable fields are not checked here, because the API server itself refuses to change them.
 */
export function compareServed(
  one: PortableObject,
  current: JsonObject,
  circumstances: CompareOptions,
): ServedComparison {
  const { source, location } = one;
  const old = source.stored.object;
  const takesOwners = takesOldOwners(source, { old, now: current }, circumstances);
  if (location.kind === 'PersistentVolumeClaim' || location.kind === 'PersistentVolume') {
    return compareVolume(old, current, takesOwners);
  }
  const { withStatus } = circumstances;
  const isSameStatus = !withStatus || isDeepStrictEqual(old['status'], current['status']);
  // The rules of an aggregated ClusterRole are filled in by a controller.
  const isAggregated = location.kind === 'ClusterRole' && 'aggregationRule' in old;
  const manifest = isAggregated ? { ...one.manifest, rules: current['rules'] ?? null } : one.manifest;
  if (!takesOwners && isSameStatus && isAsManifest(current, manifest)) return 'present';
  return { manifest: withStatus ? { ...manifest, status: old['status'] ?? null } : manifest, takesOwners };
}

/** Compares two versions of a volume or claim. Only labels, annotations and owners are rolled back, because the spec describes a disk. */
function compareVolume(old: JsonObject, current: JsonObject, takesOwners: boolean): ServedComparison {
  // `formerPolicy` is the original reclaim policy of a volume that etcd-ops has set to Retain since the backup.
  const formerPolicy = formerPolicyOf(old) === undefined ? formerPolicyOf(current) : undefined;
  // Compare the volume as it would be without that protection, with its original policy put back.
  const unprotected =
    formerPolicy === undefined
      ? current
      : objectIn(parseJson(withPolicies(jsonValue(current), returning(formerPolicy))));
  const manifest = cleanManifest(old);
  if (!takesOwners && isAsManifest(unprotected, manifest)) return 'present';
  // The metadata is made equal, so that only the spec can differ.
  const hasSameSpec = isAsManifest({ ...unprotected, metadata: manifest['metadata']! }, manifest);
  // A volume that etcd-ops protects with the Retain policy is not reverted, because that would remove the annotation that records its
  // original reclaim policy.
  return hasSameSpec && formerPolicy === undefined
    ? { manifest: { ...manifest, spec: current['spec']! }, takesOwners }
    : { reason: 'volume' };
}
