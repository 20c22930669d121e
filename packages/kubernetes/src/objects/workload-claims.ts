import { factsOf, fieldAt, listIn, objectIn, textIn } from './object-facts.ts';
import type { ObjectLocation } from './object-key.ts';
import { referencesOf } from './references.ts';
import type { JsonObject } from './stored-object.ts';

/** Limits the replica count, so that a damaged value cannot exhaust memory. */
const REPLICAS_MAX = 10_000;

/**
 * Returns the keys of the claims that a pod or the pods of a workload mount. The claims of a StatefulSet are named
 * `<template>-<set>-<ordinal>`. Source: kubernetes/pkg/controller/statefulset/stateful_set_utils.go.
 */
export function claimKeysOf(location: ObjectLocation, object: JsonObject): string[] {
  // Replace the kind's folder in its prefix, as in `/registry/pods/`, with the folder of the claims in the same namespace.
  const folder = location.kindPrefix.replace(/(?<=\/)[^/]+\/$/, `persistentvolumeclaims/${location.namespace}/`);
  const referencedKeys = referencesOf(location, object).flatMap(({ key }) => (key.startsWith(folder) ? key : []));
  if (location.kind !== 'StatefulSet') return referencedKeys;
  const firstOrdinal = Number(fieldAt(object, 'spec', 'ordinals', 'start') ?? 0);
  const length = Math.min(Number(fieldAt(object, 'spec', 'replicas') ?? 1), REPLICAS_MAX);
  const templateKeys = listIn(fieldAt(object, 'spec', 'volumeClaimTemplates')).flatMap((template) => {
    const stem = `${folder}${textIn(fieldAt(objectIn(template), 'metadata', 'name'))}-${location.name}`;
    return Array.from({ length }, (_, index) => `${stem}-${firstOrdinal + index}`);
  });
  return referencedKeys.concat(templateKeys);
}

/**
 * Returns the name of the pod whose deletion will also delete this PersistentVolumeClaim. When a StatefulSet with `whenScaled: Delete` is
 * scaled down, its controller makes each surplus pod the owner of that pod's claims (`updateClaimOwnerRefForSetAndPod`).
 */
export function condemningPodOf(claim: JsonObject): string | undefined {
  const [owner, ...others] = factsOf(claim).owners;
  // The pod of a StatefulSet ends with its ordinal, and its claims end with the name of the pod.
  if (owner?.kind !== 'Pod' || others.length > 0 || !/-\d+$/.test(owner.name)) return undefined;
  return textIn(fieldAt(claim, 'metadata', 'name')).endsWith(`-${owner.name}`) ? owner.name : undefined;
}
