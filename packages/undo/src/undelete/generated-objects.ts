import { factsOf, fieldAt, isDeleteHook, objectIn, textIn, type ObjectLocation } from '@etcd-ops/kubernetes/objects';
import type { SavedObject, DecodedKey } from './decode-key.ts';
import type { LeftOutReason } from './undelete-types.ts';

/** The resources in which API servers write their heartbeats. */
const HEARTBEATS = ['masterleases', 'peerserverleases'];
/** Maps a kind to the kinds of owner that adopt such an object, by its labels or name, if it has no ownerReferences. */
const ADOPTERS: Readonly<Record<string, readonly string[] | undefined>> = {
  ReplicaSet: ['Deployment'],
  ControllerRevision: ['StatefulSet', 'DaemonSet'],
  PersistentVolumeClaim: ['StatefulSet'],
};
/** Maps a kind to the kinds of owner that name such objects after themselves, as `<owner>-<suffix>`. */
const NAMED_AFTER: Readonly<Record<string, readonly string[] | undefined>> = {
  Pod: ['ReplicaSet', 'ReplicationController', 'StatefulSet', 'DaemonSet', 'Job'],
  EndpointSlice: ['Service'],
  ReplicaSet: ['Deployment'],
  ControllerRevision: ['StatefulSet', 'DaemonSet'],
  Job: ['CronJob'],
};

/** Returns why an object is internal to the API server and is never restored, or undefined for other objects. */
export function internalReason({ kind, group, plural }: ObjectLocation): LeftOutReason | undefined {
  // Never restore the allocation records of service IPs and node ports. An old record could mark an address as free although a Service uses
  // it.
  if (kind === 'IPAddress' || (group === '' && plural === 'ranges')) return 'allocation';
  return group === '' && HEARTBEATS.includes(plural) ? 'ephemeral' : undefined;
}

/** Recognises the objects that Kubernetes generates itself, which an undelete restores only on request. */
export class GeneratedObjects {
  readonly #saved: readonly DecodedKey[];
  #names: Set<string> | undefined;

  constructor(saved: readonly DecodedKey[]) {
    this.#saved = saved;
  }

  /** Returns why an object is left out by default, or undefined if it is not. */
  reasonOf(saved: SavedObject): LeftOutReason | undefined {
    const { kind } = saved.location;
    if (kind === 'Lease' || kind === 'LeaseCandidate') return 'ephemeral';
    if (kind === 'Event') return 'event';
    const isGenerated = saved.stored.form === 'encrypted' ? this.#isNamedAfterOwner(saved) : isMadeByController(saved);
    return isGenerated ? 'generated' : undefined;
  }

  /** Guesses whether an encrypted object has a controller, by checking whether its name has the form `<owner>-<suffix>`. */
  #isNamedAfterOwner({ location: { kind = '', namespace, name } }: SavedObject): boolean {
    // The suffix is a number, or a random string from the alphabet that Kubernetes uses for generated names.
    const owner = /^(.+)-(?:\d+|[bcdfghjklmnpqrstvwxz2456789]{5,10})$/.exec(name)?.[1];
    if (owner === undefined) return false;
    this.#names ??= new Set(this.#saved.map(({ location: one }) => `${one?.kind}/${one?.namespace}/${one?.name}`));
    return (
      NAMED_AFTER[kind]?.some((controllerKind) => this.#names!.has(`${controllerKind}/${namespace}/${owner}`)) === true
    );
  }
}

/** Returns true for an object that a controller creates from a parent object, and creates again when the parent is restored. */
function isMadeByController({ location, stored }: SavedObject): boolean {
  if (!('object' in stored)) return false;
  const { owners, labels } = factsOf(stored.object);
  const controllerKind = owners.find(({ isController }) => isController)?.kind;
  switch (location.kind) {
    case 'ControllerRevision':
    case 'ReplicaSet':
      return controllerKind !== undefined;
    case 'Pod':
      return controllerKind !== undefined || isDeleteHook(stored);
    case 'Job':
      return controllerKind === 'CronJob' || isDeleteHook(stored);
    case 'ResourceClaim':
      return controllerKind === 'Pod';
    case 'APIService':
      return 'kube-aggregator.kubernetes.io/automanaged' in labels;
    case 'EndpointSlice':
      return textIn(labels['endpointslice.kubernetes.io/managed-by']).endsWith('controller.k8s.io');
    case 'Endpoints':
      return (
        // An Endpoints object with this label or annotation was written by the endpoints controller.
        'endpoints.kubernetes.io/managed-by' in labels ||
        'endpoints.kubernetes.io/last-change-trigger-time' in
          objectIn(fieldAt(stored.object, 'metadata', 'annotations'))
      );
    default:
      return false;
  }
}

/** Returns true for the ConfigMap `kube-root-ca.crt`, which a controller keeps up to date in each namespace. */
export function isPublishedCa({ kind, name }: ObjectLocation): boolean {
  return kind === 'ConfigMap' && name === 'kube-root-ca.crt';
}

/** Returns true for the kinds that store a workload's rollout history, which `kubectl rollout undo` and a paused Deployment need. */
export function isHistory({ kind }: ObjectLocation): boolean {
  return kind === 'ReplicaSet' || kind === 'ControllerRevision';
}

/**
 * Checks whether an object has a single owner whose controller would adopt the object if it were restored without ownerReferences. If so,
 * returns the owner's uid.
 */
export function adopterOf({ location, stored }: SavedObject): string | undefined {
  const [owner, ...others] = 'object' in stored ? factsOf(stored.object).owners : [];
  if (owner === undefined || others.length > 0 || !owner.apiVersion.startsWith('apps/')) return undefined;
  return ADOPTERS[location.kind ?? '']?.includes(owner.kind) === true ? owner.uid : undefined;
}
