import { fieldAt, listIn, objectIn, textIn } from '../objects/object-facts.ts';
import { toServedVersion } from '../objects/served-version.ts';
import type { JsonObject } from '../objects/stored-object.ts';
import { Fields } from '../tables/fields.ts';
import { customTable } from '../tables/object-table.ts';
import { customFields } from './field-selector.ts';
import { defaultsOf } from './read-defaults.ts';
import type { ServedResource } from './served-resource.ts';

/**
 * Returns the served versions of a CustomResourceDefinition. The result does not keep the definition's schemas in memory, because they are
 * large.
 */
export function customResources(stored: JsonObject): ServedResource[] {
  const definition = toServedVersion(stored);
  const spec = new Fields(definition['spec']);
  const versions = spec.list('versions').filter((version) => version.isTrue('served'));
  const needsWebhook = spec.text('conversion.strategy') === 'Webhook';
  // If converting between versions needs a webhook, list only the storage version in discovery. Clients would otherwise choose the newest
  // version, and this server cannot call the webhook.
  const isStoredOnly = needsWebhook && versions.some((version) => version.isTrue('storage'));
  const [group, plural, kind] = [spec.text('group'), spec.text('names.plural'), spec.text('names.kind')];
  const defaults = new Map(
    listIn(fieldAt(definition, 'spec', 'versions'))
      .map(objectIn)
      .map((one) => [`${group}/${textIn(one['name'])}`, defaultsOf(fieldAt(one, 'schema', 'openAPIV3Schema'))]),
  );
  return versions.map((declared) => {
    const version = declared.text('name');
    const apiVersion = `${group}/${version}`;
    return {
      group,
      version,
      apiVersion,
      kind,
      listKind: spec.text('names.listKind') || `${kind}List`,
      plural,
      singular: spec.text('names.singular') || kind.toLowerCase(),
      shortNames: spec.texts('names.shortNames'),
      categories: spec.texts('names.categories'),
      isNamespaced: spec.text('scope') === 'Namespaced',
      isAnnounced: !isStoredOnly || declared.isTrue('storage'),
      path: `${group}/${plural}`,
      fields: customFields(declared),
      defaults,
      table: constant(customTable(definition, version)),
      convert: converterTo(apiVersion, needsWebhook),
    };
  });
}

function constant<Value>(value: Value): () => Value {
  return () => value;
}

/**
 * Returns a function that converts a custom resource to the given API version. If the CRD has no conversion webhook, its versions differ
 * only in the field `apiVersion`.
 */
function converterTo(apiVersion: string, needsWebhook: boolean): ServedResource['convert'] {
  return (object) =>
    needsWebhook
      ? { object, isExact: object['apiVersion'] === apiVersion }
      : { object: { ...object, apiVersion }, isExact: true };
}
