import {
  definitionKeyOf,
  factsOf,
  fieldAt,
  jsonValue,
  listIn,
  readStoredObject,
  type JsonObject,
} from '@etcd-ops/kubernetes/objects';
import { openValue, type SavedObject } from './decode-key.ts';
import type { LiveKey, UndeleteOptions } from './undelete-types.ts';

/**
 * Converts a backed-up custom resource and the existing one to the same API version, so that they can be compared. Without a conversion
 * webhook, only `apiVersion` has to change (kubernetes.io, "Versions in CustomResourceDefinitions"). With a webhook, the resource is
 * written back in its old version, and the API server converts it when reading it.
 */
export function inOneVersion(
  saved: SavedObject,
  current: LiveKey,
  { live, encryption }: { live: ReadonlyMap<string, LiveKey> } & Pick<UndeleteOptions, 'encryption'>,
): [SavedObject, LiveKey] {
  const decodeLive = (key: Buffer | string, one: LiveKey | undefined): JsonObject | undefined => {
    const stored = one && openValue(key, one.value, encryption).stored;
    return stored !== undefined && 'object' in stored ? stored.object : undefined;
  };
  const withSavedObject = (object: JsonObject): [SavedObject, LiveKey] => {
    const value = jsonValue(object);
    return [{ ...saved, value, decrypted: undefined, stored: readStoredObject(value) }, current];
  };
  const definitionKey = definitionKeyOf(saved.location);
  // No conversion is needed or possible unless both are readable custom resources with different versions, and their CRD is readable.
  if (definitionKey === undefined || !('object' in saved.stored)) return [saved, current];
  const { object: old, apiVersion: oldVersion } = saved.stored;
  const now = decodeLive(saved.key, current);
  if (now === undefined || now['apiVersion'] === oldVersion) return [saved, current];
  const definition = decodeLive(definitionKey, live.get(definitionKey));
  if (definition === undefined) return [saved, current];
  if (fieldAt(definition, 'spec', 'conversion', 'strategy') !== 'Webhook') {
    return withSavedObject({ ...old, apiVersion: now['apiVersion']! });
  }
  // If the uid and the generation are unchanged, the spec is unchanged too, because any change outside the metadata and the status
  // increments the generation.
  const generationOf = (object: JsonObject): unknown => fieldAt(object, 'metadata', 'generation');
  if (factsOf(old).uid === factsOf(now).uid && generationOf(old) === generationOf(now)) {
    return withSavedObject({ ...now, metadata: old['metadata']! });
  }
  // Write the resource in its old API version only if the CRD still lists that version in `storedVersions`. A version that is not in the
  // list may be removed from the CRD at any time.
  const storedVersions = listIn(fieldAt(definition, 'status', 'storedVersions'));
  if (!storedVersions.includes(oldVersion.split('/').at(-1)!)) return [saved, current];
  // Use the status from the backup, because the status of the existing resource has the fields of the newer API version.
  const { status: _status, ...content } = now;
  const status = old['status'] === undefined ? {} : { status: old['status'] };
  // The live object is relabelled with the old version, so that the backed-up content can be written over it.
  return [saved, { ...current, value: jsonValue({ ...content, ...status, apiVersion: oldVersion }) }];
}
