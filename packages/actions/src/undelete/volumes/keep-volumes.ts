import { keyBytes, pollUntil, systemClock, type Clock } from '@etcd-ops/core';
import {
  claimOf,
  condemningPodOf,
  erasingPolicyOf,
  factsOf,
  formerPolicyOf,
  isBound,
  isReleased,
  keeping,
  locateIn,
  REGISTRY_PREFIX,
  returning,
  volumeNameOf,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';
import { eachOf } from '../api-server/object-paths.ts';
import type { UndeleteResult } from '../undelete-result.ts';
import type { VolumeAccess } from './volume-access.ts';

/** Maximum number of attempts for one write. Each conflict means that a controller wrote the object at the same time. */
const ATTEMPTS_MAX = 8;
/**
 * How long to wait for a PersistentVolumeClaim to be bound. Kubernetes binds a claim as soon as it sees the claim, and rechecks all volumes
 * every 15 s (`--pvclaimbinder-sync-period`).
 */
const BINDING_MS_MAX = 60_000;
const BINDING_POLL_MS = 500;

/** The part of a plan or an outcome that is about volumes. */
export type VolumeReport = Pick<
  UndeleteResult,
  'volumes' | 'pendingDeletions' | 'claims' | 'gitOps' | 'replacedClaims' | 'registryPrefixes'
>;
type Volume = NonNullable<VolumeReport['volumes']>[number];
type Pending = NonNullable<VolumeReport['pendingDeletions']>[number];

export interface VolumeContext {
  access: VolumeAccess;
  signal?: AbortSignal | undefined;
  clock?: Pick<Clock, 'now' | 'sleep'>;
}

/** Returns whether the plan of an undelete or a rollback changes any volumes. It may do so even if it restores no key. */
export function hasVolumeWork({ volumes = [], pendingDeletions = [] }: VolumeReport): boolean {
  return volumes.length > 0 || pendingDeletions.some(({ action }) => action === 'cancel');
}

/**
 * Sets the reclaim policy of the endangered volumes to Retain. It then cancels the deletions that are still in progress, if the request
 * allows it. A volume is `endangered` if its PersistentVolumeClaim is deleted and its reclaim policy would erase the disk. Afterwards, the
 * volume's state is `kept`, or `lost` if the volume was already gone.
 */
export async function keepVolumes<Report extends VolumeReport>(
  report: Report,
  request: { cancelDeletion?: boolean; orphans?: boolean },
  { access }: VolumeContext,
): Promise<Report> {
  const volumes = structuredClone(report.volumes);
  const pendingDeletions = structuredClone(report.pendingDeletions);
  await eachOf(volumes?.filter(({ state }) => state === 'endangered') ?? [], async (one) => {
    Object.assign(one, await retainVolume(locate(one.key, report), access));
  });
  // An object whose owner is gone can be kept only as an orphan, which needs its own confirmation.
  const mayCancel = ({ lostOwner }: Pending): boolean =>
    request.cancelDeletion === true && (lostOwner === undefined || request.orphans === true);
  await eachOf(pendingDeletions?.filter(mayCancel) ?? [], async (one) => {
    const isCancelled = await cancelPendingDeletion(
      locate(one.key, report),
      { orphans: one.lostOwner !== undefined },
      access,
    );
    one.action = isCancelled ? 'cancelled' : 'missed';
  });
  return { ...report, ...(volumes && { volumes }), ...(pendingDeletions && { pendingDeletions }) };
}

/** Sets one volume's policy to Retain, and retries after a conflict. If that fails, the volume stays `endangered`. */
async function retainVolume(
  location: ObjectLocation,
  access: VolumeAccess,
): Promise<Pick<Volume, 'state' | 'wasReleased'>> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const volume = await access(location);
    if (volume === undefined) return { state: 'lost' };
    if (volume === 'unreadable') break;
    const policy = erasingPolicyOf(volume.object);
    // The volume's policy does not erase the disk, so there is nothing to change.
    if (policy === undefined) return { state: 'kept' };
    const wasReleased = isReleased(volume.object);
    if (await volume.setPolicies(keeping(policy, wasReleased))) {
      return { state: 'kept', ...(wasReleased && { wasReleased }) };
    }
  }
  return { state: 'endangered' };
}

/** Returns whether the object exists and is no longer being deleted. Conflicting writes are retried. */
async function cancelPendingDeletion(
  location: ObjectLocation,
  options: { orphans: boolean },
  access: VolumeAccess,
): Promise<boolean> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const found = await access(location);
    if (found === undefined || found === 'unreadable') return false;
    if (!factsOf(found.object).isBeingDeleted || (await found.cancelDeletion(options))) return true;
  }
  return false;
}

/**
 * Waits until Kubernetes has bound the protected volumes to their claims, and then restores their original reclaim policies. A volume keeps
 * the policy Retain if its claim was not restored, if GitOps may prune the claim again, or if its disk may be gone.
 */
export async function returnVolumes<Report extends VolumeReport>(
  report: Report,
  context: VolumeContext,
): Promise<Report> {
  const { access, signal, clock = systemClock } = context;
  if (report.volumes === undefined) return report;
  const volumes = structuredClone(report.volumes);
  let waiting = volumes.filter(({ state }) => state === 'kept');
  const restorePolicies = async (): Promise<boolean> => {
    const unbound: Volume[] = [];
    await eachOf(waiting, async (one) => {
      const outcome = await restorePolicy(one, report, access);
      if (outcome === 'unbound') unbound.push(one);
      else if (outcome === 'bound-and-kept') one.isBound = true;
      else one.state = outcome;
    });
    waiting = unbound;
    return waiting.length === 0;
  };
  await pollUntil(restorePolicies, { everyMs: BINDING_POLL_MS, timeoutMs: BINDING_MS_MAX, signal, clock });
  const byClaim = new Map(volumes.map((one) => [one.claim, one]));
  // Update what the report says about each claim's data from the final state of its volume.
  const claims = report.claims?.map((one) => {
    const { state, wasReleased } = byClaim.get(one.key) ?? {};
    if (state === 'lost') return { ...one, data: 'gone' as const };
    if (state === 'kept' && wasReleased === true) return { ...one, data: 'unknown' as const };
    return (state === 'bound' || state === 'kept') && one.data === 'deleting' ? { ...one, data: 'kept' as const } : one;
  });
  return { ...report, volumes, ...(claims && { claims }) };
}

/**
 * Restores a volume's original reclaim policy once the volume is bound to its claim. The result is one of:
 * - `bound`: the policy was restored.
 * - `unbound`: the caller should try again later.
 * - `kept`: the claim is not safely restored, so the policy stays Retain.
 * - `bound-and-kept`: the volume is bound, but the policy stays Retain.
 */
async function restorePolicy(
  { key, keptFrom, wasReleased }: Volume,
  report: VolumeReport,
  access: VolumeAccess,
): Promise<Volume['state'] | 'unbound' | 'bound-and-kept'> {
  const location = locate(key, report);
  const volume = await access(location);
  if (volume === undefined) return 'lost';
  if (volume === 'unreadable') return 'kept';
  const boundClaim = claimOf(volume.object, location);
  if (boundClaim === undefined) return 'kept';
  const [claim, namespace] = [
    await access(locate(boundClaim.key, report)),
    await access(locate(boundClaim.namespaceKey, report)),
  ];
  if (typeof claim !== 'object') return 'kept'; // The claim is missing or unreadable.
  const isAnyTerminating = [volume, claim, namespace].some(
    (one) => typeof one === 'object' && factsOf(one.object).isBeingDeleted,
  );
  const { uid } = factsOf(claim.object);
  // An empty uid means that the volume is reserved for the claim by name, and is not bound yet.
  const isClaimOfVolume = volumeNameOf(claim.object) === location.name && [uid, ''].includes(boundClaim.uid);
  if (isAnyTerminating || !isClaimOfVolume || condemningPodOf(claim.object) !== undefined) return 'kept';
  if (boundClaim.uid !== uid || !isBound(volume.object)) return 'unbound';
  // `formerPolicy` is the policy from before Retain was set. It is undefined if the policy was not changed.
  const formerPolicy = formerPolicyOf(volume.object);
  if (formerPolicy !== undefined && (keptFrom !== undefined || wasReleased === true)) return 'bound-and-kept';
  return formerPolicy === undefined || (await volume.setPolicies(returning(formerPolicy))) ? 'bound' : 'unbound';
}

function locate(key: string, { registryPrefixes = [REGISTRY_PREFIX] }: VolumeReport): ObjectLocation {
  return locateIn(keyBytes(key).toString('latin1'), registryPrefixes)!;
}
