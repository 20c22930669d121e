import {
  claimOf,
  condemningPodOf,
  erasingPolicyOf,
  factsOf,
  fieldAt,
  formerPolicyOf,
  isBeingDeleted,
  isReleased,
  isVolume,
  keeping,
  locateIn,
  normalPrefix,
  removeOwnerReferences,
  returning,
  textIn,
  wasKeptLate,
  withoutDeletion,
  withPolicies,
  type JsonObject,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';
import { volumeKeyOf } from './claim-volumes.ts';
import type { ClusterEvidence } from './cluster-evidence.ts';
import { editValue, openValue, plainValue, rootOf, type DecodedKey, type SavedObject } from './decode-key.ts';
import {
  nameOfKey,
  type ClaimVolume,
  type KeptVolume,
  type LiveKey,
  type PendingDeletion,
  type ReplacedClaim,
  type UndeleteOptions,
  type UndeletePlan,
  type UndeleteStep,
} from './undelete-types.ts';
import { snapshotContentKeyOf } from './volume-snapshots.ts';

/** The workload kinds. After such a workload is deleted, its pods keep using their PersistentVolumeClaims until they have stopped. */
const WORKLOAD_KINDS = new Set<string | undefined>(['Deployment', 'StatefulSet', 'DaemonSet', 'Job', 'CronJob', 'Pod']);

interface Compared {
  saved: readonly DecodedKey[];
  live: ReadonlyMap<string, LiveKey>;
  evidence: ClusterEvidence;
  options: UndeleteOptions;
}

/**
 * Classifies a PersistentVolume. The volume is `endangered` if its reclaim policy will erase it along with its claim. The volume is `kept`
 * if etcd-ops has previously switched its reclaim policy to Retain, and still has to restore the original policy. Returns undefined if
 * there is nothing to do.
 * @param isClaimGoing True if the claim is gone or is being deleted, or if its namespace is being deleted.
 */
export function judgeVolume(volume: JsonObject, isClaimGoing: boolean): Omit<KeptVolume, 'key' | 'claim'> | undefined {
  // `former` is the policy that etcd-ops replaced with Retain. `policy` is the current one, if it erases the disk.
  const [former, policy] = [formerPolicyOf(volume), erasingPolicyOf(volume)];
  // "Kept late" means that the volume had already been released when it was switched, so its disk may be gone.
  if (former !== undefined) return { policy: former, state: 'kept', ...(wasKeptLate(volume) && { wasReleased: true }) };
  if (policy === undefined || !isClaimGoing) return undefined;
  return { policy, state: 'endangered', ...(isReleased(volume) && { wasReleased: true }) };
}

/** Returns true for the PersistentVolumeClaim of an ephemeral volume, whose data is meant to be deleted with its pod. */
export function isScratchClaim(claim: JsonObject): boolean {
  // A pod also owns a claim that a StatefulSet's scale-down has given to it, which `condemningPodOf` detects.
  return (
    factsOf(claim).owners.some(({ kind, isController }) => kind === 'Pod' && isController) &&
    condemningPodOf(claim) === undefined
  );
}

/** Describes a PersistentVolumeClaim that was deleted and created again under the same name, and is not bound to its old volume. */
export function replacementOf(key: string, old: JsonObject, current: JsonObject | undefined): ReplacedClaim[] {
  if (current === undefined || factsOf(current).isBeingDeleted) return [];
  const [volume, newVolume] = [
    textIn(fieldAt(old, 'spec', 'volumeName')),
    textIn(fieldAt(current, 'spec', 'volumeName')),
  ];
  return volume === newVolume ? [] : [{ key, volume, ...(newVolume !== '' && { newVolume }) }];
}

/**
 * Prevents the deletion of a PersistentVolumeClaim whose StatefulSet was scaled down with `whenScaled: Delete`. The scale-down makes the
 * stopping pod the owner of the claim, so Kubernetes would delete the claim together with the pod. Returns the unencrypted claim without
 * that owner reference.
 */
export function reprieveClaim(
  saved: SavedObject,
  current: LiveKey | undefined,
  { overwrite, encryption }: UndeleteOptions,
): { plain: Buffer } | undefined {
  if (!overwrite || current === undefined || saved.location.kind !== 'PersistentVolumeClaim') return undefined;
  const live = { value: current.value, ...openValue(saved.key, current.value, encryption) };
  if (!('object' in live.stored && 'object' in saved.stored) || isBeingDeleted(live.stored)) return undefined;
  return isCondemnedSince(saved.stored.object, live.stored.object)
    ? { plain: removeOwnerReferences(plainValue(live))! }
    : undefined;
}

/** Returns whether a StatefulSet's scale-down since the backup has made a stopping pod the owner of this PersistentVolumeClaim. */
export function isCondemnedSince(old: JsonObject, current: JsonObject): boolean {
  return condemningPodOf(current) !== undefined && condemningPodOf(old) === undefined;
}

/** Updates the reported state of each PersistentVolumeClaim's data, using what is known about the claim's volume. */
export function withVolumeStates(claims: readonly ClaimVolume[], volumes: readonly KeptVolume[]): ClaimVolume[] {
  const byClaim = new Map(volumes.map((one) => [one.claim, one]));
  return claims.map((one) => {
    const volume = byClaim.get(nameOfKey(one.key));
    if (volume === undefined || (one.data !== 'kept' && one.data !== 'deleting')) return one;
    if (volume.state === 'endangered') return { ...one, data: 'deleting' };
    return { ...one, data: volume.wasReleased === true ? 'unknown' : 'kept' };
  });
}

/**
 * Marks the PersistentVolumeClaims that are being deleted, but are still in use by the stopping pods of a deleted workload. The undelete
 * waits until those claims are gone, and then restores them. If the undelete restored the workload first, the workload's controller would
 * replace them with empty claims.
 */
export function withAwaitedClaims(
  pending: readonly PendingDeletion[],
  created: readonly ObjectLocation[],
): PendingDeletion[] {
  const namespacesWithNewWorkloads = new Set(
    created.flatMap(({ kind, namespace }) => (WORKLOAD_KINDS.has(kind) ? (namespace ?? []) : [])),
  );
  return pending.map((one) =>
    one.action === 'leave' && namespacesWithNewWorkloads.has(one.object.namespace ?? '')
      ? { ...one, action: 'await' }
      : one,
  );
}

/**
 * Protects disks during an undelete. This class finds the volumes whose reclaim policy must be switched to Retain until their claims are
 * restored. For each claim or volume that is being deleted, it also decides whether to cancel the deletion, wait for it, or do nothing.
 */
export class VolumePlanner {
  /**
   * The state of the running cluster as the rest of the plan should see it. In this view, the deletions that will be cancelled are already
   * cancelled, and the volumes that were switched to Retain have their original reclaim policy.
   */
  readonly live: ReadonlyMap<string, LiveKey>;
  readonly #input: Compared;
  readonly #volumes = new Map<string, KeptVolume>();
  readonly #pending = new Map<string, PendingDeletion>();
  readonly #edited = new Map<string, LiveKey>();
  readonly #replaced: ReplacedClaim[] = [];
  #savedUids: Set<string> | undefined;

  constructor(input: Compared) {
    this.#input = input;
    for (const one of input.saved) {
      if (one.location === undefined || !('object' in one.stored)) continue;
      if (isVolume(one.location)) this.#considerVolume(one, one.stored.object);
      // A VolumeSnapshot and its content are treated like a claim and its volume.
      const isClaim = one.location.kind === 'PersistentVolumeClaim' || snapshotContentKeyOf(one) !== undefined;
      if (isClaim && isToBeRestored(one)) this.#considerClaim(one, one.stored.object);
    }
    this.live = this.#edited.size === 0 ? input.live : new Map([...input.live, ...this.#edited]);
  }

  /**
   * Completes an undelete plan that was computed from the cluster state in `live`. Adds what must be done about volumes and pending
   * deletions.
   */
  complete(plan: UndeletePlan): UndeletePlan {
    const steps = plan.steps.map((step) =>
      step.object && isVolume(step.object) ? this.#withRetainPolicy(step) : step,
    );
    const created = steps.flatMap(({ action, object }) => (action === 'create' ? (object ?? []) : []));
    const pendingDeletions = withAwaitedClaims([...this.#pending.values()], created);
    const volumes = [...this.#volumes.values()];
    const claims = withVolumeStates(plan.claims, volumes);
    return { ...plan, steps, claims, volumes, pendingDeletions, replacedClaims: this.#replaced };
  }

  /** Notes a pending deletion of the claim, and whether its volume is in danger. `old` is the claim in the backup. */
  #considerClaim(claim: SavedObject, old: JsonObject): void {
    const { uid, owners } = factsOf(old);
    const volumeKey = volumeKeyOf(claim) ?? snapshotContentKeyOf(claim) ?? '';
    const volume = this.#liveObjectAt(volumeKey);
    const [claimKey, { kind, namespace }] = [nameOfKey(claim.key), claim.location];
    const root = rootOf(claim.location, this.#input.options.registryPrefixes.map(normalPrefix));
    const current = this.#liveObjectAt(claimKey);
    const namespaceObject = this.#liveObjectAt(`${root}/namespaces/${namespace}`);
    const isNamespaceTerminating = namespaceObject !== undefined && factsOf(namespaceObject).isBeingDeleted;
    if (isScratchClaim(old)) return;
    // A claim's deletion cannot be cancelled while its namespace is being deleted, because the namespace controller would delete the claim
    // again.
    const isClaimInLiveNamespace = kind === 'PersistentVolumeClaim' && !isNamespaceTerminating;
    if (isClaimInLiveNamespace) this.#notePending(claim, old);
    const location = locateIn(volumeKey, this.#input.options.registryPrefixes);
    const boundClaim = volume && location && claimOf(volume, location);
    // The rest applies only if the volume exists and still refers to this claim.
    if (volume === undefined || boundClaim?.key !== claimKey) return;
    if (isClaimInLiveNamespace) this.#replaced.push(...replacementOf(claimKey, old, current));
    const now = current && factsOf(current);
    const hasLostOwner =
      owners.length > 0 && now?.owners.some((one) => this.#input.evidence.ownerUids.has(one.uid)) === false;
    // The backed-up claim is gone, has been replaced, or will be deleted by Kubernetes.
    const isClaimGoing =
      now === undefined ||
      now.uid !== uid ||
      now.isBeingDeleted ||
      isCondemnedSince(old, current!) ||
      isNamespaceTerminating ||
      (hasLostOwner && now.owners.length > 0);
    const verdict = judgeVolume(volume, isClaimGoing && boundClaim.uid === uid);
    if (verdict !== undefined) this.#volumes.set(volumeKey, { key: volumeKey, claim: claimKey, ...verdict });
  }

  /** Notes a pending deletion of the volume, and a switch to Retain that an earlier run has left in place. */
  #considerVolume(saved: SavedObject, old: JsonObject): void {
    const key = nameOfKey(saved.key);
    const current = this.#liveObjectAt(key);
    if (current === undefined) return;
    // Do not cancel the deletion of a released volume, because its provisioner may already have erased the disk.
    const isErased = wasKeptLate(current) || (isReleased(current) && erasingPolicyOf(current) !== undefined);
    if (!isErased && saved.location.kind === 'PersistentVolume') this.#notePending(saved, old);
    const [former, claim] = [formerPolicyOf(current), claimOf(current, saved.location)];
    if (former === undefined || claim === undefined) return;
    if (isToBeRestored(saved)) this.#volumes.set(key, { key, claim: claim.key, ...judgeVolume(current, false)! });
    // The plan sees the volume with its original policy, so that the switch does not count as a change since the backup.
    if (formerPolicyOf(old) === undefined) {
      this.#editView(key, (plain) => withPolicies(plain, returning(former)));
    }
  }

  /** If this same object is being deleted, decides whether the deletion is cancelled. */
  #notePending({ key: bytes, location: object }: SavedObject, old: JsonObject): void {
    const { options, evidence, saved } = this.#input;
    const key = nameOfKey(bytes);
    const current = this.#liveObjectAt(key);
    const now = current && factsOf(current);
    if (now === undefined || !now.isBeingDeleted || now.uid !== factsOf(old).uid) return;
    this.#savedUids ??= new Set(
      saved.flatMap((one) =>
        isToBeRestored(one) && one.stored !== undefined && 'object' in one.stored ? factsOf(one.stored.object).uid : [],
      ),
    );
    const hasOwner = now.owners.some(({ uid }) => evidence.ownerUids.has(uid) || this.#savedUids!.has(uid));
    const [lostOwnerReference] = hasOwner ? [] : now.owners;
    // Without an owner, the garbage collector would delete the object again, unless `orphans` allows removing the reference.
    const cancels = options.cancelDeletion === true && (lostOwnerReference === undefined || options.orphans);
    const lostOwner = lostOwnerReference && `${lostOwnerReference.kind} ${lostOwnerReference.name}`;
    this.#pending.set(key, { key, object, action: cancels ? 'cancel' : 'leave', ...(lostOwner && { lostOwner }) });
    if (cancels) this.#editView(key, withoutDeletion);
  }

  /**
   * Changes a planned write of a PersistentVolume so that the volume gets the reclaim policy Retain. With the original policy, Kubernetes
   * could see the restored volume before its claim is restored, and would then release and erase the volume.
   */
  #withRetainPolicy(step: UndeleteStep): UndeleteStep {
    const { saved, options } = this.#input;
    const key = nameOfKey(step.key);
    const { stored } = openValue(key, step.value, options.encryption);
    if (!('object' in stored)) return step;
    const claim = claimOf(stored.object, step.object!);
    const policy = erasingPolicyOf(stored.object) ?? formerPolicyOf(stored.object);
    // The volume is safe if its policy erases nothing, or if it is not bound to a particular claim.
    if (policy === undefined || claim === undefined || claim.uid === '') return step;
    // A volume that is not yet known is protected only if it is being created, and its disk has not been erased.
    if (!this.#volumes.has(key)) {
      const hasDisk = saved.every(
        (one) => one.key !== step.key || one.location === undefined || one.ending !== 'erased',
      );
      if (step.action !== 'create' || !hasDisk) return step;
      this.#volumes.set(key, { key, claim: claim.key, policy, state: 'kept' });
    }
    // `keeping` returns the policy Retain, together with a record of the original policy.
    const policies = keeping(policy, this.#volumes.get(key)!.wasReleased);
    return { ...step, value: editValue(step, options.encryption, (plain) => withPolicies(plain, policies)) };
  }

  #liveObjectAt(key: string): JsonObject | undefined {
    const current = this.#input.live.get(key);
    const stored = current && openValue(key, current.value, this.#input.options.encryption).stored;
    return stored !== undefined && 'object' in stored ? stored.object : undefined;
  }

  /** Changes an object in the view `live`. Nothing is written to the cluster. */
  #editView(name: string, edit: (plain: Buffer) => Buffer): void {
    const current = this.#edited.get(name) ?? this.#input.live.get(name)!;
    const value = editValue(
      { key: Buffer.from(name, 'latin1'), value: current.value },
      this.#input.options.encryption,
      edit,
    );
    this.#edited.set(name, { ...current, value });
  }
}

/** True for a key that is to be restored, and false for one that was read only for information. */
function isToBeRestored({ role }: DecodedKey): boolean {
  return role === undefined || role === 'implied' || role === 'outside';
}
