import { factsOf, fieldAt, textIn } from './object-facts.ts';
import type { ObjectLocation } from './object-key.ts';
import type { JsonObject, StoredObject } from './stored-object.ts';

/** Matches the name of the Secret or ConfigMap in which Helm stores one revision of a release. Source: helm/pkg/storage/storage.go. */
const RECORD_NAME = /^sh\.helm\.release\.v1\.(.+)\.v(\d+)$/;

export interface ReleaseRecord {
  /** The release, as `<namespace>/<name>`. */
  release: string;
  revision: number;
}

/** Returns the release and revision that a Helm release record stores, or undefined for any other object. */
export function releaseRecordOf({
  kind,
  namespace,
  name,
}: Pick<ObjectLocation, 'kind' | 'namespace' | 'name'>): ReleaseRecord | undefined {
  const [, release, revision] = ((kind === 'Secret' || kind === 'ConfigMap') && RECORD_NAME.exec(name)) || [];
  return release === undefined ? undefined : { release: `${namespace}/${release}`, revision: Number(revision) };
}

/**
 * Returns whether a Helm release record has the status "uninstalling". `helm uninstall` sets this status before it deletes anything. Helm
 * neither lists nor upgrades a release with this status.
 */
export function isUninstalling(stored: StoredObject): boolean {
  return statusOf(stored) === 'uninstalling';
}

/** Returns whether a release record is marked as uninstalled. `helm uninstall --keep-history` does this instead of deleting the record. */
export function isUninstalled(stored: StoredObject): boolean {
  return statusOf(stored) === 'uninstalled';
}

function statusOf(stored: StoredObject): string {
  const labels = 'object' in stored ? factsOf(stored.object).labels : {};
  return labels['owner'] === 'helm' ? textIn(labels['status']) : '';
}

/** Returns the name of the release that installed an object, or ''. Source: helm/pkg/action/validate.go. */
export function releaseNameOf(stored: StoredObject): string {
  return annotation(stored, 'meta.helm.sh/release-name');
}

/** Returns whether the object is a Helm hook that `helm uninstall` creates. A hook's metadata does not say to which release it belongs. */
export function isDeleteHook(stored: StoredObject): boolean {
  return /\b(pre|post)-delete\b/.test(annotation(stored, 'helm.sh/hook'));
}

function annotation(stored: StoredObject, name: string): string {
  return 'object' in stored ? textIn(fieldAt(stored.object, 'metadata', 'annotations', name)) : '';
}

/** Returns the release that installed an object, as `<namespace>/<name>`. Source: setMetadataVisitor in helm/pkg/action/validate.go. */
export function releaseOf(object: JsonObject): string | undefined {
  const releaseAnnotation = (name: string): string =>
    textIn(fieldAt(object, 'metadata', 'annotations', `meta.helm.sh/release-${name}`));
  return releaseAnnotation('name') === ''
    ? undefined
    : `${releaseAnnotation('namespace')}/${releaseAnnotation('name')}`;
}

/** Returns whether the object's resource policy tells Helm never to delete it. Source: helm/pkg/kube/resource_policy.go. */
export function isKeptByHelm(object: JsonObject): boolean {
  return fieldAt(object, 'metadata', 'annotations', 'helm.sh/resource-policy') === 'keep';
}
