import { isKubernetesError, type KubernetesApi } from '@etcd-ops/kubernetes/api';
import type { PlannedMember } from '../resources/task-plan.ts';
import { asSentence, isQuotaUsedUp, lastWarning, whyPodWaits } from './pod-trouble.ts';
import { corePath, statefulSetPath, type Pod, type StatefulSet } from './stateful-set.ts';

/**
 * Creates and deletes the pods of a StatefulSet's members, all at once. The StatefulSet controller could get stuck on this, because members
 * without a quorum may never become ready. With `OrderedReady`, the controller creates a pod only when all pods with lower ordinals are
 * ready. It deletes an unready pod only under the same condition (`processReplica` and `processCondemned` in Kubernetes'
 * stateful_set_control.go).
 */
export class MemberPods {
  readonly #api: KubernetesApi;
  readonly #set: StatefulSet;
  readonly #podNames: string[];

  constructor(api: KubernetesApi, set: StatefulSet, members: readonly PlannedMember[] = []) {
    this.#api = api;
    this.#set = set;
    this.#podNames = members.map(({ pod }) => pod);
  }

  /** Returns the pods that exist. A pod exists until its kubelet has seen its containers end. */
  async existing(): Promise<Pod[]> {
    const pods = await Promise.all(this.#podNames.map((name) => this.#api.get<Pod>(`${this.#path}/${name}`)));
    return pods.filter((pod) => pod !== undefined);
  }

  /** Takes the next step in stopping the members. Returns the names of the pods that are left. */
  async stop(): Promise<string[]> {
    // `#scale` returns false if the controller manages the pods by itself, or has yet to see the new size.
    const mayManagePods = await this.#scale(0);
    const pods = await this.existing();
    for (const { metadata } of mayManagePods ? pods : []) {
      const isOwn = metadata.ownerReferences?.some(({ uid }) => uid === this.#set.metadata.uid) === true;
      if (isOwn && metadata.deletionTimestamp === undefined) await this.#api.delete(`${this.#path}/${metadata.name}`);
    }
    return pods.map(({ metadata }) => metadata.name);
  }

  /** Takes the next step in starting the members. Returns why a member has no pod, or undefined when all members have one. */
  async start(replicas = this.#podNames.length): Promise<string | undefined> {
    const mayManagePods = await this.#scale(replicas);
    const pods = (await this.existing()).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    const missing = this.#podNames.filter((name) => !pods.some(({ metadata }) => metadata.name === name));
    if (missing.length === 0) return undefined;
    let why: string | undefined;
    for (const name of mayManagePods ? missing : []) why ??= await this.#create(name);
    why ??= await lastWarning(this.#api, this.#set.metadata);
    return `There is no pod ${missing.join(', ')}${why === undefined ? '.' : `: ${why}`}`;
  }

  /** Returns why a member's pod is not ready, if that is known. */
  async trouble(): Promise<string | undefined> {
    for (const pod of await this.existing()) {
      const why = (await whyPodWaits(this.#api, pod)) ?? (isStarting(pod) ? 'Its containers are starting.' : undefined);
      if (why !== undefined) return `The pod ${pod.metadata.name} is not ready: ${why}`;
    }
    return undefined;
  }

  /**
   * Returns why the API server would refuse to recreate the pods. They may still be running, because a new admission rule applies only to
   * new pods.
   */
  async refusal(): Promise<string | undefined> {
    const why = await this.#create(this.#podNames[0]!, '?dryRun=All');
    // Ignore an exhausted resource quota. The running pods still count against the quota, and will release their share when they stop.
    return why !== undefined && isQuotaUsedUp(why) ? undefined : why;
  }

  get #path(): string {
    return corePath(this.#set.metadata.namespace, 'pods');
  }

  /** Scales the StatefulSet. Returns true if it is `OrderedReady` and its controller has seen the new size. */
  async #scale(replicas: number): Promise<boolean> {
    const { metadata, spec, status } = this.#set;
    // Pods must not be created or deleted before the controller has seen the size, because it would undo the change.
    if (spec.replicas === replicas) return isOrdered(this.#set) && status?.observedGeneration === metadata.generation;
    await this.#api.patch(`${statefulSetPath(metadata.namespace, metadata.name)}/scale`, { spec: { replicas } });
    return false;
  }

  /**
   * Creates a pod, and returns the reason if the API server rejects it. This can also test whether an existing pod could be recreated,
   * because the API server applies admission rules before it checks for a duplicate name.
   */
  async #create(name: string, queryString = ''): Promise<string | undefined> {
    try {
      await this.#api.create(this.#path + queryString, memberPod(this.#set, name));
    } catch (error) {
      if (isKubernetesError(error, 400, 403, 422)) return asSentence(error.message);
      // A conflict means that the pod already exists, which is not a refusal.
      if (!isKubernetesError(error, 409)) throw error;
    }
    return undefined;
  }
}

function isStarting({ status }: Pod): boolean {
  return status?.containerStatuses?.some(({ ready }) => ready === false) === true;
}

export function isOrdered({ spec }: StatefulSet): boolean {
  return spec.podManagementPolicy !== 'Parallel';
}

/**
 * Builds a member's pod exactly as the StatefulSet controller would, so that the controller does not replace the pod (`newStatefulSetPod`
 * in Kubernetes' stateful_set_utils.go).
 */
function memberPod({ metadata: owner, spec, status }: StatefulSet, name: string): object {
  const { labels, annotations, finalizers } = spec.template.metadata ?? {};
  const claimVolumes = (spec.volumeClaimTemplates ?? []).map(({ metadata }) => ({
    name: metadata.name,
    persistentVolumeClaim: { claimName: `${metadata.name}-${name}` },
  }));
  const otherVolumes = (spec.template.spec.volumes ?? []).filter(
    (volume) => !claimVolumes.some((one) => one.name === volume.name),
  );
  return {
    metadata: {
      name,
      labels: {
        ...labels,
        'statefulset.kubernetes.io/pod-name': name,
        'apps.kubernetes.io/pod-index': name.slice(owner.name.length + 1),
        'controller-revision-hash': status?.updateRevision,
      },
      annotations,
      finalizers,
      ownerReferences: [
        { apiVersion: 'apps/v1', kind: 'StatefulSet', name: owner.name, uid: owner.uid, controller: true },
      ],
    },
    spec: {
      ...spec.template.spec,
      hostname: name,
      subdomain: spec.serviceName,
      volumes: [...claimVolumes, ...otherVolumes],
    },
  };
}
