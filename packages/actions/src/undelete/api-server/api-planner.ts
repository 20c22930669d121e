import { keyBytes } from '@etcd-ops/core';
import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import {
  claimOf,
  cleanManifest,
  condemningPodOf,
  definitionKeyOf,
  factsOf,
  fieldAt,
  locateIn,
  objectIn,
  textIn,
  withNodeSettings,
} from '@etcd-ops/kubernetes/objects';
import {
  byNeed,
  decodeKey,
  isCondemnedSince,
  isScratchClaim,
  judgeVolume,
  namespaceOf,
  needsItsIdentity,
  NO_EVIDENCE,
  oldUidOf,
  oldVolumeOf,
  portableObjects,
  reachesBeyond,
  replacementOf,
  resolveOwners,
  snapshotContentKeyOf,
  volumeKeyOf,
  withAwaitedClaims,
  withVolumeStates,
  type ClaimVolume,
  type DecodedKey,
  type KeptVolume,
  type LeftOutKey,
  type PendingDeletion,
  type PortableObject,
  type ReplacedClaim,
  type UndeleteOptions,
  type UndeletePlan,
} from '@etcd-ops/undo/undelete';
import type { SavedKeys } from '../read-saved-keys.ts';
import type { OnUndeleteProgress } from '../undelete-result.ts';
import type { ApiOptions } from './api-options.ts';
import { otherClusterAt } from './cluster-identity.ts';
import { eachOf, findOwner, objectPath, refusalInPlan, stablePath, type ServedObject } from './object-paths.ts';
import { isAsManifest } from './same-manifest.ts';

export interface ApiContext {
  api: ObjectApi;
  encryption?: UndeleteOptions['encryption'];
  signal?: AbortSignal | undefined;
  onProgress?: OnUndeleteProgress | undefined;
}

export interface ApiStep extends PortableObject {
  /** The live object that is replaced, or undefined if the object is created. */
  today: ServedObject | undefined;
  isOrphaned: boolean;
  /** True if the replaced object gets its old ownerReferences back. */
  takesOwners?: boolean;
  /** The position in the write order. Lower stages are written first, so that owners exist before their dependents. */
  stage: number;
  /** For a PersistentVolumeClaim, the released volume that still refers to the uid of the deleted claim. */
  volume?: ServedObject | undefined;
}

/** The writes that restore objects from the backup through an API server. */
export interface PlannedObjects {
  steps: readonly ApiStep[];
  /** Maps the old uid of each existing object to its current uid. */
  uids: ReadonlyMap<string, string>;
  facts: Omit<UndeletePlan, 'steps'>;
}

/**
 * The result of comparing a backed-up object with the live object. It is `present` if no write is needed. Otherwise it is a reason to leave
 * the object out, or the manifest that replaces the live object.
 */
export type ServedComparison =
  | 'present'
  | Pick<LeftOutKey, 'reason' | 'detail'>
  | Pick<ApiStep, 'manifest' | 'takesOwners'>;

export interface PlannerOptions extends ApiOptions {
  /** Compares a selected object that still exists. By default, only the manifests are compared, and claims and volumes are not changed. */
  compare?: (one: PortableObject, today: ServedObject) => Promise<ServedComparison>;
}

type Wanted = Pick<ApiStep, keyof PortableObject | 'today' | 'volume' | 'takesOwners'>;

/**
 * Compares backed-up objects with the objects on an API server, which may belong to another cluster. Writes nothing.
 * @throws EtcdOpsError KUBERNETES_FAILED; SelectionError
 */
export async function planObjects(
  saved: SavedKeys,
  options: PlannerOptions,
  context: ApiContext,
): Promise<PlannedObjects> {
  try {
    return await new ApiPlanner(saved, options, context).plan();
  } catch (error) {
    throw refusalInPlan(error);
  }
}

/**
 * Decides for each object from the backup whether to create it, replace it, or leave it out. `today` is always the live object of the same
 * name. An `implied` object was not selected, but is restored together with a selected object. An example is the CRD of a custom resource.
 */
class ApiPlanner {
  readonly #options: PlannerOptions;
  readonly #saved: SavedKeys;
  readonly #context: ApiContext;
  readonly #uids = new Map<string, string>();
  readonly #present: Buffer[] = [];
  readonly #leftOut: LeftOutKey[] = [];
  readonly #claims: ClaimVolume[] = [];
  readonly #volumes: KeptVolume[] = [];
  readonly #replaced: ReplacedClaim[] = [];
  readonly #pending: PendingDeletion[] = [];
  readonly #terminating = new Set<string>();

  constructor(saved: SavedKeys, options: PlannerOptions, context: ApiContext) {
    this.#options = options;
    this.#saved = saved;
    this.#context = context;
  }

  async plan(): Promise<PlannedObjects> {
    const { generated, toNamespace, orphans } = this.#options;
    const { objects, leftOut } = portableObjects(this.#saved.keys, { generated, toNamespace });
    const definitions = portableObjects(await this.#definitionsOf(objects), { generated }).objects;
    // Step 1: compare each object with the cluster. Namespaces go first, because the others depend on whether theirs is terminating.
    let wanted: Wanted[] = [];
    const consider = async (one: PortableObject): Promise<void> => void wanted.push(...(await this.#consider(one)));
    const isNamespace = ({ location }: PortableObject): boolean => location.kind === 'Namespace';
    await eachOf(objects.filter(isNamespace), consider);
    await eachOf([...definitions, ...objects.filter((one) => !isNamespace(one))], consider);
    const terminating = [...this.#terminating];
    const locations = wanted.map(({ location }) => location);
    // Terminating namespaces are skipped only if the plan also has objects elsewhere.
    const skipsTerminating = terminating.length > 0 && reachesBeyond(locations, terminating);
    if (skipsTerminating) wanted = wanted.flatMap((one) => this.#unlessTerminating(one));
    await this.#findOtherOwners(wanted);

    // Step 2: order the writes by ownership. `resolveOwners` needs only each object's uid and the owners that the write sets.
    const candidates = wanted.map((one) => {
      const { location, stored, value, decrypted } = one.source;
      const metadata = {
        uid: factsOf(stored.object).uid,
        ownerReferences: one.today === undefined || one.takesOwners === true ? one.ownerReferences : [],
      };
      return {
        one,
        location,
        plain: decrypted?.plain ?? value,
        stored: { ...stored, object: { metadata } },
        // Write an existing PersistentVolumeClaim only after its StatefulSet is reverted. If it were written earlier, the StatefulSet
        // controller would make the terminating pod the claim's owner again.
        earliest: Number(one.today !== undefined && location.kind === 'PersistentVolumeClaim'),
      };
    });
    const evidence = { ...NO_EVIDENCE, ownerUids: new Set(this.#uids.keys()) };
    const resolved = resolveOwners(candidates, { evidence, orphans });
    for (const { candidate, ...refusal } of resolved.leftOut) this.#leaveOut(candidate.one, refusal);
    const keyAndObject = ({ key, location }: ApiStep) => ({ key, object: location });
    const steps = resolved.returning
      .map(({ candidate, isOrphaned, stage }): ApiStep => ({ ...candidate.one, isOrphaned, stage }))
      .toSorted((left, right) => left.stage - right.stage || byNeed(keyAndObject(left), keyAndObject(right)));
    // Step 3: collect the facts for the report.
    const byKey = (left: { key: Buffer }, right: { key: Buffer }): number => Buffer.compare(left.key, right.key);
    const facts = {
      present: this.#present,
      leftOut: [...leftOut, ...this.#leftOut.toSorted(byKey)],
      claims: withVolumeStates(this.#claims.toSorted(byKey), this.#volumes),
      replacedClaims: this.#replaced,
      volumes: this.#volumes.toSorted((left, right) => left.key.localeCompare(right.key)),
      pendingDeletions: withAwaitedClaims(
        this.#pending,
        steps.flatMap(({ today, location }) => (today === undefined ? location : [])),
      ).filter(({ action }) => action === 'await'),
      terminatingNamespaces: terminating,
      skipsTerminating,
    };
    return { steps, uids: this.#uids, facts };
  }

  /** Records why an object is not written. It returns an empty list, so that a caller can return the result as "nothing to write". */
  #leaveOut({ key, location }: PortableObject, refusal: Pick<LeftOutKey, 'reason' | 'detail'>): [] {
    this.#leftOut.push({ key, object: location, ...refusal });
    return [];
  }

  #unlessTerminating(one: Wanted): Wanted[] {
    return this.#terminating.has(namespaceOf(one.location) ?? '')
      ? this.#leaveOut(one, { reason: 'terminating' })
      : [one];
  }

  /** Reads the CRDs of the selected custom resources from the backups, because another cluster may not have them. */
  async #definitionsOf(objects: readonly PortableObject[]): Promise<DecodedKey[]> {
    const { moment, registryPrefixes } = this.#saved;
    const names = new Set(objects.flatMap(({ location }) => definitionKeyOf(location) ?? []));
    for (const { key } of objects) names.delete(key.toString('latin1'));
    const definitions: DecodedKey[] = [];
    for (const key of [...names].map(keyBytes)) {
      const found = await moment.get(key);
      if (found === undefined) continue;
      const pair = { key, value: Buffer.from(found.value), modRevision: found.modRevision, lease: 0n };
      definitions.push({ ...decodeKey(pair, registryPrefixes, this.#context.encryption), role: 'implied' });
    }
    return definitions;
  }

  /** Compares one object with the cluster. Returns the write for it, or an empty list if it is present or left out. */
  async #consider(one: PortableObject): Promise<Wanted[]> {
    this.#context.signal?.throwIfAborted();
    const { key, location, manifest, source } = one;
    const isImplied =
      source.role !== undefined || (location.kind === 'Namespace' && this.#options.toNamespace !== undefined);
    let today: ServedObject | undefined;
    try {
      // Objects in a terminating namespace are planned as if the namespace were already gone.
      if (!this.#terminating.has(location.namespace ?? '')) {
        today = await this.#context.api.get(objectPath(textIn(manifest['apiVersion']), location));
      }
    } catch (error) {
      const { status, message } = refusalInPlan(error);
      // It is not an error if a Namespace or CRD cannot be read, because the administrator of a single namespace may not have that
      // permission. If the Namespace or CRD is in fact missing, the API server later rejects the objects that need it.
      const isNamespaceOrCrd = location.kind === 'Namespace' || location.kind === 'CustomResourceDefinition';
      return status === 403 && isNamespaceOrCrd && (isImplied || location.kind === 'Namespace')
        ? []
        : this.#leaveOut(one, { reason: 'refused', detail: message });
    }
    await this.#noteVolume(one, today);
    // An object that is being deleted cannot be written yet. A namespace is the exception: it is planned as if it were already gone.
    if (today !== undefined && factsOf(today).isBeingDeleted) {
      if (location.kind === 'PersistentVolumeClaim' && !isScratchClaim(source.stored.object)) {
        this.#pending.push({ key: key.toString('latin1'), object: location, action: 'leave' });
      }
      if (location.kind !== 'Namespace') return this.#leaveOut(one, { reason: 'terminating' });
      this.#terminating.add(location.name);
      today = undefined;
    }
    const hasOldUid = today?.metadata.uid === oldUidOf(one);
    // Some objects, such as volume snapshots, are of no use under a new uid.
    if (!hasOldUid && needsItsIdentity(source)) return this.#leaveOut(one, { reason: 'snapshot' });
    if (today === undefined) return [{ ...one, today, volume: await this.#chooseVolume(one) }];
    this.#uids.set(oldUidOf(one), today.metadata.uid);
    if (!hasOldUid && location.kind === 'Node') return this.#considerNewNode(one, today);
    const compared = await this.#compare(one, today, isImplied);
    if (compared === 'present') this.#present.push(key);
    else if ('reason' in compared) this.#leaveOut(one, compared);
    else return [{ ...one, ...compared, today }];
    return [];
  }

  async #compare(one: PortableObject, today: ServedObject, isImplied: boolean): Promise<ServedComparison> {
    const { overwrite, compare } = this.#options;
    const { location, manifest, source } = one;
    const isClaim = location.kind === 'PersistentVolumeClaim';
    if (isClaim && (await this.#hasOtherVolume(one, today))) return { reason: 'volume' };
    // The claim is about to be deleted with a pod that now owns it. Only its old owners are restored, which saves it.
    if (isClaim && overwrite && isCondemnedSince(source.stored.object, today)) {
      return { manifest: cleanManifest(today), takesOwners: true };
    }
    if (isImplied) return 'present';
    if (compare !== undefined) return await compare(one, today);
    if (isClaim || location.kind === 'PersistentVolume' || isAsManifest(today, manifest)) return 'present';
    return overwrite ? { manifest } : { reason: 'changed' };
  }

  /** Plans a Node that has registered again under a new uid. Only its labels and taints are restored. */
  #considerNewNode(one: PortableObject, today: ServedObject): Wanted[] {
    const manifest = withNodeSettings(today, one.source.stored.object);
    if (manifest === undefined) this.#present.push(one.key);
    else if (this.#options.overwrite) return [{ ...one, manifest, today }];
    else this.#leaveOut(one, { reason: 'recreated', detail: 'labels, taints' });
    return [];
  }

  /** Records the volume of a PersistentVolumeClaim if its reclaim policy must be set to Retain, or if an earlier run has already set it. */
  async #noteVolume(claim: PortableObject, today: ServedObject | undefined): Promise<void> {
    const { source } = claim;
    const volumeKey = volumeKeyOf(source) ?? snapshotContentKeyOf(source);
    const location = volumeKey === undefined ? undefined : locateIn(volumeKey, this.#saved.registryPrefixes);
    if (location === undefined || this.#options.toNamespace !== undefined || isScratchClaim(source.stored.object)) {
      return;
    }
    const volume = await this.#context.api
      .get<ServedObject>(stablePath(location))
      .catch((error: unknown) => void refusalInPlan(error));
    const [key, boundClaim] = [claim.key.toString('latin1'), volume && claimOf(volume, location)];
    if (volume === undefined || boundClaim?.key !== key) return;
    if (oldVolumeOf(claim) !== undefined) this.#replaced.push(...replacementOf(key, source.stored.object, today));
    // The volume is in danger if its claim is gone or is about to be deleted.
    const isClaimLost =
      today === undefined ||
      today.metadata.uid !== boundClaim.uid ||
      factsOf(today).isBeingDeleted ||
      condemningPodOf(today) !== undefined;
    const verdict = judgeVolume(volume, isClaimLost && [oldUidOf(claim), today?.metadata.uid].includes(boundClaim.uid));
    if (verdict !== undefined) this.#volumes.push({ key: volumeKey!, claim: key, ...verdict });
  }

  async #readVolume(name: string): Promise<ServedObject | undefined> {
    return await this.#context.api.get(objectPath('v1', { plural: 'persistentvolumes', namespace: undefined, name }));
  }

  /** Returns whether an existing PersistentVolumeClaim should be bound to its old volume, but is bound to a different volume. */
  async #hasOtherVolume(one: PortableObject, today: ServedObject): Promise<boolean> {
    const volume = oldVolumeOf(one);
    return volume !== undefined && fieldAt(today, 'spec', 'volumeName') !== volume && !(await this.#isCopy());
  }

  /** Returns whether the objects go to another namespace or cluster. Such a copy is expected to start with empty volumes. */
  async #isCopy(): Promise<boolean> {
    if (this.#options.toNamespace !== undefined) return true;
    const [{ api, encryption }, { moment, registryPrefixes }] = [this.#context, this.#saved];
    return (await otherClusterAt(api, { moment, root: registryPrefixes[0]!, encryption })) !== undefined;
  }

  /**
   * Chooses the volume for a restored PersistentVolumeClaim. The claim gets its old volume if that volume exists in this cluster and is not
   * bound. Otherwise the claim gets a new, empty volume. The old volume is never recreated, because its disk may still be in use in the
   * cluster that was backed up.
   * @returns the volume, if it must be unbound from the deleted claim first.
   */
  async #chooseVolume(claim: PortableObject): Promise<ServedObject | undefined> {
    const name = oldVolumeOf(claim);
    if (name === undefined) return undefined;
    const { key, location: object, manifest } = claim;
    // Records what becomes of the claim's data, and binds the manifest to the old volume only if that data may still be there.
    const decideData = (data: ClaimVolume['data']): undefined => {
      this.#claims.push({ key, object, volume: name, data });
      if (data === 'kept' || data === 'unknown') objectIn(manifest['spec'])['volumeName'] = name;
      else delete objectIn(manifest['spec'])['volumeName'];
    };
    if (this.#options.toNamespace !== undefined) return decideData('empty');
    let volume: ServedObject | undefined;
    try {
      volume = await this.#readVolume(name);
    } catch (error) {
      refusalInPlan(error);
      return decideData('unknown');
    }
    const restoredVolume = this.#saved.keys.find(
      ({ location, role }) => location?.kind === 'PersistentVolume' && location.name === name && role !== 'context',
    );
    // The volume is missing, but is among the selected keys, and so is restored too.
    if (volume === undefined && restoredVolume?.location !== undefined) {
      return decideData(restoredVolume.ending === 'erased' ? 'gone' : 'unknown');
    }
    if (volume === undefined || factsOf(volume).isBeingDeleted) {
      return decideData((await this.#isCopy()) ? 'empty' : 'gone');
    }
    const boundClaim = objectIn(fieldAt(volume, 'spec', 'claimRef'));
    // A released volume still refers to the deleted claim. A free one is bound to no uid, and is reserved for no other claim.
    const isReleased = boundClaim['uid'] === oldUidOf(claim);
    const isFree =
      textIn(boundClaim['uid']) === '' &&
      (textIn(boundClaim['name']) === '' ||
        (boundClaim['name'] === object.name && boundClaim['namespace'] === object.namespace));
    decideData(isReleased || isFree ? 'kept' : 'taken');
    return isReleased ? volume : undefined;
  }

  /** Looks up the owners that are not being restored themselves. A live object with an owner's kind and name takes its place. */
  async #findOtherOwners(wanted: readonly Wanted[]): Promise<void> {
    const restoredUids = new Set(wanted.map(oldUidOf));
    const others = new Map(
      wanted.flatMap(({ ownerReferences, location }) =>
        factsOf({ metadata: { ownerReferences } }).owners.map(
          (owner) => [owner.uid, { owner, namespace: location.namespace }] as const,
        ),
      ),
    );
    await eachOf([...others.values()], async ({ owner, namespace }) => {
      if (restoredUids.has(owner.uid) || this.#uids.has(owner.uid)) return;
      const found = await findOwner(this.#context.api, owner, namespace).catch(
        (error: unknown) => void refusalInPlan(error),
      );
      if (found !== undefined && !factsOf(found).isBeingDeleted) this.#uids.set(owner.uid, found.metadata.uid);
    });
  }
}
