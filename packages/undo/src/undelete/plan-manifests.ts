import {
  cleanManifest,
  fieldAt,
  formatJson,
  isBeingDeleted,
  isDefaultAccount,
  objectIn,
  textIn,
  TOKEN_SECRET,
  type JsonObject,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';
import { isRetained, volumeKeyOf } from './claim-volumes.ts';
import { encryptionOf } from './cluster-evidence.ts';
import { GeneratedObjects, internalReason, isPublishedCa } from './generated-objects.ts';
import type { SavedObject, DecodedKey } from './decode-key.ts';
import { hasFinished } from './object-endings.ts';
import { nameOfKey } from './undelete-types.ts';
import { needsItsIdentity } from './volume-snapshots.ts';
import { byNeed } from './write-order.ts';

/** Matches a protobuf field that this version of etcd-ops does not know. The decoder names such a field after its number, as in `?42`. */
const UNKNOWN_FIELD = /"(\?\d+)":\[/;

/**
 * The reasons why a key gets no manifest. Some need an explanation:
 * - `generated`: Kubernetes creates the object itself.
 * - `finished`: the Job or pod would run again.
 * - `deleted-then`: the object was already being deleted in the backup.
 * - `snapshot`: a volume snapshot needs its original uid.
 */
export type ManifestOmission = 'generated' | 'finished' | 'deleted-then' | 'encrypted' | 'unreadable' | 'snapshot';
/**
 * The warnings about a manifest:
 * - `token`: it is the Secret of a service account token.
 * - `volume-retained`, `volume-deleted`: it is a claim, which keeps or loses its `volumeName`.
 * - `unknown-field`: it has a field that this version of etcd-ops cannot name (`UNKNOWN_FIELD`).
 * - `old-version`: it has an alpha or beta API version.
 */
export type ManifestCaveat = 'token' | 'volume-retained' | 'volume-deleted' | 'unknown-field' | 'old-version';

export interface ManifestNote<Reason> {
  key: Buffer;
  object: ObjectLocation | undefined;
  reason: Reason;
  detail?: string | undefined;
}

export interface ManifestPlan {
  /** The manifests, in the order in which they must be applied. */
  manifests: JsonObject[];
  /** The backed-up object from which each manifest was made. */
  sources: SavedObject[];
  omitted: ManifestNote<ManifestOmission>[];
  caveats: ManifestNote<ManifestCaveat>[];
}

export interface ManifestOptions {
  /** Whether to include the objects that controllers create. */
  generated: boolean;
  /** Includes the default ServiceAccount. Set it if the caller does not fail on an object that already exists. */
  keepsDefaultAccount?: boolean;
  /** Includes volume snapshots. Set it if the caller checks for itself whether each VolumeSnapshot still exists. */
  keepsSnapshots?: boolean;
}

/** Converts objects from a backup to manifests that are safe to apply. It also lists every object that was omitted or changed. */
export function planManifests(
  saved: readonly DecodedKey[],
  { generated, keepsDefaultAccount = false, keepsSnapshots = false }: ManifestOptions,
): ManifestPlan {
  const plan: ManifestPlan = { manifests: [], sources: [], omitted: [], caveats: [] };
  const byKey = new Map(saved.map((one) => [nameOfKey(one.key), one]));
  const generatedObjects = new GeneratedObjects(saved);
  // `byNeed` sorts objects before those that need them.
  const sorted = saved.map((one) => ({ one, key: one.key, object: one.location })).toSorted(byNeed);
  for (const { one, key, object } of sorted) {
    if (one.location === undefined) {
      plan.omitted.push({ key, object, reason: 'unreadable' });
      continue;
    }
    // A PersistentVolume that the user did not select needs a manifest only if the volume was retained. The manifest lets the restored
    // claim bind to the volume again.
    if (one.role === 'context' && !isRetained(one.stored)) continue;
    // An object with a `role` was not selected itself, so the option `generated` does not apply to it.
    const isGeneratedRequested = generated && one.role === undefined;
    const comesWithNamespace = isPublishedCa(one.location) || (!keepsDefaultAccount && isBareDefaultAccount(one));
    const isGenerated = !isGeneratedRequested && (generatedObjects.reasonOf(one) !== undefined || comesWithNamespace);
    const omission =
      isGenerated || internalReason(one.location) !== undefined ? { reason: 'generated' as const } : omissionOf(one);
    if (omission !== undefined) plan.omitted.push({ key, object, ...omission });
    else if (!keepsSnapshots && needsItsIdentity(one)) plan.omitted.push({ key, object, reason: 'snapshot' });
    else if ('object' in one.stored) {
      const manifest = cleanManifest(one.stored.object);
      const caveats = [...adjustClaim(one, manifest, byKey.get(volumeKeyOf(one) ?? '')), ...caveatsOf(one, manifest)];
      plan.manifests.push(manifest);
      plan.sources.push(one);
      plan.caveats.push(...caveats.map((caveat) => ({ key, object, ...caveat })));
    }
  }
  return plan;
}

type Finding<Reason> = Pick<ManifestNote<Reason>, 'reason' | 'detail'>;

function omissionOf(saved: SavedObject): Finding<ManifestOmission> | undefined {
  const { stored, value, role } = saved;
  // `suspected` is an encrypted object that may have been deleted as a dependent.
  if (role === 'suspected') return { reason: 'encrypted' };
  if (stored.form === 'encrypted') return { reason: 'encrypted', detail: encryptionOf(value) };
  if (stored.form === 'unreadable') return { reason: 'unreadable', detail: stored.problem };
  if (isBeingDeleted(stored)) return { reason: 'deleted-then' };
  return hasFinished(saved) ? { reason: 'finished' } : undefined;
}

/**
 * Returns whether this is a default ServiceAccount without settings. Kubernetes creates one in each new namespace, and `kubectl apply` can
 * fail if it tries to create the same account at the same time.
 */
function isBareDefaultAccount({ location, stored }: SavedObject): boolean {
  if (!isDefaultAccount(location) || !('object' in stored)) return false;
  const { apiVersion: _version, kind: _kind, metadata, ...settings } = cleanManifest(stored.object);
  const { name: _name, namespace: _namespace, ...otherMetadata } = objectIn(metadata);
  return Object.keys({ ...settings, ...otherMetadata }).length === 0;
}

/** Removes `volumeName` from a PersistentVolumeClaim whose volume was deleted with it. The claim would otherwise stay Pending for ever. */
function adjustClaim(
  claim: SavedObject,
  manifest: JsonObject,
  volume: DecodedKey | undefined,
): Finding<ManifestCaveat>[] {
  if (volumeKeyOf(claim) === undefined) return [];
  const detail = textIn(fieldAt(manifest, 'spec', 'volumeName'));
  if (volume?.stored !== undefined) {
    // If the volume is encrypted, nothing is known, so the claim stays as it is.
    if (!('object' in volume.stored)) return [];
    // The volume will exist if it was retained, or if the user selected it too.
    if (isRetained(volume.stored) || volume.role === undefined) return [{ reason: 'volume-retained', detail }];
  }
  delete objectIn(manifest['spec'])['volumeName'];
  return [{ reason: 'volume-deleted', detail }];
}

function caveatsOf({ stored, location }: SavedObject, manifest: JsonObject): Finding<ManifestCaveat>[] {
  const caveats: Finding<ManifestCaveat>[] = [];
  if (location.kind === 'Secret' && manifest['type'] === TOKEN_SECRET) caveats.push({ reason: 'token' });
  // An unknown field in the stored object may not affect the manifest. Most unknown fields are in the status, which a manifest omits.
  const hasUnknown = 'unknownFields' in stored && stored.unknownFields.length > 0;
  const field = hasUnknown ? UNKNOWN_FIELD.exec(formatJson(manifest))?.[1] : undefined;
  if (field !== undefined) caveats.push({ reason: 'unknown-field', detail: field });
  const apiVersion = textIn(manifest['apiVersion']);
  // Only built-in kinds have a `kind` in their location. A custom resource's beta version is not a sign of age.
  if (location.kind !== undefined && /alpha|beta/.test(apiVersion)) {
    caveats.push({ reason: 'old-version', detail: apiVersion });
  }
  return caveats;
}
