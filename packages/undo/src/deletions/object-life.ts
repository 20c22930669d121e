import {
  factsOf,
  fieldAt,
  isDeleteHook,
  isUninstalling,
  readLifecycle,
  readStoredObject,
  releaseNameOf,
  textIn,
  withoutCompression,
  type ObjectLifecycle,
  type StoredObject,
} from '@etcd-ops/kubernetes/objects';

/**
 * The metadata of an object that is needed to find out which deletion removed it. Helm's status `uninstalling` is treated like a
 * deletionTimestamp.
 */
export interface ObjectLife extends ObjectLifecycle {
  /** The name of the Helm release that installed the object. */
  releaseName?: string | undefined;
  /** The object is a hook that `helm uninstall` creates. */
  isHook?: boolean | undefined;
  /** Whether deleting the object loses no data, although it has no controller. */
  isDisposable?: boolean | undefined;
}

const HELM_TEXT = Buffer.from('helm.');
/**
 * Strings that identify an object of a Helm release. They occur in the annotations of its objects and hooks, and in the type of its release
 * records. Pods do not match, because they have only the label `helm.sh/chart`.
 */
const RELEASE_TEXTS = ['helm.sh/release', 'helm.sh/hook', 'sh.helm.release.v1.'].map((text) => Buffer.from(text));
const AUTOMANAGED = 'kube-aggregator.kubernetes.io/automanaged';
const FINISHED_PHASES = ['Succeeded', 'Failed'];
const DISPOSABLE_TEXTS = [AUTOMANAGED, ...FINISHED_PHASES].map((text) => Buffer.from(text));

/**
 * Reads the deletion-related metadata (`ObjectLife`) of a stored value. Returns undefined if the value is encrypted or unreadable. The
 * whole object is decoded only if `isDisposable` may apply to it, or if it may be part of a Helm release.
 */
export function readObjectLife(value: Uint8Array): ObjectLife | undefined {
  const bytes = withoutCompression(value);
  const lifecycle = readLifecycle(bytes);
  if (lifecycle === undefined) return undefined;
  const mayBeDisposable = !lifecycle.hasController && DISPOSABLE_TEXTS.some((part) => bytes.includes(part));
  if (mayBeDisposable && isDisposable(readStoredObject(bytes))) return { ...lifecycle, isDisposable: true };
  // Every text of a release contains `helm.`, so this single search rules out most objects quickly.
  if (!bytes.includes(HELM_TEXT) || !RELEASE_TEXTS.some((part) => bytes.includes(part))) return lifecycle;
  const stored = readStoredObject(bytes);
  const isBeingDeleted = lifecycle.isBeingDeleted || isUninstalling(stored);
  return { ...lifecycle, isBeingDeleted, releaseName: releaseNameOf(stored), isHook: isDeleteHook(stored) };
}

/**
 * Returns true for the APIService that the API server keeps for a CRD, and for a pod that had finished before it was deleted. A finished
 * pod is recognised by being deleted without a grace period. Source: CheckGracefulDelete in kubernetes/pkg/registry/core/pod/strategy.go.
 */
function isDisposable(stored: StoredObject): boolean {
  if (!('object' in stored)) return false;
  const { kind, object } = stored;
  if (kind === 'APIService') return AUTOMANAGED in factsOf(object).labels;
  const graceSeconds = fieldAt(object, 'metadata', 'deletionGracePeriodSeconds') ?? 0;
  return kind === 'Pod' && graceSeconds === 0 && FINISHED_PHASES.includes(textIn(fieldAt(object, 'status', 'phase')));
}
