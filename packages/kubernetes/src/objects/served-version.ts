import { listIn, objectIn, textIn } from './object-facts.ts';
import type { JsonObject, JsonValue } from './stored-object.ts';

/** Versions that API servers store but do not serve, with the served version. Apart from definitions, the fields are the same. */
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

/** v1beta1 holds at the top what all versions share; v1 repeats it in each. Source: k8s.io/apiextensions-apiserver, v1/conversion.go. */
function convertDefinition(spec: JsonObject): void {
  const shared = {
    schema: take(spec, 'validation'),
    subresources: take(spec, 'subresources'),
    additionalPrinterColumns: take(spec, 'additionalPrinterColumns'),
    selectableFields: take(spec, 'selectableFields'),
  };
  for (const version of listIn(spec['versions']).map(objectIn)) {
    for (const [name, value] of Object.entries(shared)) {
      if (value !== undefined) version[name] ??= structuredClone(value);
    }
    for (const column of listIn(version['additionalPrinterColumns']).map(objectIn)) {
      column['jsonPath'] = take(column, 'JSONPath') ?? '';
    }
  }
  delete spec['version'];
  if (spec['preserveUnknownFields'] === false) delete spec['preserveUnknownFields'];
  const conversion = objectIn(spec['conversion']);
  const clientConfig = take(conversion, 'webhookClientConfig');
  const conversionReviewVersions = take(conversion, 'conversionReviewVersions') ?? [];
  if (clientConfig !== undefined) conversion['webhook'] = { clientConfig, conversionReviewVersions };
}

function take(object: JsonObject, name: string): JsonValue | undefined {
  const value = object[name];
  delete object[name];
  return value;
}
