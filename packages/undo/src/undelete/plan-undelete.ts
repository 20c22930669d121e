import {
  factsOf,
  isBeingDeleted,
  readStoredObject,
  removeOwnerReferences,
  withoutCompression,
} from '@etcd-ops/kubernetes/objects';
import { chooseSealing, seal, type Sealing } from './choose-encryption.ts';
import { judgeClaim, volumeKeyOf, wasBound } from './claim-volumes.ts';
import { encryptionOf, type ClusterEvidence } from './cluster-evidence.ts';
import { compareWithLive } from './compare-live.ts';
import { Containers, isNamespaceOrCrd } from './containers.ts';
import { adopterOf, GeneratedObjects, internalReason, isHistory, isPublishedCa } from './generated-objects.ts';
import { reachesBeyond } from './blocked-namespace.ts';
import { firstRisk } from './judge-object.ts';
import { openValue, plainValue, type SavedObject, type DecodedKey } from './decode-key.ts';
import { hasFinished, isOver } from './object-endings.ts';
import { reprieveClaim, VolumePlanner } from './plan-volumes.ts';
import { resolveOwners, type Candidate, type Returning } from './resolve-owners.ts';
import { inOneVersion } from './storage-version.ts';
import {
  nameOfKey,
  type ClaimVolume,
  type LiveKey,
  type SavedKey,
  type LeftOutCause,
  type UndeleteOptions,
  type UndeletePlan,
  type UndeleteStep,
} from './undelete-types.ts';
import { isLostSnapshot, snapshotContentKeyOf } from './volume-snapshots.ts';
import { delayBehindOwners, earliestEncrypted, putInOrder, WORKLOADS } from './write-order.ts';

/**
 * An undelete writes objects in stages, owners before dependents. The owners of an encrypted object are unknown, so the object is postponed
 * to a stage after all objects that might own it. This constant limits how often an object is postponed. Each postponement adds two stages,
 * and two seconds, to the undelete.
 */
const DELAYS_MAX = 2;

export interface PlanInput {
  /** The selected keys at the chosen point in time, and the objects related to them. */
  saved: readonly DecodedKey[];
  /**
   * The current state of the saved keys, and of the objects that they need, indexed by {@link nameOfKey}. Keys that do not exist have no
   * entry.
   */
  live: ReadonlyMap<string, LiveKey>;
  evidence: ClusterEvidence;
  options: UndeleteOptions;
  compare?: typeof compareWithLive;
}

/**
 * An object that can be restored, provided that its owners are not gone. The owners are checked later. `sealing` says how to encrypt the
 * object.
 */
interface Wanted extends Candidate {
  saved: SavedObject;
  /** The state of the key in the running cluster, or undefined if the object is to be created. */
  today: LiveKey | undefined;
  sealing: Sealing;
  isGenerated: boolean;
}

/**
 * Compares the keys of a past revision with the running cluster. Each key becomes a write step, is already `present`, or is `leftOut` with
 * a reason. Steps are grouped into *stages*, which are written one after the other, owners before dependents. The function does no I/O.
 */
export function planUndelete(input: PlanInput): UndeletePlan {
  const ownerless = new Set<SavedObject>();
  const volumes = new VolumePlanner(input);
  for (let skipsTerminating = false; ;) {
    // Planning may show that a namespace or CRD cannot be restored because its owner is gone. The objects that need that namespace or CRD
    // must then be planned again.
    const ownerlessBefore = ownerless.size;
    const plan: UndeletePlan = new Planner({ ...input, live: volumes.live }, ownerless, { skipsTerminating }).plan();
    if (ownerless.size !== ownerlessBefore) continue;
    // If namespaces are terminating, the undelete normally waits for them. But if it also writes to other namespaces, it plans once more
    // without the terminating ones.
    if (skipsTerminating) return volumes.complete({ ...plan, skipsTerminating });
    const [objects, terminating] = [plan.steps.map(({ object }) => object), plan.terminatingNamespaces];
    skipsTerminating = terminating.length > 0 && reachesBeyond(objects, terminating);
    if (!skipsTerminating) return volumes.complete(plan);
  }
}

class Planner {
  readonly #input: PlanInput;
  /** The namespaces and CRDs whose owners are gone. The set is shared between the planning attempts. */
  readonly #ownerless: Set<SavedObject>;
  readonly #containers: Containers;
  readonly #generated: GeneratedObjects;
  readonly #plan: UndeletePlan = { steps: [], present: [], leftOut: [], claims: [], terminatingNamespaces: [] };

  constructor(input: PlanInput, ownerless: Set<SavedObject>, waiting: { skipsTerminating: boolean }) {
    this.#input = input;
    this.#ownerless = ownerless;
    this.#containers = new Containers(input.live, input.options, waiting);
    this.#generated = new GeneratedObjects(input.saved);
  }

  plan(): UndeletePlan {
    const { saved, evidence, options } = this.#input;
    const objects: SavedObject[] = [];
    for (const one of saved) {
      if (one.location === undefined) this.#planPlainKey(one);
      else if (one.role !== 'context') objects.push(one);
    }
    const namespacesAndCrdsFirst = [
      ...objects.filter(isNamespaceOrCrd),
      ...objects.filter((one) => !isNamespaceOrCrd(one)),
    ];
    // 1. Judge each object on its own.
    const wanted = this.#withHistory(namespacesAndCrdsFirst.flatMap((one) => this.#consider(one) ?? []));
    // 2. Find the objects whose owners exist or are restored too (`returning`), and their stages.
    const resolve = () => resolveOwners(wanted, { evidence, orphans: options.orphans });
    let { returning, leftOut } = resolve();
    for (let delays = 0; delays < DELAYS_MAX && delayBehindOwners(returning); delays++) {
      ({ returning, leftOut } = resolve());
    }
    // 3. Report the others. Rollout history and the dependents of finished Jobs get a more helpful reason than their missing owner.
    const finishedUids = new Set(objects.filter(isOver).map(({ stored }) => factsIn(stored)?.uid));
    for (const { candidate, ...refusal } of leftOut) {
      if (isNamespaceOrCrd(candidate.saved)) this.#ownerless.add(candidate.saved);
      if (this.#isUnrequestedHistory(candidate)) refusal.reason = 'generated';
      else if (factsIn(candidate.stored)?.owners.every(({ uid }) => finishedUids.has(uid))) refusal.reason = 'finished';
      this.#leaveOut(candidate.saved, refusal.reason === 'generated' ? { reason: 'generated' } : refusal);
    }
    // 4. Build the steps.
    const created = createdWorkloadUids(returning.map(({ candidate }) => candidate));
    for (const one of returning) this.#plan.steps.push(this.#objectStep(one, created));
    putInOrder(this.#plan.steps);
    this.#plan.claims = this.#judgeClaims(objects);
    this.#plan.terminatingNamespaces = this.#containers.terminatingNamespaces();
    return this.#plan;
  }

  #planPlainKey(saved: SavedKey): void {
    const { live, options } = this.#input;
    const today = live.get(nameOfKey(saved.key));
    if (today?.value.equals(saved.value) === true) this.#plan.present.push(saved.key);
    else if (today !== undefined && !options.overwrite) this.#leaveOut(saved, { reason: 'changed' });
    else if (saved.lease !== 0n && options.leasedKeys === 'leave-out') this.#leaveOut(saved, { reason: 'lease' });
    else this.#plan.steps.push(plainStep(saved, today));
  }

  #leaveOut({ key, location }: DecodedKey, refusal: LeftOutCause): void {
    this.#plan.leftOut.push({ key, object: location, ...refusal });
  }

  /** Decides whether an object can be restored, without considering its owners. The owners are checked afterwards. */
  #consider(saved: SavedObject): Wanted | undefined {
    const today = this.#containers.outlastingKey(saved);
    // An encrypted object with the role `doubtful` or `suspected` is only reported, because it is unknown whether it should be restored.
    if (saved.role === 'doubtful') {
      if (today === undefined) this.#leaveOut(saved, { reason: 'release-unknown' });
      return undefined;
    }
    if (saved.role === 'suspected') {
      const generatedReason = isHistory(saved.location)
        ? undefined
        : (internalReason(saved.location) ?? this.#generated.reasonOf(saved));
      if (today === undefined) this.#leaveOut(saved, { reason: generatedReason ?? 'owner-unknown' });
      return undefined;
    }
    const verdict = this.#judge(saved, today);
    if (verdict === 'present') this.#plan.present.push(saved.key);
    else if ('reason' in verdict) this.#leaveOut(saved, verdict);
    else {
      if (!this.#ownerless.has(saved)) this.#containers.add(verdict);
      return verdict;
    }
    return undefined;
  }

  /** Runs the checks for one object. Their order decides which reason is reported if several apply. */
  #judge(saved: SavedObject, today: LiveKey | undefined): Wanted | LeftOutCause | 'present' {
    const { evidence, options, compare = compareWithLive } = this.#input;
    const isSame = today !== undefined && withoutCompression(today.value).equals(withoutCompression(saved.value));
    if (isSame && !isBeingDeleted(saved.stored)) return 'present';
    const skipReason = this.#reasonToSkip(saved, today);
    if (skipReason !== undefined) return { reason: skipReason };
    // The user selected this very object by its name.
    const isNamed = options.namesEach === true && saved.role === undefined;
    if (today === undefined && !isNamed && isOver(saved)) return { reason: 'finished' };
    if (isLostSnapshot(saved, this.#input)) return { reason: 'snapshot' };
    // `inOneVersion` brings a custom resource and its live version to the same API version, so that they can be compared.
    const comparison =
      today === undefined
        ? { plain: plainValue(saved) }
        : compare(...inOneVersion(saved, today, { live: this.#input.live, encryption: options.encryption }), options);
    // A claim that needs no write otherwise may still have to lose the owner that a scale-down gave it (`reprieveClaim`).
    const compared =
      typeof comparison === 'object' && 'plain' in comparison
        ? comparison
        : (reprieveClaim(saved, today, options) ?? comparison);
    if (compared === 'present') return compared;
    if ('reason' in compared) {
      // Helm replaces the Job of a hook at each upgrade, so the Job may look recreated. Report a finished Job as `finished` instead, unless
      // the user selected the Job by name.
      return compared.reason === 'identity' && !isNamed && hasFinished(saved) ? { reason: 'finished' } : compared;
    }
    if (saved.lease !== 0n && options.leasedKeys === 'leave-out') return { reason: 'lease' };
    const definition = this.#containers.checkContainers(saved, evidence);
    if ('reason' in definition) return definition;
    if (isBeingDeleted(saved.stored)) return { reason: 'deleted-then' };
    const sealing = chooseSealing(saved, evidence, options);
    if (sealing === 'refused') return { reason: 'encryption-key', detail: encryptionOf(saved.value) };
    const { accept } = options;
    const risk = firstRisk(saved, { evidence, accept, versions: definition.versions });
    if (risk !== undefined) return risk;
    const { plain } = compared;
    const { location } = saved;
    const stored = plain.equals(plainValue(saved)) ? saved.stored : readStoredObject(plain);
    // Write some objects one stage later. A custom resource must wait for its new CRD, because the API server takes a short time to start
    // serving the kind. A VolumeSnapshot must wait for its VolumeSnapshotContent.
    const delay = Number(definition.isNew) + Number(snapshotContentKeyOf(saved) !== undefined);
    const earliest = stored.form === 'encrypted' ? earliestEncrypted(location) : delay;
    const isGenerated = this.#generated.reasonOf(saved) !== undefined || isPublishedCa(location);
    return { saved, today, sealing, isGenerated, location, plain, stored, earliest };
  }

  /** Returns why an internal or generated object is skipped, or undefined if the object goes on to the other checks. */
  #reasonToSkip(saved: SavedObject, today: LiveKey | undefined): LeftOutCause['reason'] | undefined {
    const { location } = saved;
    const internal = internalReason(location);
    if (internal !== undefined || this.#includesGenerated(saved)) return internal;
    // Missing rollout history is decided later, in `#withHistory`. The CA's ConfigMap is restored only if it is missing.
    if (today === undefined) return isHistory(location) ? undefined : this.#generated.reasonOf(saved);
    return isPublishedCa(location) ? 'generated' : this.#generated.reasonOf(saved);
  }

  #includesGenerated({ role }: SavedObject): boolean {
    return this.#input.options.generated && role === undefined;
  }

  #isUnrequestedHistory({ saved, isGenerated }: Wanted): boolean {
    return isGenerated && isHistory(saved.location) && !this.#includesGenerated(saved);
  }

  /**
   * Restores ReplicaSets and ControllerRevisions only for the workloads that the undelete creates. A workload that still exists already has
   * newer ReplicaSets or ControllerRevisions. Each created workload is written after its ReplicaSets, ControllerRevisions and claims,
   * because the workload's controller would otherwise create replacements for them.
   */
  #withHistory(wanted: readonly Wanted[]): Wanted[] {
    const created = createdWorkloadUids(wanted);
    const hasEncryptedWorkloads = wanted.some(isNewEncryptedWorkload);
    const kept = wanted.filter((one) => {
      if (!this.#isUnrequestedHistory(one)) return true;
      const hasOwner =
        one.stored.form === 'encrypted' ? hasEncryptedWorkloads : created.has(adopterOf(one.saved) ?? '');
      if (!hasOwner) this.#leaveOut(one.saved, { reason: 'generated' });
      return hasOwner;
    });
    // A workload is written after its PersistentVolumeClaims only if the claims are being created. An existing claim is reverted in the
    // same stage as its StatefulSet. If it were reverted earlier, the StatefulSet controller would make a stopping pod the claim's owner
    // again.
    const isNewClaim = ({ location, today }: Wanted): boolean =>
      location.kind === 'PersistentVolumeClaim' && today === undefined;
    if (kept.some((one) => isHistory(one.location) || isNewClaim(one))) {
      for (const one of kept) if (WORKLOADS.has(one.location.kind)) one.earliest = Math.max(one.earliest, 1);
    }
    return kept;
  }

  /**
   * Builds the write step of an object. If the object's restored owner will adopt it, the object is written before the owner and without
   * ownerReferences. With ownerReferences, the garbage collector would delete the object, because the owner does not exist yet. Writing the
   * object after the owner would not work either, because the owner's controller would already have created a replacement with the same
   * name.
   */
  #objectStep({ candidate, plain, isOrphaned, stage }: Returning<Wanted>, created: ReadonlySet<string>): UndeleteStep {
    const { saved, today, sealing, isGenerated, location } = candidate;
    const isAdopted = today === undefined && created.has(adopterOf(saved) ?? '');
    const value = seal(
      saved,
      isAdopted ? removeOwnerReferences(plain)! : plain,
      sealing,
      this.#input.options.encryption,
    );
    const sortFields = {
      stage: isAdopted ? 0 : stage,
      // Encrypted objects are ordered by their creation, because their owners are unknown.
      ...(saved.stored.form === 'encrypted' && { created: saved.createRevision }),
    };
    return { ...plainStep(saved, today), ...sortFields, value, object: location, isOrphaned, isGenerated };
  }

  /** Reports what has happened to the data of each claim that is not simply present. */
  #judgeClaims(objects: readonly SavedObject[]): ClaimVolume[] {
    const claims = objects.filter(({ location }) => location.kind === 'PersistentVolumeClaim');
    if (claims.length === 0) return [];
    const { live, options } = this.#input;
    const present = new Set(this.#plan.present.map(nameOfKey));
    const written = new Set(this.#plan.steps.map(({ key }) => nameOfKey(key)));
    const erased = new Set(objects.flatMap(({ key, ending }) => (ending === 'erased' ? nameOfKey(key) : [])));
    // Report a PersistentVolumeClaim whose volume is gone, even if the claim itself exists, for example because an earlier undelete
    // restored it.
    const hasLostVolume = (claim: SavedObject): boolean => wasBound(claim) && !live.has(volumeKeyOf(claim)!);
    const missing = claims.filter((claim) => !present.has(nameOfKey(claim.key)) || hasLostVolume(claim));
    return missing.map((claim) => {
      const key = volumeKeyOf(claim) ?? '';
      const volume = live.get(key);
      if (volume === undefined) {
        return judgeClaim(claim, written.has(key) && !erased.has(key) ? 'returning' : undefined);
      }
      return judgeClaim(claim, openValue(key, volume.value, options.encryption).stored);
    });
  }
}

function factsIn(stored: SavedObject['stored']): ReturnType<typeof factsOf> | undefined {
  return 'object' in stored ? factsOf(stored.object) : undefined;
}

function isNewEncryptedWorkload({ stored, location, today }: Wanted): boolean {
  return stored.form === 'encrypted' && today === undefined && WORKLOADS.has(location.kind);
}

function createdWorkloadUids(wanted: readonly Wanted[]): Set<string> {
  return new Set(
    wanted.flatMap(({ today, stored, location }) =>
      today === undefined && 'object' in stored && WORKLOADS.has(location.kind) ? [factsOf(stored.object).uid] : [],
    ),
  );
}

function plainStep({ key, value, lease }: SavedKey, today: LiveKey | undefined): UndeleteStep {
  return {
    action: today === undefined ? 'create' : 'revert',
    key,
    value,
    expectedModRevision: today?.modRevision ?? 0,
    lease,
    stage: 0,
    object: undefined,
    isOrphaned: false,
  };
}
