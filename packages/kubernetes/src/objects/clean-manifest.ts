import { formatJson } from './json-text.ts';
import { listIn, objectIn, textIn } from './object-facts.ts';
import { toServedVersion } from './served-version.ts';
import type { JsonObject, JsonValue } from './stored-object.ts';

/** Metadata fields that the API server sets, or that would be wrong for a recreated object. */
const SERVER_METADATA = [
  'creationTimestamp',
  'deletionGracePeriodSeconds',
  'deletionTimestamp',
  'generation',
  'managedFields',
  'ownerReferences',
  'resourceVersion',
  'selfLink',
  'uid',
];
/** Annotations that kubectl and controllers write for their own use. */
const MACHINE_ANNOTATIONS = [
  'control-plane.alpha.kubernetes.io/leader',
  'deployment.kubernetes.io/revision',
  'deprecated.daemonset.template.generation',
  'kubectl.kubernetes.io/last-applied-configuration',
  'kubernetes.io/service-account.uid',
  'pv.kubernetes.io/bind-completed',
  'pv.kubernetes.io/bound-by-controller',
  'volume.kubernetes.io/selected-node',
];
const JOB_LABELS = ['batch.kubernetes.io/controller-uid', 'batch.kubernetes.io/job-name', 'controller-uid', 'job-name'];
/** Finalizers that admission controllers add again automatically, such as `kubernetes.io/pvc-protection`. */
const OWN_FINALIZER = /^([a-z]+\.)?kubernetes(\.io)?(\/|$)/;
/** The finalizers that the sidecars of a CSI driver add and remove when a volume's reclaim policy or attachment changes. */
const DRIVER_FINALIZER = /^external-(provisioner|attacher)[./]/;
const TOKEN_VOLUME = /^kube-api-access-/;
export const TOKEN_SECRET = 'kubernetes.io/service-account-token';

/**
 * Returns an object as a clean manifest for `kubectl apply` or a Git repository. It removes the status, identifying metadata such as the
 * uid, and fields that the API server or a controller assigned. It keeps the volume name of a PersistentVolumeClaim, and a cluster IP or
 * node port that a user chose.
 */
export function cleanManifest(object: JsonObject): JsonObject {
  const { status: _status, ...manifest } = toServedVersion(structuredClone(object));
  const metadata = objectIn(manifest['metadata']);
  const managedFieldsJson = formatJson(metadata['managedFields'] ?? []);
  drop(metadata, SERVER_METADATA);
  dropWithin(metadata, 'annotations', MACHINE_ANNOTATIONS);
  keepWithin(metadata, 'finalizers', (finalizer) => !OWN_FINALIZER.test(textIn(finalizer)));
  // Check the API group too, because a custom kind can have the name of a built-in kind, such as Knative's Service. The built-in kinds
  // handled here have no dot in their API group.
  const isBuiltIn = !textIn(manifest['apiVersion']).includes('.');
  const clean = isBuiltIn ? CLEANERS[textIn(manifest['kind'])] : undefined;
  const spec = objectIn(manifest['spec']);
  clean?.({ manifest, metadata, spec, isChosen: (field) => managedFieldsJson.includes(`"f:${field}"`) });
  if (Object.keys(spec).length === 0) delete manifest['spec'];
  return manifest;
}

interface Cleaning {
  manifest: JsonObject;
  metadata: JsonObject;
  spec: JsonObject;
  /** Returns whether a client set the field explicitly. A value that the API server allocated has no entry in `managedFields`. */
  isChosen: (field: string) => boolean;
}

const CLEANERS: Readonly<Record<string, ((cleaning: Cleaning) => void) | undefined>> = {
  Namespace: ({ metadata, spec }) => {
    drop(spec, ['finalizers']);
    dropWithin(metadata, 'labels', ['kubernetes.io/metadata.name']);
  },
  Service: ({ spec, isChosen }) => {
    // `None` marks a headless Service, and is never allocated.
    if (spec['clusterIP'] !== 'None' && !isChosen('clusterIP')) drop(spec, ['clusterIP', 'clusterIPs']);
    if (!isChosen('healthCheckNodePort')) drop(spec, ['healthCheckNodePort']);
    if (!isChosen('nodePort')) for (const port of listIn(spec['ports'])) drop(objectIn(port), ['nodePort']);
  },
  Secret: ({ manifest }) => {
    // Remove the data of a service account token, because the token contains the uid of the old service account. A controller writes a new
    // token into an empty Secret.
    if (manifest['type'] === TOKEN_SECRET) drop(manifest, ['data']);
  },
  PersistentVolume: ({ metadata, spec }) => {
    keepWithin(metadata, 'finalizers', (finalizer) => !DRIVER_FINALIZER.test(textIn(finalizer)));
    // Set the uid in the PersistentVolume's `claimRef` to an empty string instead of omitting it. `kubectl apply` then clears the old
    // claim's uid from a Released volume. Otherwise the volume could not bind to a new claim.
    const claim = objectIn(spec['claimRef']);
    if ('name' in claim) Object.assign(claim, { uid: '', resourceVersion: '' });
  },
  Job: ({ metadata, spec }) => {
    // Unless the user chose the selector, the API server has generated it and these labels for the old Job.
    if (spec['manualSelector'] === true) return;
    drop(spec, ['selector']);
    dropWithin(metadata, 'labels', JOB_LABELS);
    dropWithin(objectIn(objectIn(spec['template'])['metadata']), 'labels', JOB_LABELS);
  },
  Pod: ({ spec }) => {
    // The scheduler has set `nodeName`, `serviceAccount` is a deprecated alias, and an admission controller adds the token volume again.
    drop(spec, ['nodeName', 'serviceAccount']);
    const isToken = (entry: JsonValue): boolean => TOKEN_VOLUME.test(textIn(objectIn(entry)['name']));
    keepWithin(spec, 'volumes', (volume) => !isToken(volume));
    for (const list of ['containers', 'initContainers']) {
      for (const container of listIn(spec[list])) {
        keepWithin(objectIn(container), 'volumeMounts', (mount) => !isToken(mount));
      }
    }
  },
};

function drop(object: JsonObject, names: readonly string[]): void {
  for (const name of names) delete object[name];
}

/** Removes entries from a map, and removes the map itself if it becomes empty. */
function dropWithin(object: JsonObject, field: string, names: readonly string[]): void {
  const map = objectIn(object[field]);
  drop(map, names);
  if (Object.keys(map).length === 0) delete object[field];
}

function keepWithin(object: JsonObject, field: string, isKept: (entry: JsonValue) => boolean): void {
  const list = object[field];
  if (!Array.isArray(list)) return;
  const kept = list.filter(isKept);
  if (kept.length === 0) delete object[field];
  else object[field] = kept;
}
