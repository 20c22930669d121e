import { cancelled, keyText, monotonicMs, systemClock } from '@etcd-ops/core';
import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import {
  cleanManifest,
  factsOf,
  fieldAt,
  isDefaultAccount,
  objectIn,
  textIn,
  type JsonObject,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';
import { oldUidOf, type LeftOutKey } from '@etcd-ops/undo/undelete';
import { objectsThroughApi } from '../blocked-namespaces.ts';
import { blockedWorkloads } from '../blocked-workloads.ts';
import { describeKey } from '../plan-in-etcd.ts';
import type { UndeleteResult, VanishedKey } from '../undelete-result.ts';
import type { ApiContext, ApiStep, PlannedObjects } from './api-planner.ts';
import { LAST_APPLIED, managersPatch, withLastApplied } from './field-managers.ts';
import { collectionPath, eachOf, objectPath, refusalIn, type ServedObject } from './object-paths.ts';
import { asStored, isAsManifest, isSameButForStatus } from './same-manifest.ts';

/** How long to retry a write. An API server serves a new CRD's kind only after a moment, and responds with 429 when it is overloaded. */
const RETRY_DEADLINE_MS = 30_000;
const RETRY_MS = 500;
/** How long to wait before reading written objects back. The wait gives Kubernetes' garbage collector time to react to the writes. */
const SETTLED_MS = 3_000;
/** Maximum number of conflicts for one write. Each conflict means that a controller updated the object's status at the same time. */
const CONFLICTS_MAX = 8;

type ApiOutcome = Required<
  Pick<
    UndeleteResult,
    'leftOut' | 'written' | 'changedMeanwhile' | 'refused' | 'verified' | 'vanished' | 'changedAgain'
  >
> &
  Pick<UndeleteResult, 'withoutManagers' | 'blockedWorkloads'>;

/**
 * Applies the steps of an undelete or a rollback through an API server. If a step has a live object (`today`), that object is replaced.
 * Otherwise the object is created. If admission control refuses an object, that is reported, and the other objects are still written. The
 * methods may throw EtcdOpsError KUBERNETES_FAILED after some objects were written.
 */
export class ApiWriter {
  /** The written objects, as the API server returned them. */
  readonly #written = new Map<ApiStep, ServedObject>();
  readonly #changedMeanwhile: string[] = [];
  readonly #refused: ApiOutcome['refused'] = [];
  readonly #withoutManagers: NonNullable<UndeleteResult['withoutManagers']> = [];
  readonly #ownerless: LeftOutKey[] = [];
  readonly #steps: readonly ApiStep[];
  readonly #context: ApiContext & { orphans: boolean };
  /** Maps each uid in the backup to the object's current uid, for rewriting ownerReferences. */
  readonly #uids: Map<string, string>;
  /** The API groups whose CRDs this writer has just created. */
  readonly #newGroups = new Set<string>();
  readonly #beganMs = Date.now();

  constructor({ steps, uids }: Omit<PlannedObjects, 'facts'>, context: ApiContext & { orphans: boolean }) {
    this.#steps = steps;
    this.#context = context;
    this.#uids = new Map(uids);
  }

  /** Writes owners first, and returns the steps that were not written. */
  async writeAll(): Promise<ApiStep[]> {
    // A group has one stage and one kind. Its objects do not depend on each other, so they are written in parallel.
    for (const group of Map.groupBy(this.#steps, ({ stage, location }) => `${stage} ${location.kindPrefix}`).values()) {
      await eachOf(group, (step) => this.#write(step));
    }
    return this.#steps.filter((step) => !this.#written.has(step));
  }

  /** Starts deleting an object, unless more than its status has changed since it was read. Returns true if it is gone or being deleted. */
  async delete(key: Buffer, location: ObjectLocation, planned: JsonObject): Promise<boolean> {
    const { api, signal } = this.#context;
    if (signal?.aborted === true) throw cancelled(signal.reason);
    const path = objectPath(textIn(planned['apiVersion']), location);
    try {
      for (let conflicts = 0; conflicts < CONFLICTS_MAX; conflicts++) {
        const today = await api.get<ServedObject>(path);
        if (today === undefined) return true;
        const { uid, resourceVersion } = today.metadata;
        if (uid === factsOf(planned).uid && factsOf(today).isBeingDeleted) return true;
        if (!isSameButForStatus(asStored(today), planned)) break;
        // The preconditions make the deletion fail with a conflict if the object has changed since this read.
        if (await api.delete(path, { uid, resourceVersion }).then(() => true, falseForConflict)) return true;
      }
      this.#changedMeanwhile.push(keyText(key));
    } catch (error) {
      this.#noteRefusal(key, error);
    }
    return false;
  }

  /**
   * Reads the written objects again to verify them, after the controllers have had time to react to the writes.
   * @param checksContent If true, a replaced object does not count as verified if another client has changed its content again.
   */
  async readBack({ checksContent }: { checksContent: boolean }): Promise<ApiOutcome> {
    const { api, signal, onProgress } = this.#context;
    onProgress?.({ phase: 'read-back' });
    if (this.#written.size > 0) await systemClock.sleep(SETTLED_MS, signal);
    const [vanished, changedAgain]: [VanishedKey[], { key: string }[]] = [[], []];
    await eachOf([...this.#written], async ([step, ours]) => {
      const key = keyText(step.key);
      try {
        const served = await this.#withRetries(step, () => api.get<ServedObject>(this.#pathOf(step)));
        if (served?.metadata.uid !== ours.metadata.uid || factsOf(served).isBeingDeleted) {
          vanished.push({ key, reason: step.ownerReferences.length > 0 ? 'owner' : 'deleted' });
        } else if (checksContent && step.today !== undefined && !isAsManifest(served, cleanManifest(ours))) {
          changedAgain.push({ key });
        }
      } catch (error) {
        this.#written.delete(step);
        this.#noteRefusal(step.key, error);
      }
    });
    const written = [...this.#written.keys()].map(({ key, location }) => ({ key, object: location }));
    return {
      leftOut: this.#ownerless.map(({ reason, detail, ...one }) => ({ ...describeKey(one), reason, detail: detail! })),
      written: written.length,
      changedMeanwhile: this.#changedMeanwhile,
      refused: this.#refused,
      ...(this.#withoutManagers.length > 0 && { withoutManagers: this.#withoutManagers }),
      verified: written.length - vanished.length - changedAgain.length,
      vanished,
      changedAgain,
      ...(await blockedWorkloads(written, objectsThroughApi(api), this.#beganMs)),
    };
  }

  async #write(step: ApiStep): Promise<void> {
    const { signal, onProgress } = this.#context;
    if (signal?.aborted === true) throw cancelled(signal.reason);
    const { key, location, today } = step;
    const manifest = today === undefined || step.takesOwners === true ? this.#withOwners(step) : step.manifest;
    if (manifest === undefined) return;
    try {
      const served = await this.#withRetries(step, () =>
        today === undefined ? this.#create(step, manifest) : this.#replace({ ...step, manifest }, today),
      );
      if (served === undefined) return void this.#changedMeanwhile.push(keyText(key));
      this.#written.set(step, served);
      this.#uids.set(oldUidOf(step), served.metadata.uid);
      if (location.kind === 'CustomResourceDefinition') {
        // A CRD is named `<plural>.<group>`.
        this.#newGroups.add(location.name.slice(location.name.indexOf('.') + 1));
      }
      await this.#restoreManagers(step);
    } catch (error) {
      this.#noteRefusal(key, error);
    }
    onProgress?.({
      phase: 'write',
      keysDone: this.#written.size,
      keysTotal: this.#steps.length,
      bytesDone: 0,
      bytesTotal: 0,
    });
  }

  /**
   * Restores an object's `managedFields` with a patch. If the API server rejects the patch, that is recorded but not thrown. The object has
   * already been restored, and the user may not have permission to patch it.
   */
  async #restoreManagers(step: ApiStep): Promise<void> {
    const managers = managersPatch(step);
    if (managers === undefined) return;
    try {
      await this.#withRetries(step, () => this.#context.api.patch(this.#pathOf(step), managers));
    } catch (error) {
      this.#withoutManagers.push({ key: keyText(step.key), message: refusalIn(error).message });
    }
  }

  /**
   * Returns the manifest with the current uids in its ownerReferences. Returns undefined if none of the owners exists, because Kubernetes
   * would immediately delete such an object again.
   */
  #withOwners({ key, location, manifest, ownerReferences, isOrphaned }: ApiStep): JsonObject | undefined {
    const owners = ownerReferences.flatMap((owner) => {
      const uid = this.#uids.get(textIn(owner['uid']));
      return uid === undefined ? [] : [{ ...owner, uid }];
    });
    if (owners.length > 0) {
      return { ...manifest, metadata: { ...objectIn(manifest['metadata']), ownerReferences: owners } };
    }
    const [first] = ownerReferences;
    // The object may be written without owners if it never had any, or if the plan or the user allows orphans.
    if (first === undefined || isOrphaned || this.#context.orphans) return manifest;
    this.#ownerless.push({
      key,
      object: location,
      reason: 'no-owner',
      detail: `${textIn(first['kind'])} ${textIn(first['name'])}`,
    });
    return undefined;
  }

  /** @returns undefined if another client has already created the object with different content. */
  async #create(step: ApiStep, manifest: JsonObject): Promise<ServedObject | undefined> {
    const { api } = this.#context;
    const { location, volume } = step;
    // For a claim, first release its old volume from the uid of the deleted claim.
    if (volume !== undefined) {
      const path = objectPath('v1', {
        plural: 'persistentvolumes',
        namespace: undefined,
        name: textIn(volume.metadata['name']),
      });
      // The volume stays reserved for a PersistentVolumeClaim of this name. The patch includes the volume's resourceVersion, so that it
      // fails if another claim has taken the volume in the meantime.
      const today = await api.get<ServedObject>(path);
      const isUntaken = today !== undefined && fieldAt(today, 'spec', 'claimRef', 'uid') === oldUidOf(step);
      const { resourceVersion } = (isUntaken ? today : volume).metadata;
      await api.patch(path, {
        metadata: { resourceVersion },
        spec: { claimRef: { uid: null, resourceVersion: null } },
      });
      // A retry of this function must not patch the volume again.
      step.volume = undefined;
    }
    try {
      return await api.create(collectionPath(this.#versionOf(step), location), withLastApplied(manifest, step));
    } catch (error) {
      const today = isKubernetesError(error, 409) ? await api.get<ServedObject>(this.#pathOf(step)) : undefined;
      if (today === undefined) throw error;
      if (isAsManifest(today, manifest)) return today;
      // Overwrite the namespace's default service account if it already exists. A controller creates this account in each new namespace,
      // but without the settings that are in the backup.
      return isDefaultAccount(location) ? await this.#replace(step, today) : undefined;
    }
  }

  /**
   * Replaces a live object, and keeps its uid and finalizers. The write goes ahead if only the object's `.status` has changed since it was
   * read. Controllers can update a status many times a second while a rollout is failing.
   * @returns undefined if anything else has changed.
   */
  async #replace(step: ApiStep, planned: ServedObject): Promise<ServedObject | undefined> {
    const { api } = this.#context;
    const {
      labels = {},
      annotations,
      ownerReferences = [],
    } = objectIn(withLastApplied(step.manifest, step)['metadata']);
    let today: ServedObject | undefined = planned;
    for (let conflicts = 0; conflicts < CONFLICTS_MAX; conflicts++) {
      const metadata = {
        ...today.metadata,
        labels,
        annotations: { ...annotationsOfControllers(today), ...objectIn(annotations) },
        ...(step.takesOwners === true && { ownerReferences }),
      };
      const served = await api
        .replace<ServedObject>(this.#pathOf(step), { ...step.manifest, metadata })
        .catch(falseForConflict);
      if (served !== false) return served;
      today = await api.get<ServedObject>(this.#pathOf(step));
      if (today === undefined || !isSameButForStatus(today, planned)) break;
    }
    return undefined;
  }

  async #withRetries<Result>({ location }: ApiStep, send: () => Promise<Result>): Promise<Result> {
    const transientStatuses = this.#newGroups.has(location.group) ? [404, 429] : [429];
    for (const endsMs = monotonicMs() + RETRY_DEADLINE_MS; ; await systemClock.sleep(RETRY_MS, this.#context.signal)) {
      try {
        return await send();
      } catch (error) {
        if (!isKubernetesError(error, ...transientStatuses) || monotonicMs() >= endsMs) throw error;
      }
    }
  }

  #noteRefusal(key: Buffer, error: unknown): void {
    const { status, message } = refusalIn(error);
    if (status === 409) this.#changedMeanwhile.push(keyText(key));
    else this.#refused.push({ key: keyText(key), status, message });
  }

  #versionOf({ manifest }: ApiStep): string {
    return textIn(manifest['apiVersion']);
  }

  #pathOf(step: ApiStep): string {
    return objectPath(this.#versionOf(step), step.location);
  }
}

function falseForConflict(error: unknown): false {
  if (!isKubernetesError(error, 409)) throw error;
  return false;
}

/** Returns the annotations that controllers write for their own use. Without them, Kubernetes would treat a bound claim as new. */
function annotationsOfControllers(object: JsonObject): JsonObject {
  const annotationsOf = (one: JsonObject): JsonObject => objectIn(fieldAt(one, 'metadata', 'annotations'));
  // Cleaning removes the controllers' annotations, so these are the ones that users have written.
  const ofUsers = annotationsOf(cleanManifest(object));
  const entries = Object.entries(annotationsOf(object));
  return Object.fromEntries(entries.filter(([name]) => !(name in ofUsers) && name !== LAST_APPLIED));
}
