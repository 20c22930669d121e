/**
 * Reads and changes the reclaim policies under which Kubernetes erases the data of a PersistentVolume when its PersistentVolumeClaim is
 * deleted. A VolumeSnapshotContent and its VolumeSnapshot work the same way, so in this file "volume" and "claim" also cover those two
 * kinds.
 */
import { factsOf, fieldAt, objectIn, textIn } from './object-facts.ts';
import type { ObjectLocation } from './object-key.ts';
import type { JsonObject } from './stored-object.ts';

/**
 * The annotation that records a PersistentVolume's original reclaim policy, so that a later run of etcd-ops can restore that policy.
 * etcd-ops switches the policy to Retain so that the disk survives the deletion of its PersistentVolumeClaim. In this code, that is called
 * keeping the volume.
 */
export const FORMER_POLICY = 'etcd-ops.io/reclaim-policy';
/**
 * The annotation for a volume that was already Released when etcd-ops switched its reclaim policy to Retain. The disk of that volume may
 * have been erased. The annotation stays until an operator has checked the disk.
 */
export const WAS_RELEASED = 'etcd-ops.io/released-before-kept';
const RETAIN = 'Retain';
/** The policies under which the data is erased when the claim is deleted. */
const ERASING = ['Delete', 'Recycle'];

const SNAPSHOTS = 'snapshot.storage.k8s.io';
/**
 * The names for a PersistentVolume that differ from those for a VolumeSnapshotContent: two field names in the spec, two etcd key prefixes,
 * and the resource name for kubectl (`word`).
 */
const VOLUME_NAMES = {
  policy: 'persistentVolumeReclaimPolicy',
  reference: 'claimRef',
  path: 'persistentvolumes/',
  claimPath: 'persistentvolumeclaims/',
  word: 'pv',
};
const SNAPSHOT_NAMES: typeof VOLUME_NAMES = {
  policy: 'deletionPolicy',
  reference: 'volumeSnapshotRef',
  path: `${SNAPSHOTS}/volumesnapshotcontents/`,
  claimPath: `${SNAPSHOTS}/volumesnapshots/`,
  word: 'volumesnapshotcontent',
};

/** Returns the names for the kind of a volume. */
export function namesIn(volume: JsonObject): typeof VOLUME_NAMES {
  return volume['kind'] === 'VolumeSnapshotContent' ? SNAPSHOT_NAMES : VOLUME_NAMES;
}

export function isVolume({ kind, kindPrefix }: ObjectLocation): boolean {
  return kind === 'PersistentVolume' || kindPrefix.endsWith(`/${SNAPSHOT_NAMES.path}`);
}

/** The reclaim policy to set on a PersistentVolume, and the original policy to restore later. */
export interface Policies {
  policy: string;
  former: string | undefined;
  /** Sets or removes the annotation `WAS_RELEASED`. Undefined leaves it as it is. */
  wasReleased?: boolean | undefined;
}

/** Returns the reclaim policy of a volume if that policy erases the data when the claim is deleted. */
export function erasingPolicyOf(volume: JsonObject): string | undefined {
  const policy = textIn(fieldAt(volume, 'spec', namesIn(volume).policy));
  return ERASING.includes(policy) ? policy : undefined;
}

/** Returns the policy that a volume had before it was switched to Retain. */
export function formerPolicyOf(volume: JsonObject): string | undefined {
  const former = textIn(fieldAt(volume, 'metadata', 'annotations', FORMER_POLICY));
  // The annotation counts only while the volume still has a policy that keeps its data.
  return ERASING.includes(former) && erasingPolicyOf(volume) === undefined ? former : undefined;
}

/** Returns the change that switches a volume to Retain, so that it outlives its claim. `former` is recorded as its original policy. */
export function keeping(former: string, wasReleased?: boolean): Policies {
  return { policy: RETAIN, former, wasReleased };
}

/** Returns the change that restores the original policy of a volume that was switched to Retain, and removes both annotations. */
export function returning(policy: string): Policies {
  return { policy, former: undefined, wasReleased: false };
}

/**
 * Returns true if the volume was switched to Retain too late, so a provisioner may already be deleting its disk. Once a provisioner has
 * begun to delete a disk, it never checks the policy again. Source: `deleteVolumeOperation` in sig-storage-lib-external-provisioner.
 */
export function wasKeptLate(volume: JsonObject): boolean {
  return formerPolicyOf(volume) !== undefined && fieldAt(volume, 'metadata', 'annotations', WAS_RELEASED) === 'true';
}

/** Returns the merge patch (RFC 7386) that gives a volume these policies. */
export function policyPatch(
  { policy, former, wasReleased }: Policies,
  volume: JsonObject = {},
): { metadata: JsonObject; spec: JsonObject } {
  // In a merge patch, null removes an annotation.
  const mark = wasReleased === undefined ? {} : { [WAS_RELEASED]: wasReleased ? 'true' : null };
  return {
    metadata: { annotations: { [FORMER_POLICY]: former ?? null, ...mark } },
    spec: { [namesIn(volume).policy]: policy },
  };
}

/** Returns the kubectl commands, as argument lists, that switch these volumes to Retain. There is one for each original policy. */
export function keepCommands(volumes: readonly NamedVolume[]): string[][] {
  return patchCommands(volumes, ({ policy, wasReleased }) => keeping(policy, wasReleased));
}

/** Returns the kubectl commands, as argument lists, that restore the original policies of these volumes. */
export function returnCommands(volumes: readonly NamedVolume[]): string[][] {
  return patchCommands(volumes, ({ policy, wasReleased }) => ({
    ...returning(policy),
    // The patch mentions the annotation `WAS_RELEASED` only if the volume has it.
    wasReleased: wasReleased === true ? false : undefined,
  }));
}

/** A volume with its policies. Only `key` distinguishes a VolumeSnapshotContent from a PersistentVolume. */
type NamedVolume = { name: string; key?: string } & Omit<Policies, 'former'>;

function patchCommands(volumes: readonly NamedVolume[], policiesOf: (one: NamedVolume) => Policies): string[][] {
  // A stand-in for the volume, with just the `kind` that `namesIn` reads.
  const kindOf = ({ key = '' }: NamedVolume): JsonObject =>
    key.includes(`/${SNAPSHOT_NAMES.path}`) ? { kind: 'VolumeSnapshotContent' } : {};
  const byPatch = Map.groupBy(volumes, (one) => JSON.stringify(policyPatch(policiesOf(one), kindOf(one))));
  return [...byPatch].map(([patch, group]) => {
    const names = namesIn(kindOf(group[0]!));
    // Custom resources do not support kubectl's default patch type.
    const type = names === VOLUME_NAMES ? [] : ['--type', 'merge'];
    return ['kubectl', 'patch', names.word, ...group.map(({ name }) => name), ...type, '-p', patch];
  });
}

/**
 * Returns whether Kubernetes has noticed that a volume's claim was deleted. A provisioner then deletes the volume's disk, unless the
 * reclaim policy is Retain. Source: `shouldDelete` in sig-storage-lib-external-provisioner, controller/controller.go, and in the sidecar of
 * external-snapshotter.
 */
export function isReleased(volume: JsonObject): boolean {
  if (namesIn(volume) === SNAPSHOT_NAMES) return factsOf(volume).isBeingDeleted;
  return ['Released', 'Failed'].includes(textIn(fieldAt(volume, 'status', 'phase')));
}

/** Returns whether a volume is bound to a claim. A VolumeSnapshotContent has no phase, so it always counts as bound. */
export function isBound(volume: JsonObject): boolean {
  return namesIn(volume) === SNAPSHOT_NAMES || fieldAt(volume, 'status', 'phase') === 'Bound';
}

/** Returns the name of the volume that a claim refers to, or '' if there is none. */
export function volumeNameOf(claim: JsonObject): string {
  const isSnapshot = claim['kind'] === 'VolumeSnapshot';
  return textIn(
    isSnapshot ? fieldAt(claim, 'status', 'boundVolumeSnapshotContentName') : fieldAt(claim, 'spec', 'volumeName'),
  );
}

/** The claim that a volume is bound to or reserved for. */
export interface ClaimReference {
  namespace: string;
  name: string;
  /** The uid of the claim. It is empty while the volume is only reserved for a claim of this name. */
  uid: string;
  key: string;
  namespaceKey: string;
}

export function claimOf(volume: JsonObject, { kindPrefix }: ObjectLocation): ClaimReference | undefined {
  const names = namesIn(volume);
  const reference = objectIn(fieldAt(volume, 'spec', names.reference));
  const [namespace, name] = [textIn(reference['namespace']), textIn(reference['name'])];
  if (name === '') return undefined;
  // The API server's prefix, such as `/registry/`.
  const root = kindPrefix.slice(0, -names.path.length);
  return {
    namespace,
    name,
    uid: textIn(reference['uid']),
    key: `${root}${names.claimPath}${namespace}/${name}`,
    namespaceKey: `${root}namespaces/${namespace}`,
  };
}
