import { fieldAt, listIn, objectIn, textIn } from './object-facts.ts';
import type { ObjectLocation } from './object-key.ts';
import type { StoredObject } from './stored-object.ts';

export const DEFINITIONS_PATH = 'apiextensions.k8s.io/customresourcedefinitions';

/** True for a custom resource: its kind is not built in, and its key names an API group (`/registry/<group>/<plural>/...`). */
export function isCustom({ kind, group }: ObjectLocation): boolean {
  return kind === undefined && group !== '';
}

/** Returns the key of the CustomResourceDefinition of a custom resource. */
export function definitionKeyOf(location: ObjectLocation): string | undefined {
  if (!isCustom(location)) return undefined;
  const { kindPrefix, group, plural } = location;
  return `${kindPrefix.slice(0, -`${group}/${plural}/`.length)}${DEFINITIONS_PATH}/${plural}.${group}`;
}

/** Returns the key prefix of the custom resources that a CRD defines. The name of a CRD is always `<plural>.<group>`. */
export function resourcesPrefixOf({ kind, kindPrefix, name }: ObjectLocation): string | undefined {
  const dot = name.indexOf('.');
  if (kind !== 'CustomResourceDefinition' || dot === -1) return undefined;
  return `${kindPrefix.slice(0, -`${DEFINITIONS_PATH}/`.length)}${name.slice(dot + 1)}/${name.slice(0, dot)}/`;
}

/**
 * Returns all versions of a CRD, such as `example.com/v1`. Versions that are not served are included, because an API server can still
 * decode them. The result is undefined for an encrypted CRD.
 */
export function versionsOf(definition: StoredObject): string[] | undefined {
  if (!('object' in definition)) return undefined;
  const group = textIn(fieldAt(definition.object, 'spec', 'group'));
  const versions = listIn(fieldAt(definition.object, 'spec', 'versions'));
  return versions.map((version) => `${group}/${textIn(objectIn(version)['name'])}`);
}
