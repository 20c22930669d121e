/**
 * The policies with which Kubernetes erases data. A VolumeSnapshotContent is to its VolumeSnapshot what a volume is to its claim, so
 * "volume" and "claim" mean those, too.
 */
import { factsOf, fieldAt, objectIn, textIn } from './object-facts.ts';
import type { ObjectLocation } from './object-key.ts';
import type { JsonObject } from './stored-object.ts';

/**
 * To "keep" a volume is to switch its reclaim policy to Retain, so that its disk survives the deletion of its claim. This annotation
 * records the original policy, so that any later run can restore it.
 */
export const FORMER_POLICY = 'etcd-ops.io/reclaim-policy';
/** Annotates a volume that was already Released when it was switched to Retain. It stays until a person has checked the disk. */
export const WAS_RELEASED = 'etcd-ops.io/released-before-kept';
const RETAIN = 'Retain';
/** With these policies, the data goes when the claim does. */
const ERASING = ['Delete', 'Recycle'];

const SNAPSHOTS = 'snapshot.storage.k8s.io';
/** The names that differ between volumes and snapshots: two fields of the spec, two key folders, and the kind for kubectl (`word`). */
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

export function namesIn(volume: JsonObject): typeof VOLUME_NAMES {
  return volume['kind'] === 'VolumeSnapshotContent' ? SNAPSHOT_NAMES : VOLUME_NAMES;
}

export function isVolume({ kind, kindPrefix }: ObjectLocation): boolean {
  return kind === 'PersistentVolume' || kindPrefix.endsWith(`/${SNAPSHOT_NAMES.path}`);
}

/** The reclaim policy of a PersistentVolume, and the one that it is to get back. */
export interface Policies {
  policy: string;
  former: string | undefined;
  /** Sets or removes the annotation `WAS_RELEASED`. Undefined leaves it as it is. */
  wasReleased?: boolean | undefined;
}

/** Returns the policy of a volume whose data goes with its claim. */
export function erasingPolicyOf(volume: JsonObject): string | undefined {
  const policy = textIn(fieldAt(volume, 'spec', namesIn(volume).policy));
  return ERASING.includes(policy) ? policy : undefined;
}

/** Returns the policy that a volume had before it was kept. */
export function formerPolicyOf(volume: JsonObject): string | undefined {
  const former = textIn(fieldAt(volume, 'metadata', 'annotations', FORMER_POLICY));
  return ERASING.includes(former) && erasingPolicyOf(volume) === undefined ? former : undefined;
}

/** Returns the policies with which a volume outlives its claim. */
export function keeping(former: string, wasReleased?: boolean): Policies {
  return { policy: RETAIN, former, wasReleased };
}

/** Returns the change that restores the original policy of a kept volume and removes both annotations. */
export function returning(policy: string): Policies {
  return { policy, former: undefined, wasReleased: false };
}

/**
 * True if a provisioner may be deleting the disk of a kept volume: once it has begun, it never looks at the policy again. Source:
 * `deleteVolumeOperation` in sig-storage-lib-external-provisioner.
 */
export function wasKeptLate(volume: JsonObject): boolean {
  return formerPolicyOf(volume) !== undefined && fieldAt(volume, 'metadata', 'annotations', WAS_RELEASED) === 'true';
}

/** Returns the merge patch (RFC 7386) that gives a volume these policies. */
export function policyPatch(
  { policy, former, wasReleased }: Policies,
  volume: JsonObject = {},
): { metadata: JsonObject; spec: JsonObject } {
  const mark = wasReleased === undefined ? {} : { [WAS_RELEASED]: wasReleased ? 'true' : null };
  return {
    metadata: { annotations: { [FORMER_POLICY]: former ?? null, ...mark } },
    spec: { [namesIn(volume).policy]: policy },
  };
}

/** Returns the words of the commands that keep these volumes by hand, one for each policy. */
export function keepCommands(volumes: readonly NamedVolume[]): string[][] {
  return patchCommands(volumes, ({ policy, wasReleased }) => keeping(policy, wasReleased));
}

/** Returns the words of the commands that give kept volumes their own policies. */
export function returnCommands(volumes: readonly NamedVolume[]): string[][] {
  return patchCommands(volumes, ({ policy, wasReleased }) => ({
    ...returning(policy),
    wasReleased: wasReleased === true ? false : undefined,
  }));
}

/** Only its key tells a VolumeSnapshotContent from a volume. */
type NamedVolume = { name: string; key?: string } & Omit<Policies, 'former'>;

function patchCommands(volumes: readonly NamedVolume[], policiesOf: (one: NamedVolume) => Policies): string[][] {
  const kindOf = ({ key = '' }: NamedVolume): JsonObject =>
    key.includes(`/${SNAPSHOT_NAMES.path}`) ? { kind: 'VolumeSnapshotContent' } : {};
  const byPatch = Map.groupBy(volumes, (one) => JSON.stringify(policyPatch(policiesOf(one), kindOf(one))));
  return [...byPatch].map(([patch, own]) => {
    const names = namesIn(kindOf(own[0]!));
    // Custom resources do not take kubectl's default type of patch.
    const type = names === VOLUME_NAMES ? [] : ['--type', 'merge'];
    return ['kubectl', 'patch', names.word, ...own.map(({ name }) => name), ...type, '-p', patch];
  });
}

/**
 * True once Kubernetes has seen that the claim is gone. A provisioner deletes the disk of such a volume unless its policy is Retain.
 * Source: `shouldDelete` in sig-storage-lib-external-provisioner, controller/controller.go, and in the sidecar of external-snapshotter.
 */
export function isReleased(volume: JsonObject): boolean {
  if (namesIn(volume) === SNAPSHOT_NAMES) return factsOf(volume).isBeingDeleted;
  return ['Released', 'Failed'].includes(textIn(fieldAt(volume, 'status', 'phase')));
}

/** A VolumeSnapshotContent has no phase, so it always counts as bound. */
export function isBound(volume: JsonObject): boolean {
  return namesIn(volume) === SNAPSHOT_NAMES || fieldAt(volume, 'status', 'phase') === 'Bound';
}

/** Returns the volume that a claim names; empty if it has none. */
export function volumeNameOf(claim: JsonObject): string {
  const isSnapshot = claim['kind'] === 'VolumeSnapshot';
  return textIn(
    isSnapshot ? fieldAt(claim, 'status', 'boundVolumeSnapshotContentName') : fieldAt(claim, 'spec', 'volumeName'),
  );
}

/** The claim that a volume names. */
export interface ClaimReference {
  namespace: string;
  name: string;
  /** Empty while the volume is only reserved for a claim of this name. */
  uid: string;
  key: string;
  namespaceKey: string;
}

export function claimOf(volume: JsonObject, { kindPrefix }: ObjectLocation): ClaimReference | undefined {
  const names = namesIn(volume);
  const reference = objectIn(fieldAt(volume, 'spec', names.reference));
  const [namespace, name] = [textIn(reference['namespace']), textIn(reference['name'])];
  if (name === '') return undefined;
  const root = kindPrefix.slice(0, -names.path.length);
  return {
    namespace,
    name,
    uid: textIn(reference['uid']),
    key: `${root}${names.claimPath}${namespace}/${name}`,
    namespaceKey: `${root}namespaces/${namespace}`,
  };
}
