import type { Moment } from '@etcd-ops/core';
import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import {
  addressesOf,
  definitionKeyOf,
  DEFINITIONS_PATH,
  factsOf,
  fieldAt,
  isCustom,
  normalPrefix,
  pluralsOf,
  resourceNamed,
  splitApiVersion,
  type OwnerReference,
} from '@etcd-ops/kubernetes/objects';
import { volumeKeyOf } from './claim-volumes.ts';
import type { ClusterEvidence } from './cluster-evidence.ts';
import { gatherForms, isUnchangedSinceMoment, type Scope } from './gather-forms.ts';
import { openValue, type SavedObject, type DecodedKey } from './decode-key.ts';
import type { ReadableStore } from './target-store.ts';
import { nameOfKey, type LiveKey } from './undelete-types.ts';
import { snapshotContentKeyOf } from './volume-snapshots.ts';

const API_SERVICES_PATH = 'apiregistration.k8s.io/apiservices';

export interface Gathered {
  live: Map<string, LiveKey>;
  evidence: ClusterEvidence;
}

export interface GatherOptions {
  store: ReadableStore;
  registryPrefixes: readonly string[];
  encryption?: EncryptionConfig | undefined;
  /**
   * The backed-up state from which the saved keys were read. It is used to check that an encryption key is unchanged. If it is omitted, two
   * encryption keys with the same name are assumed to be the same key.
   */
  moment?: Pick<Moment, 'get'> | undefined;
}

/**
 * Reads everything from the running cluster that an undelete plan needs. That is the current values of the keys to restore, and the state
 * of the objects on which restoring them depends.
 */
export async function gatherEvidence(
  saved: readonly DecodedKey[],
  { store, registryPrefixes, encryption, moment }: GatherOptions,
): Promise<Gathered> {
  const roots = registryPrefixes.map(normalPrefix);
  const scope = { store, roots, encryption, moment };
  const objects = saved
    .filter((one) => one.location !== undefined)
    // Only the objects that may be restored need evidence. Those with other roles are merely read or reported.
    .filter(({ role }) => role === undefined || role === 'implied' || role === 'outside');
  const needed = new Set(objects.flatMap((one) => neededKeys(one, roots)));
  // The saved keys are read anyway.
  if (needed.size > 0) for (const { key } of saved) needed.delete(nameOfKey(key));
  const live = await store.read([...saved.map(({ key }) => key), ...keysOf(needed)]);
  return {
    live,
    evidence: {
      ownerUids: await readLiveOwnerUids(objects, live, scope),
      ...(await gatherForms(objects, scope)),
      ...(await readServedVersions(objects, scope)),
      ...(await readAddresses(objects, scope)),
    },
  };
}

function keysOf(names: Iterable<string>): Buffer[] {
  return [...names].map((name) => Buffer.from(name, 'latin1'));
}

/** Returns the etcd keys of the namespace, CRD, PersistentVolume and VolumeSnapshotContent that an object refers to, if any. */
function neededKeys(object: SavedObject, roots: readonly string[]): string[] {
  const { namespace } = object.location;
  const namespaces = namespace === undefined ? [] : roots.map((root) => `${root}/namespaces/${namespace}`);
  return [...namespaces, definitionKeyOf(object.location), volumeKeyOf(object), snapshotContentKeyOf(object)].filter(
    (key) => key !== undefined,
  );
}

/**
 * Reads which API versions the cluster serves. An API server keeps an APIService for each version that it serves (`v1.apps`, `v1.`
 * for the core group).
 */
async function readServedVersions(
  objects: readonly SavedObject[],
  { store, roots, encryption }: Scope,
): Promise<Pick<ClusterEvidence, 'servedVersions' | 'extensionGroups'>> {
  const customGroups = new Set(objects.flatMap(({ location }) => (isCustom(location) ? [location.group] : [])));
  const servedVersions = new Set<string>();
  const groupsByKey = new Map<string, string>();
  for (const prefix of objects.length === 0 ? [] : roots.map((root) => `${root}/${API_SERVICES_PATH}/`)) {
    for (const key of (await store.names(Buffer.from(prefix))).map(nameOfKey)) {
      const [version = '', ...labels] = key.slice(prefix.length).split('.');
      const group = labels.join('.');
      servedVersions.add(group === '' ? version : `${group}/${version}`);
      if (customGroups.has(group)) groupsByKey.set(key, group);
    }
  }
  // An APIService that names a Service belongs to an extension API server, whose resources have no CRD.
  const extensionGroups = new Set<string>();
  for (const [key, { value }] of await store.read(keysOf(groupsByKey.keys()))) {
    const { stored } = openValue(key, value, encryption);
    const service = 'object' in stored ? fieldAt(stored.object, 'spec', 'service', 'name') : undefined;
    if (service !== undefined) extensionGroups.add(groupsByKey.get(key)!);
  }
  return { servedVersions, extensionGroups };
}

/** Returns the uids of the objects' owners that exist in the cluster and are not being deleted. */
async function readLiveOwnerUids(
  objects: readonly SavedObject[],
  live: ReadonlyMap<string, LiveKey>,
  scope: Scope,
): Promise<Set<string>> {
  const { store, roots, encryption } = scope;
  const ownerUidsByKey = new Map<string, Set<string>>();
  const pluralsByGroup = new Map<string, readonly string[]>();
  for (const { location, stored } of objects) {
    for (const owner of 'object' in stored ? factsOf(stored.object).owners : []) {
      for (const root of roots) {
        for (const key of await findOwnerKeys(owner, location.namespace, { root, store, pluralsByGroup })) {
          ownerUidsByKey.set(key, (ownerUidsByKey.get(key) ?? new Set()).add(owner.uid));
        }
      }
    }
  }
  const ownersNotYetRead = await store.read(keysOf([...ownerUidsByKey.keys()].filter((key) => !live.has(key))));
  const uids = new Set<string>();
  for (const [key, referencedUids] of ownerUidsByKey) {
    const owner = live.get(key) ?? ownersNotYetRead.get(key);
    if (owner === undefined) continue;
    const { stored } = openValue(key, owner.value, encryption);
    // The uid of an encrypted owner cannot be read, so assume that it matches the dependent's owner reference. If that assumption is wrong,
    // Kubernetes deletes the restored dependent again, and the undelete's final check reports the dependent as missing.
    if (stored.form === 'encrypted') for (const uid of referencedUids) uids.add(uid);
    const facts = 'object' in stored ? factsOf(stored.object) : undefined;
    if (facts?.isBeingDeleted === false) uids.add(facts.uid);
  }
  return uids;
}

interface OwnerSearch {
  root: string;
  store: ReadableStore;
  /** A cache of the plural resource names in each API group, which is shared between calls. */
  pluralsByGroup: Map<string, readonly string[]>;
}

/** Returns the etcd keys at which an object's owner may be stored. The owner is either in the same namespace or cluster-scoped. */
export async function findOwnerKeys(
  owner: OwnerReference,
  namespace: string | undefined,
  search: OwnerSearch,
): Promise<string[]> {
  const scopes = namespace === undefined ? [''] : [`/${namespace}`, ''];
  return (await findPaths(owner, search)).flatMap((path) =>
    scopes.map((scope) => `${search.root}/${path}${scope}/${owner.name}`),
  );
}

/**
 * Finds the key prefixes for objects of the owner's kind. The key prefix contains the plural of the kind. For a custom kind, the plural is
 * taken from the name of its CRD.
 */
async function findPaths(
  { apiVersion, kind }: OwnerReference,
  { root, store, pluralsByGroup }: OwnerSearch,
): Promise<readonly string[]> {
  const { group } = splitApiVersion(apiVersion);
  // `pluralsOf` guesses the possible plurals of a kind.
  const builtIn = resourceNamed(pluralsOf(kind).at(-1)!);
  if (builtIn?.groups.includes(group) === true) return [builtIn.path];
  const definitions = `${root}/${DEFINITIONS_PATH}/`;
  let plurals = pluralsByGroup.get(root + group);
  if (plurals === undefined) {
    const names = (await store.names(Buffer.from(definitions))).map((key) => nameOfKey(key).slice(definitions.length));
    plurals = names.filter((name) => name.endsWith(`.${group}`)).map((name) => name.slice(0, -group.length - 1));
    pluralsByGroup.set(root + group, plurals);
  }
  // If no CRD of the group has one of the guessed plurals, all of them are candidates.
  const guessed = plurals.filter((plural) => pluralsOf(kind).includes(plural));
  return (guessed.length > 0 ? guessed : plurals).map((plural) => `${group}/${plural}`);
}

/** Reads the addresses of all existing Services, but only if a Service is to be restored. */
async function readAddresses(
  objects: readonly SavedObject[],
  scope: Scope,
): Promise<Pick<ClusterEvidence, 'takenAddresses' | 'hasHiddenAddresses'>> {
  const { store, encryption } = scope;
  const takenAddresses = new Map<string, string>();
  let hasHiddenAddresses = false;
  const services = objects.filter(({ location }) => location.kind === 'Service');
  for (const kindPrefix of new Set(services.map(({ location }) => location.kindPrefix))) {
    for await (const page of store.scan(Buffer.from(kindPrefix))) {
      for (const [key, { value }] of page) {
        const { stored } = openValue(key, value, encryption);
        // An encrypted Service hides its addresses. They cannot conflict if the Service is the same as in the backup.
        if (stored.form === 'encrypted') hasHiddenAddresses ||= !(await isUnchangedSinceMoment(key, value, scope));
        if (!('object' in stored)) continue;
        const { clusterIps, nodePorts } = addressesOf(stored.object);
        for (const address of [...clusterIps, ...nodePorts]) {
          takenAddresses.set(String(address), key.slice(kindPrefix.length));
        }
      }
    }
  }
  return { takenAddresses, hasHiddenAddresses };
}
