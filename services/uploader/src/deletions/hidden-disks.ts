import type { VitalLoss } from './accident.ts';
import type { ClusterReads } from './cluster-reads.ts';
import { patternOfName } from './ignored-names.ts';

/**
 * Returns the deleted PersistentVolumeClaims that may have caused the loss of a disk, in a cluster with encryption at rest. Encryption
 * leaves only keys and revisions readable, so every claim is returned, except the claims of ephemeral volumes. A claim is taken to be
 * ephemeral if it is named `<pod>-<volume>` and that pod existed when the claim was created. `began` is the revision at which a deletion
 * began.
 *
 * An encrypted claim is seen only when it is removed, after its pod has stopped. If `alarmsPerHourMax` has been reached, the accident may
 * therefore raise no alarm until then. If the accident has already raised an alarm, the late removal can raise a second one.
 */
export async function findEncryptedClaims(claims: readonly VitalLoss[], cluster: ClusterReads): Promise<VitalLoss[]> {
  const endangered: VitalLoss[] = [];
  for (const one of claims) {
    const { key, began, registry, location } = one;
    const [claim] = (await cluster.read([{ key, revision: began - 1 }])) ?? [];
    const words = location.name.split('-');
    // The pod's name may itself contain dashes, so try every prefix of the claim's name: `a-b-c` gives `a` and `a-b`.
    const possiblePods = words.slice(1).map((_, index) => ({
      key: `${registry}/pods/${location.namespace}/${words.slice(0, index + 1).join('-')}`,
      revision: claim?.createRevision ?? began - 1,
    }));
    if (possiblePods.length > 0 && (await cluster.read(possiblePods))?.some((pod) => pod !== undefined) === true) {
      continue;
    }
    // The creation time of the PersistentVolumeClaim is encrypted, so treat a claim with a generated name as recently created. Remove a
    // StatefulSet's ordinal from the name first, because the ordinal would make the name look generated.
    const isYoung = patternOfName(location.name.replace(/-\d{1,2}$/, '')).isGenerated;
    endangered.push({ ...one, claim: key, isYoung });
  }
  return endangered;
}

/**
 * Returns the deleted PersistentVolumes of a cluster with encryption at rest, if the cluster now has more PersistentVolumeClaims than
 * volumes. Normal clean-up never leaves more claims than volumes, because a provisioner deletes a volume only after its claim.
 */
export async function findEncryptedVolumes(volumes: readonly VitalLoss[], cluster: ClusterReads): Promise<VitalLoss[]> {
  const lastDeleted = volumes.reduce<VitalLoss | undefined>(
    (one, other) => (other.began > (one?.began ?? 0) ? other : one),
    undefined,
  );
  if (lastDeleted === undefined) return [];
  const count = (plural: string, revision: number) => cluster.count(`${lastDeleted.registry}/${plural}/`, revision);
  const [claimCount, volumeCount] = [
    await count('persistentvolumeclaims', lastDeleted.began),
    await count('persistentvolumes', lastDeleted.began),
  ];
  if (claimCount === undefined || volumeCount === undefined) return [];
  // If there were fewer PersistentVolumes than PersistentVolumeClaims even before the deletion, some claims are pending. The counts then
  // prove nothing.
  return volumeCount < claimCount && volumeCount + volumes.length >= claimCount ? [...volumes] : [];
}
