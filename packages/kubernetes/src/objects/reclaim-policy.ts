import { withAnnotation, withSpecText } from './edit-stored.ts';
import { fieldAt, objectIn, textIn } from './object-facts.ts';
import type { ObjectLocation } from './object-key.ts';
import type { JsonObject } from './stored-object.ts';

/** A kept volume notes its own policy here, so that any later run can give it back. */
const FORMER_POLICY = 'etcd-ops.io/reclaim-policy';
const POLICY = 'persistentVolumeReclaimPolicy';
const RETAIN = 'Retain';
/** With these policies, the data goes when the claim does. */
const ERASING = ['Delete', 'Recycle'];
const VOLUMES_PATH = 'persistentvolumes/';

/** The reclaim policy of a PersistentVolume, and the one that it is to get back. */
export interface Policies {
  policy: string;
  former: string | undefined;
}

/** Returns the policy of a volume whose data goes with its claim. */
export function erasingPolicyOf(volume: JsonObject): string | undefined {
  const policy = textIn(fieldAt(volume, 'spec', POLICY));
  return ERASING.includes(policy) ? policy : undefined;
}

/** Returns the policy that a volume had before it was kept. */
export function formerPolicyOf(volume: JsonObject): string | undefined {
  const former = textIn(fieldAt(volume, 'metadata', 'annotations', FORMER_POLICY));
  return ERASING.includes(former) && erasingPolicyOf(volume) === undefined ? former : undefined;
}

/** Returns the policies with which a volume outlives its claim. */
export function keeping(former: string): Policies {
  return { policy: RETAIN, former };
}

/** Returns the merge patch (RFC 7386) that gives a volume these policies. */
export function policyPatch({ policy, former }: Policies): { metadata: JsonObject; spec: JsonObject } {
  return { metadata: { annotations: { [FORMER_POLICY]: former ?? null } }, spec: { [POLICY]: policy } };
}

/** Does to the plain bytes of a volume what {@link policyPatch} does through an API server. */
export function withPolicies(value: Uint8Array, { policy, former }: Policies): Buffer {
  return withAnnotation(withSpecText(value, POLICY, policy), FORMER_POLICY, former);
}

/** Returns the words of the commands that keep these volumes by hand, one for each policy. */
export function keepCommands(volumes: readonly { name: string; policy: string }[]): string[][] {
  return [...Map.groupBy(volumes, ({ policy }) => policy)].map(([policy, own]) => [
    ...['kubectl', 'patch', 'pv', ...own.map(({ name }) => name)],
    ...['-p', JSON.stringify(policyPatch(keeping(policy)))],
  ]);
}

/**
 * True once Kubernetes has seen that the claim is gone. A provisioner deletes the disk of such a volume unless its policy is Retain.
 * Source: `shouldDelete` in sig-storage-lib-external-provisioner, controller/controller.go.
 */
export function isReleased(volume: JsonObject): boolean {
  return ['Released', 'Failed'].includes(textIn(fieldAt(volume, 'status', 'phase')));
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
  const reference = objectIn(fieldAt(volume, 'spec', 'claimRef'));
  const [namespace, name] = [textIn(reference['namespace']), textIn(reference['name'])];
  if (name === '') return undefined;
  const root = kindPrefix.slice(0, -VOLUMES_PATH.length);
  return {
    namespace,
    name,
    uid: textIn(reference['uid']),
    key: `${root}persistentvolumeclaims/${namespace}/${name}`,
    namespaceKey: `${root}namespaces/${namespace}`,
  };
}
