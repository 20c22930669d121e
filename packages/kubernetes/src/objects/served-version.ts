import { listIn, objectIn, textIn } from './object-facts.ts';
import type { JsonObject, JsonValue } from './stored-object.ts';

/**
 * Some API versions are stored in etcd, but not served by API servers. This table maps each of them to the version that is served instead.
 * Except for CRDs, both versions have the same fields.
 */
const SERVED: Readonly<Record<string, string | undefined>> = {
  'apiextensions.k8s.io/v1beta1': 'apiextensions.k8s.io/v1',
  'apiregistration.k8s.io/v1beta1': 'apiregistration.k8s.io/v1',
  'resource.k8s.io/v1beta2': 'resource.k8s.io/v1',
};

/** Converts a stored object, in place, to the version that `kubectl apply` needs. */
export function toServedVersion(object: JsonObject): JsonObject {
  const stored = textIn(object['apiVersion']);
  const served = Object.hasOwn(SERVED, stored) ? SERVED[stored] : undefined;
  if (served === undefined) return object;
  object['apiVersion'] = served;
  if (object['kind'] === 'CustomResourceDefinition') convertDefinition(objectIn(object['spec']));
  return object;
}

/**
 * Converts a CRD from v1beta1 to v1. In v1beta1, the settings that all of the CRD's versions share are at the top level of the spec. In v1,
 * they are repeated in each version. Source: k8s.io/apiextensions-apiserver, v1/conversion.go.
 */
function convertDefinition(spec: JsonObject): void {
  const shared = {
    schema: takeField(spec, 'validation'),
    subresources: takeField(spec, 'subresources'),
    additionalPrinterColumns: takeField(spec, 'additionalPrinterColumns'),
    selectableFields: takeField(spec, 'selectableFields'),
  };
  for (const version of listIn(spec['versions']).map(objectIn)) {
    for (const [name, value] of Object.entries(shared)) {
      if (value !== undefined) version[name] ??= structuredClone(value);
    }
    for (const column of listIn(version['additionalPrinterColumns']).map(objectIn)) {
      column['jsonPath'] = takeField(column, 'JSONPath') ?? '';
    }
  }
  delete spec['version'];
  // False is the default in v1.
  if (spec['preserveUnknownFields'] === false) delete spec['preserveUnknownFields'];
  const conversion = objectIn(spec['conversion']);
  const clientConfig = takeField(conversion, 'webhookClientConfig');
  const conversionReviewVersions = takeField(conversion, 'conversionReviewVersions') ?? [];
  if (clientConfig !== undefined) conversion['webhook'] = { clientConfig, conversionReviewVersions };
}

function takeField(object: JsonObject, name: string): JsonValue | undefined {
  const value = object[name];
  delete object[name];
  return value;
}
