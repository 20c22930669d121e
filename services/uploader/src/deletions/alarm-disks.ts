import { condemningPodOf, fieldAt, textIn } from '@etcd-ops/kubernetes/objects';
import { isScratchClaim, judgeVolume } from '@etcd-ops/undo/undelete';
import type { Disk, TrackedAlarm } from './accident.ts';
import type { ClusterReads } from './cluster-reads.ts';
import { isLiveObject, readObjects } from './read-objects.ts';

/** The maximum number of disks (claims with their volumes) in a deletion alarm, because the alarm must fit into a NATS message. */
export const DISKS_MAX = 100;
/**
 * The placeholder for the name of a PersistentVolume, used if the name cannot be read because the PersistentVolumeClaim is encrypted. The
 * volume's state cannot be checked then, so only an undelete resolves the deletion alarm.
 */
export const UNKNOWN_VOLUME = '';
/** Matches the end of a PersistentVolumeClaim's key, and captures its namespace. */
const CLAIM_PATH = /persistentvolumeclaims\/([^/]+)\/[^/]+$/;

export interface DiskState {
  /** True if the PersistentVolumeClaim is bound to this PersistentVolume again, and neither is being deleted. */
  isBack: boolean;
  /**
   * The state of the volume. It is `safe` if it is not being erased, and `lost` if it is gone. It is `replaced` if it still exists, but the
   * claim no longer refers to it. It is undefined if Kubernetes is about to erase it.
   */
  now: 'safe' | 'lost' | 'replaced' | undefined;
  /** The reclaim policy under which Kubernetes would erase the volume. It stays set even if the policy was changed later to keep it. */
  policy: string | undefined;
}

export function volumeKeyOfDisk({ claim, volume }: Disk): string {
  return claim.replace(CLAIM_PATH, () => `persistentvolumes/${volume}`);
}

/** Reads which volumes some PersistentVolumeClaims were bound to at a revision. Ephemeral volumes are left out. */
export async function readDisks(cluster: ClusterReads, claims: readonly string[], revision: number): Promise<Disk[]> {
  const keys = [...new Set(claims)].slice(0, DISKS_MAX);
  const disks = (await readObjects(cluster, keys, revision)).flatMap((claim, index) => {
    // `readObjects` gives `unknown` for an object that it cannot read, and undefined for one that does not exist.
    if (typeof claim !== 'object' || isScratchClaim(claim)) return [];
    const volume = textIn(fieldAt(claim, 'spec', 'volumeName'));
    // A claim that was never bound has no volume name.
    return volume === '' ? [] : { claim: keys[index]!, volume };
  });
  const volumes = await readObjects(cluster, disks.map(volumeKeyOfDisk), revision);
  return disks.filter((_, index) => typeof volumes[index] === 'object');
}

/** Merges lists of disks, and keeps the first entry for each claim. */
export function joinDisks(...lists: (readonly Disk[] | undefined)[]): Pick<TrackedAlarm, 'disks'> {
  const byClaim = Map.groupBy(
    lists.flatMap((list) => list ?? []),
    ({ claim }) => claim,
  );
  return byClaim.size === 0 ? {} : { disks: [...byClaim.values()].map(([first]) => first!).slice(0, DISKS_MAX) };
}

/** Returns the current state of each disk, or undefined for a disk whose state cannot be read from the cluster. */
export async function readDiskStates(
  cluster: ClusterReads,
  disks: readonly Disk[],
): Promise<(DiskState | undefined)[]> {
  const keys = disks.flatMap((disk) => [
    disk.claim,
    volumeKeyOfDisk(disk),
    disk.claim.replace(CLAIM_PATH, 'namespaces/$1'),
  ]);
  // Revision 0 reads the current state. Each disk has three keys: its claim, its volume and its namespace.
  const objects = await readObjects(cluster, keys, 0);
  return disks.map((disk, index) => {
    const [claim, volume, namespace] = objects.slice(3 * index, 3 * index + 3);
    if (claim === 'unknown' || volume === 'unknown' || disk.volume === UNKNOWN_VOLUME) return undefined;
    if (volume === undefined) return { isBack: false, now: 'lost', policy: undefined };
    const isReplaced = claim !== undefined && fieldAt(claim, 'spec', 'volumeName') !== disk.volume;
    const isBeingDeleted = [claim, volume, namespace].some((one) => typeof one === 'object' && !isLiveObject(one));
    // After a StatefulSet is scaled down, a terminating pod can own the PersistentVolumeClaim. Such a claim does not count as recovered,
    // because it will be deleted with that pod.
    const isBack = claim !== undefined && !isReplaced && !isBeingDeleted && condemningPodOf(claim) === undefined;
    // The second argument says whether the volume has lost its claim. `endangered` means that Kubernetes will erase it.
    const { state, policy } = judgeVolume(volume, !isBack) ?? {};
    return { isBack, policy, now: state === 'endangered' ? undefined : isReplaced ? 'replaced' : 'safe' };
  });
}
