import { objectIn, textIn } from '../objects/object-facts.ts';
import type { JsonObject, JsonValue } from '../objects/stored-object.ts';

/** The default values from an OpenAPI schema, as a tree of fields. Branches without any default are omitted. */
export interface Defaults {
  value: JsonValue | undefined;
  properties: [name: string, Defaults][];
  /** The defaults for the items of a list, or for the values of a map. */
  each: Defaults | undefined;
}

/**
 * Sets a missing `status.phase` to Pending, because a new PersistentVolumeClaim is stored without a phase. Source:
 * SetDefaults_PersistentVolumeClaim in kubernetes/pkg/apis/core/v1/defaults.go.
 */
export function fillPhase(object: JsonObject): void {
  const status = objectIn(object['status']);
  object['status'] = { ...status, phase: textIn(status['phase']) || 'Pending' };
}

/** Extracts the default values from the OpenAPI schema of a custom kind. Returns undefined if it has none. */
export function defaultsOf(schema: JsonValue | undefined): Defaults | undefined {
  if (schema === undefined) return undefined;
  const { default: value, properties: declared, items, additionalProperties } = objectIn(schema);
  const properties = Object.entries(objectIn(declared)).flatMap(([name, inner]): Defaults['properties'] => {
    const innerDefaults = defaultsOf(inner);
    return innerDefaults === undefined ? [] : [[name, innerDefaults]];
  });
  const each = defaultsOf(items ?? additionalProperties);
  return value === undefined && each === undefined && properties.length === 0 ? undefined : { value, properties, each };
}

/** Fills absent fields in place, as an API server does when it reads a custom resource from etcd. */
export function fillDefaults(value: JsonValue | undefined, defaults: Defaults | undefined): void {
  if (defaults === undefined || typeof value !== 'object' || value === null) return;
  for (const item of Object.values(value)) fillDefaults(item, defaults.each);
  // For a list, this is an empty object.
  const object = objectIn(value);
  for (const [name, inner] of defaults.properties) {
    if (!(name in object) && inner.value !== undefined) object[name] = structuredClone(inner.value);
    if (Object.hasOwn(object, name)) fillDefaults(object[name], inner);
  }
}
