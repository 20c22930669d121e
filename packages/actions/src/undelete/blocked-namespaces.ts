import { latin1KeyText } from '@etcd-ops/core';
import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import { normalPrefix, type JsonObject } from '@etcd-ops/kubernetes/objects';
import {
  findBlockers,
  openValue,
  type StoredKind,
  type ReadableStore,
  type UndeleteOptions,
} from '@etcd-ops/undo/undelete';
import { collectionPath, objectPath, refusalInPlan, type ServedObject } from './api-server/object-paths.ts';
import type { SavedKeys } from './read-saved-keys.ts';
import type { UndeleteResult } from './undelete-result.ts';

/**
 * The maximum number of terminating namespaces to inspect. Each costs several requests, which are repeated every few seconds while an
 * undelete waits for the namespaces to disappear.
 */
const NAMESPACES_MAX = 20;
const LISTED_MAX = 500;

/** Reads objects from the target cluster. Objects that cannot be read are treated as absent. */
export interface LiveObjects {
  namespace: (key: string, name: string) => Promise<JsonObject | undefined>;
  list: (kind: StoredKind, namespace: string) => Promise<[key: string, object: JsonObject][]>;
}

/** Finds the objects and finalizers that block each terminating namespace. */
export async function findBlockedNamespaces(
  names: readonly string[],
  saved: Pick<SavedKeys, 'keys' | 'registryPrefixes'>,
  live: LiveObjects,
): Promise<Pick<UndeleteResult, 'heldNamespaces'>> {
  const blocked: NonNullable<UndeleteResult['heldNamespaces']> = [];
  for (const name of names.slice(0, NAMESPACES_MAX)) {
    const savedLocations = saved.keys.flatMap(({ location }) => (location?.namespace === name ? [location] : []));
    const likelyKinds = [...new Map(savedLocations.map((one) => [one.kindPrefix, one])).values()];
    // The namespace belongs to the first API server (key prefix) that has it.
    for (const root of saved.registryPrefixes.map(normalPrefix)) {
      const namespace = await live.namespace(`${root}/namespaces/${name}`, name);
      if (namespace === undefined) continue;
      const found = await findBlockers(name, namespace, { root, likelyKinds, list: (kind) => live.list(kind, name) });
      const holders = found.holders.map((one) => ({ ...one, key: latin1KeyText(one.key) }));
      blocked.push({ ...found, holders });
      break;
    }
  }
  return blocked.length === 0 ? {} : { heldNamespaces: blocked };
}

export function objectsInEtcd(store: ReadableStore, encryption: UndeleteOptions['encryption']): LiveObjects {
  const decode = (key: string, value: Buffer): JsonObject | undefined => {
    const { stored } = openValue(key, value, encryption);
    return 'object' in stored ? stored.object : undefined;
  };
  return {
    namespace: async (key) => {
      const found = (await store.read([Buffer.from(key, 'latin1')])).get(key);
      return found && decode(key, found.value);
    },
    list: async ({ kindPrefix }, namespace) => {
      const objects: [string, JsonObject][] = [];
      for await (const page of store.scan(Buffer.from(`${kindPrefix}${namespace}/`, 'latin1'))) {
        for (const [key, { value }] of page) objects.push([key, decode(key, value) ?? {}]);
        if (objects.length >= LISTED_MAX) break;
      }
      return objects;
    },
  };
}

export function objectsThroughApi(api: ObjectApi): LiveObjects {
  // `refusalInPlan` rethrows any error that is not a refusal by the API server. A refused object counts as absent.
  const get = <Answer extends object>(path: string): Promise<Answer | undefined> =>
    api.get<Answer>(path).catch((error: unknown) => void refusalInPlan(error));
  const versionOf = async (group: string): Promise<string | undefined> =>
    group === ''
      ? 'v1'
      : (await get<{ preferredVersion: { groupVersion: string } }>(`/apis/${encodeURIComponent(group)}`))
          ?.preferredVersion.groupVersion;
  return {
    namespace: (_key, name) => get(objectPath('v1', { plural: 'namespaces', namespace: undefined, name })),
    list: async ({ plural, group, kindPrefix }, namespace) => {
      const apiVersion = await versionOf(group);
      if (apiVersion === undefined) return [];
      const path = `${collectionPath(apiVersion, { plural, namespace, name: '' })}?limit=${LISTED_MAX}`;
      const { items = [] } = (await get<{ items?: (ServedObject & { metadata: { name: string } })[] }>(path)) ?? {};
      return items.map((one) => [
        `${kindPrefix}${namespace}/${Buffer.from(one.metadata.name).toString('latin1')}`,
        one,
      ]);
    },
  };
}
