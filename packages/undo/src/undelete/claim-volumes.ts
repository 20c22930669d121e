import { factsOf, fieldAt, isReleased, objectIn, textIn, type StoredObject } from '@etcd-ops/kubernetes/objects';
import type { SavedObject } from './decode-key.ts';
import type { ClaimData, ClaimVolume } from './undelete-types.ts';

const CLAIMS_PATH = 'persistentvolumeclaims/';

function volumeNameOf({ stored }: SavedObject): string {
  return 'object' in stored ? textIn(fieldAt(stored.object, 'spec', 'volumeName')) : '';
}

/** Returns the etcd key of the PersistentVolume to which a PersistentVolumeClaim is bound. */
export function volumeKeyOf(claim: SavedObject): string | undefined {
  const { kind, kindPrefix } = claim.location;
  const name = kind === 'PersistentVolumeClaim' ? volumeNameOf(claim) : '';
  return name === '' ? undefined : `${kindPrefix.slice(0, -CLAIMS_PATH.length)}persistentvolumes/${name}`;
}

export function wasBound(claim: SavedObject): boolean {
  const { stored } = claim;
  return volumeNameOf(claim) !== '' && 'object' in stored && fieldAt(stored.object, 'status', 'phase') === 'Bound';
}

/**
 * Determines what happened to the data of a PersistentVolumeClaim in the backup. Its volume is `kept` (available to the claim), `deleting`,
 * `gone`, or `taken` by another claim. `unbound` means that the claim had no volume.
 * @param volume The existing PersistentVolume, or `returning` if the plan restores its object.
 */
export function judgeClaim(claim: SavedObject, volume: StoredObject | 'returning' | undefined): ClaimVolume {
  const name = volumeNameOf(claim);
  return {
    key: claim.key,
    object: claim.location,
    volume: name === '' ? undefined : name,
    data: predictClaimData(claim, volume),
  };
}

/**
 * Predicts what Kubernetes does with a restored PersistentVolumeClaim and its volume. The logic follows syncBoundClaim and syncVolume in
 * kubernetes/pkg/controller/volume/persistentvolume/pv_controller.go.
 */
function predictClaimData(claim: SavedObject, volume: StoredObject | 'returning' | undefined): ClaimData {
  if (!('object' in claim.stored)) return 'unknown';
  if (volumeNameOf(claim) === '') return 'unbound';
  if (volume === undefined) return 'gone';
  if (volume === 'returning' || !('object' in volume)) return 'unknown';
  const claimRef = objectIn(fieldAt(volume.object, 'spec', 'claimRef'));
  const { name, namespace } = claim.location;
  // Without a uid, the volume is free or reserved by name. With a uid, it is bound to exactly that claim.
  const isOurs =
    textIn(claimRef['uid']) === ''
      ? textIn(claimRef['name']) === '' || (claimRef['name'] === name && claimRef['namespace'] === namespace)
      : claimRef['uid'] === factsOf(claim.stored.object).uid;
  if (!isOurs) return 'taken';
  const isBeingReclaimed = factsOf(volume.object).isBeingDeleted || (isReleased(volume.object) && !isRetained(volume));
  return isBeingReclaimed ? 'deleting' : 'kept';
}

/** Returns true for a PersistentVolume that is kept when its claim is deleted. */
export function isRetained(volume: StoredObject): boolean {
  return 'object' in volume && fieldAt(volume.object, 'spec', 'persistentVolumeReclaimPolicy') === 'Retain';
}
