import { condemningPodOf, fieldAt, textIn } from '@etcd-ops/kubernetes/objects';
import { isScratchClaim, judgeVolume } from '@etcd-ops/undo/undelete';
import type { Disk, Standing } from './accident.ts';
import type { ClusterReads } from './cluster-reads.ts';
import { isStaying, readObjects } from './read-objects.ts';

/** An alarm must fit into a message. */
export const DISKS_MAX = 100;
/** Stands for the volume of an encrypted claim. Its state stays unknown, so only an undelete ends its alarm. */
export const UNKNOWN_VOLUME = '';
const CLAIM_PATH = /persistentvolumeclaims\/([^/]+)\/[^/]+$/;

export interface DiskState {
  /** The claim has this volume, and nothing is about to take either. */
  isBack: boolean;
  /** Undefined: Kubernetes is about to erase it. */
  now: 'safe' | 'lost' | 'replaced' | undefined;
  /** The erasing policy that it has, or had before it was kept. */
  policy: string | undefined;
}

export function volumeKeyOfDisk({ claim, volume }: Disk): string {
  return claim.replace(CLAIM_PATH, () => `persistentvolumes/${volume}`);
}

/** Returns the disks that some claims had at a revision, apart from those of ephemeral volumes. */
export async function disksOf(cluster: ClusterReads, claims: readonly string[], revision: number): Promise<Disk[]> {
  const keys = [...new Set(claims)].slice(0, DISKS_MAX);
  const disks = (await readObjects(cluster, keys, revision)).flatMap((claim, index) => {
    if (typeof claim !== 'object' || isScratchClaim(claim)) return [];
    const volume = textIn(fieldAt(claim, 'spec', 'volumeName'));
    return volume === '' ? [] : { claim: keys[index]!, volume };
  });
  const volumes = await readObjects(cluster, disks.map(volumeKeyOfDisk), revision);
  return disks.filter((_, index) => typeof volumes[index] === 'object');
}

export function joinDisks(...lists: (readonly Disk[] | undefined)[]): Pick<Standing, 'disks'> {
  const byClaim = Map.groupBy(
    lists.flatMap((list) => list ?? []),
    ({ claim }) => claim,
  );
  return byClaim.size === 0 ? {} : { disks: [...byClaim.values()].map(([first]) => first!).slice(0, DISKS_MAX) };
}

/** Returns the present state of each disk, or undefined where the cluster does not tell. */
export async function readDiskStates(
  cluster: ClusterReads,
  disks: readonly Disk[],
): Promise<(DiskState | undefined)[]> {
  const keys = disks.flatMap((disk) => [
    disk.claim,
    volumeKeyOfDisk(disk),
    disk.claim.replace(CLAIM_PATH, 'namespaces/$1'),
  ]);
  const seen = await readObjects(cluster, keys, 0);
  return disks.map((disk, index) => {
    const [claim, volume, namespace] = seen.slice(3 * index, 3 * index + 3);
    if (claim === 'unknown' || volume === 'unknown' || disk.volume === UNKNOWN_VOLUME) return undefined;
    if (volume === undefined) return { isBack: false, now: 'lost', policy: undefined };
    const isReplaced = claim !== undefined && fieldAt(claim, 'spec', 'volumeName') !== disk.volume;
    const isGoing = [claim, volume, namespace].some((one) => typeof one === 'object' && !isStaying(one));
    const isBack = claim !== undefined && !isReplaced && !isGoing && condemningPodOf(claim) === undefined;
    const { state, policy } = judgeVolume(volume, !isBack) ?? {};
    return { isBack, policy, now: state === 'endangered' ? undefined : isReplaced ? 'replaced' : 'safe' };
  });
}
