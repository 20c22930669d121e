import { jsonValue } from '../objects/edit-stored.ts';
import { fieldAt } from '../objects/object-facts.ts';
import { readStoredObject } from '../objects/read-stored-object.ts';
import { openValue, type SavedObject } from './decode-key.ts';
import { definitionKeyOf } from './definitions.ts';
import { nameOfKey, type LiveKey, type UndeleteOptions } from './undelete-types.ts';

/**
 * Returns a custom resource in the version in which the existing one is stored. Without a webhook, an API server converts by changing only
 * the apiVersion (kubernetes.io, "Versions in CustomResourceDefinitions"). With a webhook, the resource stays as it is.
 */
export function inStorageVersion(
  saved: SavedObject,
  live: ReadonlyMap<string, LiveKey>,
  encryption: UndeleteOptions['encryption'],
): SavedObject {
  const objectAt = (key: string) => {
    const value = live.get(key)?.value;
    const stored = value && openValue(key, value, encryption).stored;
    return stored !== undefined && 'object' in stored ? stored.object : undefined;
  };
  const definitionKey = definitionKeyOf(saved.location);
  if (definitionKey === undefined || !('object' in saved.stored)) return saved;
  const apiVersion = objectAt(nameOfKey(saved.key))?.['apiVersion'];
  if (apiVersion === undefined || apiVersion === saved.stored.apiVersion) return saved;
  const definition = objectAt(definitionKey);
  if (definition === undefined || fieldAt(definition, 'spec', 'conversion', 'strategy') === 'Webhook') return saved;
  const value = jsonValue({ ...saved.stored.object, apiVersion });
  return { ...saved, value, decrypted: undefined, stored: readStoredObject(value) };
}
