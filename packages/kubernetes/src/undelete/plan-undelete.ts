import { removeOwnerReferences } from '../objects/edit-stored.ts';
import { factsOf, isBeingDeleted } from '../objects/object-facts.ts';
import { readStoredObject } from '../objects/read-stored-object.ts';
import { chooseSealing, seal, type Sealing } from './choose-encryption.ts';
import { judgeClaim, volumeKeyOf } from './claim-volumes.ts';
import { encryptionOf, type ClusterEvidence } from './cluster-evidence.ts';
import { compareWithLive } from './compare-live.ts';
import { Containers, isContainer } from './containers.ts';
import { adopterOf, GeneratedObjects, internalReason, isHistory, isPublishedCa } from './generated-objects.ts';
import { firstRisk } from './judge-object.ts';
import { openValue, plainValue, type PastObject, type ReadPastKey } from './decode-key.ts';
import { resolveOwners, type Candidate, type Returning } from './resolve-owners.ts';
import {
  nameOfKey,
  type ClaimVolume,
  type LiveKey,
  type PastKey,
  type Refusal,
  type UndeleteOptions,
  type UndeletePlan,
  type UndeleteStep,
} from './undelete-types.ts';
import { delayBehindOwners, earliestEncrypted, putInOrder, WORKLOADS } from './write-order.ts';

/** Each makes the writing two stages, and as many seconds, longer. */
const DELAYS_MAX = 2;

export interface PlanInput {
  /** The selected keys at the chosen moment, and the objects related to them. */
  past: readonly ReadPastKey[];
  /** By {@link nameOfKey}: the current state of the same keys, and of the objects that they need; absent keys have no entry. */
  live: ReadonlyMap<string, LiveKey>;
  evidence: ClusterEvidence;
  options: UndeleteOptions;
  /** Default: `compareWithLive`. */
  compare?: typeof compareWithLive;
}

interface Wanted extends Candidate {
  past: PastObject;
  today: LiveKey | undefined;
  sealing: Sealing;
  isGenerated: boolean;
}

/** Compares the chosen moment with the running cluster and orders the necessary writes. Pure: reads and writes nothing. */
export function planUndelete(input: PlanInput): UndeletePlan {
  const ownerless = new Set<PastObject>();
  for (;;) {
    // A namespace or definition can turn out to have lost its owner. Its content is then planned again.
    const known = ownerless.size;
    const plan = new Planner(input, ownerless).plan();
    if (ownerless.size === known) return plan;
  }
}

class Planner {
  readonly #input: PlanInput;
  readonly #ownerless: Set<PastObject>;
  readonly #containers: Containers;
  readonly #generated: GeneratedObjects;
  readonly #plan: UndeletePlan = { steps: [], present: [], leftOut: [], claims: [], terminatingNamespaces: [] };

  constructor(input: PlanInput, ownerless: Set<PastObject>) {
    this.#input = input;
    this.#ownerless = ownerless;
    this.#containers = new Containers(input.live, input.options);
    this.#generated = new GeneratedObjects(input.past);
  }

  plan(): UndeletePlan {
    const { past, evidence, options } = this.#input;
    const objects: PastObject[] = [];
    for (const one of past) {
      if (one.location === undefined) this.#planKey(one);
      else if (one.role !== 'context') objects.push(one);
    }
    const inTurn = [...objects.filter(isContainer), ...objects.filter((one) => !isContainer(one))];
    const wanted = this.#withHistory(inTurn.flatMap((one) => this.#consider(one) ?? []));
    const resolve = () => resolveOwners(wanted, { evidence, orphans: options.orphans });
    let { returning, leftOut } = resolve();
    for (let delays = 0; delays < DELAYS_MAX && delayBehindOwners(returning); delays++) {
      ({ returning, leftOut } = resolve());
    }
    for (const { candidate, ...refusal } of leftOut) {
      if (isContainer(candidate.past)) this.#ownerless.add(candidate.past);
      this.#leaveOut(candidate.past, this.#isUnasked(candidate) ? { reason: 'generated' } : refusal);
    }
    const created = createdUids(returning.map(({ candidate }) => candidate));
    for (const one of returning) this.#plan.steps.push(this.#stepOf(one, created));
    putInOrder(this.#plan.steps);
    this.#plan.claims = this.#claimsOf(objects);
    this.#plan.terminatingNamespaces = this.#containers.terminatingNamespaces();
    return this.#plan;
  }

  #planKey(past: PastKey): void {
    const { live, options } = this.#input;
    const today = live.get(nameOfKey(past.key));
    if (today?.value.equals(past.value) === true) this.#plan.present.push(past.key);
    else if (today !== undefined && !options.overwrite) this.#leaveOut(past, { reason: 'changed' });
    else if (past.lease !== 0n && options.leasedKeys === 'leave-out') this.#leaveOut(past, { reason: 'lease' });
    else this.#plan.steps.push(stepOf(past, today));
  }

  #leaveOut({ key, location }: ReadPastKey, refusal: Refusal): void {
    this.#plan.leftOut.push({ key, object: location, ...refusal });
  }

  /** Judges an object on its own; its owners are checked afterwards. */
  #consider(past: PastObject): Wanted | undefined {
    const today = this.#containers.outlastingKey(past);
    if (past.role === 'doubtful') {
      if (today === undefined) this.#leaveOut(past, { reason: 'release-unknown' });
      return undefined;
    }
    if (past.role === 'suspected') {
      const made = isHistory(past.location)
        ? undefined
        : (internalReason(past.location) ?? this.#generated.reasonOf(past));
      if (today === undefined) this.#leaveOut(past, { reason: made ?? 'owner-unknown' });
      return undefined;
    }
    const verdict = this.#judge(past, today);
    if (verdict === 'present') this.#plan.present.push(past.key);
    else if ('reason' in verdict) this.#leaveOut(past, verdict);
    else {
      if (!this.#ownerless.has(past)) this.#containers.add(verdict);
      return verdict;
    }
    return undefined;
  }

  #judge(past: PastObject, today: LiveKey | undefined): Wanted | Refusal | 'present' {
    const { evidence, options, compare = compareWithLive } = this.#input;
    if (today?.value.equals(past.value) === true && !isBeingDeleted(past.stored)) return 'present';
    const unwanted = this.#unwanted(past, today);
    if (unwanted !== undefined) return { reason: unwanted };
    const compared = today === undefined ? { plain: plainValue(past) } : compare(past, today, options);
    if (compared === 'present' || 'reason' in compared) return compared;
    if (past.lease !== 0n && options.leasedKeys === 'leave-out') return { reason: 'lease' };
    const place = this.#containers.placeOf(past, evidence);
    if ('reason' in place) return place;
    if (isBeingDeleted(past.stored)) return { reason: 'deleted-then' };
    const sealing = chooseSealing(past, evidence, options);
    if (sealing === undefined) return { reason: 'encryption-key', detail: encryptionOf(past.value) };
    const { accept } = options;
    const risk = firstRisk(past, { evidence, accept, versions: place.versions });
    if (risk !== undefined) return risk;
    const { plain } = compared;
    const { location } = past;
    const stored = plain === plainValue(past) ? past.stored : readStoredObject(plain);
    // An API server serves a kind a moment after it has seen its definition.
    const earliest = stored.form === 'encrypted' ? earliestEncrypted(location) : Number(place.isNew);
    const isGenerated = this.#generated.reasonOf(past) !== undefined || isPublishedCa(location);
    return { past, today, sealing, isGenerated, location, plain, stored, earliest };
  }

  #unwanted(past: PastObject, today: LiveKey | undefined): Refusal['reason'] | undefined {
    const { location } = past;
    const internal = internalReason(location);
    if (internal !== undefined || this.#isAsked(past)) return internal;
    if (today === undefined) return isHistory(location) ? undefined : this.#generated.reasonOf(past);
    return isPublishedCa(location) ? 'generated' : this.#generated.reasonOf(past);
  }

  #isAsked({ role }: PastObject): boolean {
    return this.#input.options.generated && role === undefined;
  }

  #isUnasked({ past, isGenerated }: Wanted): boolean {
    return isGenerated && isHistory(past.location) && !this.#isAsked(past);
  }

  /**
   * Keeps the revisions of workloads that return; an existing workload has moved on. Workloads then follow their revisions and claims by
   * one stage, because their controllers would create new ones first.
   */
  #withHistory(wanted: readonly Wanted[]): Wanted[] {
    const created = createdUids(wanted);
    const hasEncryptedWorkloads = wanted.some(isNewEncryptedWorkload);
    const kept = wanted.filter((one) => {
      if (!this.#isUnasked(one)) return true;
      const hasOwner = one.stored.form === 'encrypted' ? hasEncryptedWorkloads : created.has(adopterOf(one.past) ?? '');
      if (!hasOwner) this.#leaveOut(one.past, { reason: 'generated' });
      return hasOwner;
    });
    if (kept.some(({ location }) => isHistory(location) || location.kind === 'PersistentVolumeClaim')) {
      for (const one of kept) if (WORKLOADS.has(one.location.kind)) one.earliest = Math.max(one.earliest, 1);
    }
    return kept;
  }

  /**
   * An object that its returning owner will adopt is written first, without ownerReferences. With them, the garbage collector would
   * delete it before the owner arrives; after the owner, a new one would have taken its name.
   */
  #stepOf({ candidate, plain, isOrphaned, stage }: Returning<Wanted>, created: ReadonlySet<string>): UndeleteStep {
    const { past, today, sealing, isGenerated, location } = candidate;
    const isAdopted = today === undefined && created.has(adopterOf(past) ?? '');
    const value = seal(
      past,
      isAdopted ? removeOwnerReferences(plain)! : plain,
      sealing,
      this.#input.options.encryption,
    );
    const order = {
      stage: isAdopted ? 0 : stage,
      ...(past.stored.form === 'encrypted' && { created: past.createRevision }),
    };
    return { ...stepOf(past, today), ...order, value, object: location, isOrphaned, isGenerated };
  }

  #claimsOf(objects: readonly PastObject[]): ClaimVolume[] {
    const claims = objects.filter(({ location }) => location.kind === 'PersistentVolumeClaim');
    if (claims.length === 0) return [];
    const { live, options } = this.#input;
    const present = new Set(this.#plan.present.map(nameOfKey));
    const written = new Set(this.#plan.steps.map(({ key }) => nameOfKey(key)));
    const missing = claims.filter(({ key }) => !present.has(nameOfKey(key)));
    return missing.map((claim) => {
      const key = volumeKeyOf(claim) ?? '';
      const volume = live.get(key);
      if (volume === undefined) return judgeClaim(claim, written.has(key) ? 'returning' : undefined);
      return judgeClaim(claim, openValue(key, volume.value, options.encryption).stored);
    });
  }
}

function isNewEncryptedWorkload({ stored, location, today }: Wanted): boolean {
  return stored.form === 'encrypted' && today === undefined && WORKLOADS.has(location.kind);
}

function createdUids(wanted: readonly Wanted[]): Set<string> {
  return new Set(
    wanted.flatMap(({ today, stored, location }) =>
      today === undefined && 'object' in stored && WORKLOADS.has(location.kind) ? [factsOf(stored.object).uid] : [],
    ),
  );
}

function stepOf({ key, value, lease }: PastKey, today: LiveKey | undefined): UndeleteStep {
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
