import {
  addressesOf,
  factsOf,
  listIn,
  objectIn,
  textIn,
  type OwnerReference,
} from '../../formats/kubernetes/object-facts.ts';
import { normalPrefix } from '../../formats/kubernetes/object-key.ts';
import { readStoredObject } from '../../formats/kubernetes/read-stored-object.ts';
import { pluralsOf, resourceNamed } from '../../formats/kubernetes/resources.ts';
import { formOf, PLAIN, type ClusterEvidence, type LiveForms } from './cluster-evidence.ts';
import type { TargetStore } from './target-store.ts';
import type { PastObject, ReadPastKey } from './read-past.ts';
import { nameOfKey, type LiveKey } from './undelete-types.ts';

export interface Gathered {
  live: Map<string, LiveKey>;
  evidence: ClusterEvidence;
}

/** Reads the facts for a plan from the running cluster: the same keys, and what their return depends on. */
export async function gatherEvidence(
  past: readonly ReadPastKey[],
  { store, registryPrefixes }: { store: TargetStore; registryPrefixes: readonly string[] },
): Promise<Gathered> {
  const questions = past.filter((one) => one.location !== undefined);
  const roots = registryPrefixes.map(normalPrefix);
  const namespaces = new Set(questions.flatMap(({ location }) => location.namespace ?? []));
  const namespaceKeys = roots.flatMap((root) =>
    [...namespaces].map((name) => Buffer.from(`${root}/namespaces/${name}`)),
  );
  const live = await store.read([...past.map(({ key }) => key), ...namespaceKeys]);
  const formsByKind = await readForms(questions, store);
  return {
    live,
    evidence: {
      ownerUids: await readOwners(questions, { live, store, roots }),
      formsByKind,
      servedVersions: await readServedVersions(questions, { store, roots, past }),
      encryptsAtRest: await encryptsAtRest({ store, roots, formsByKind }),
      takenAddresses: await readAddresses(questions, store),
    },
  };
}

/** Reads the existing objects of each kind until all storage forms of the returning objects have been found. */
async function readForms(questions: readonly PastObject[], store: TargetStore): Promise<Map<string, LiveForms>> {
  const wanted = new Map<string, Set<string>>();
  for (const { location, stored } of questions) {
    const { encryption, apiVersion } = formOf(stored);
    const forms = wanted.get(location.kindPrefix) ?? new Set();
    wanted.set(location.kindPrefix, forms.add(encryption).add(apiVersion ?? encryption));
  }
  const found = new Map<string, LiveForms>();
  for (const [kindPrefix, missing] of wanted) {
    const encryptions = new Set<string>();
    const apiVersions = new Set<string>();
    for await (const page of store.scan(Buffer.from(kindPrefix, 'latin1'))) {
      for (const { value } of page.values()) {
        const { encryption, apiVersion } = formOf(readStoredObject(value));
        encryptions.add(encryption);
        if (apiVersion !== undefined) apiVersions.add(apiVersion);
        missing.delete(encryption);
        missing.delete(apiVersion ?? encryption);
      }
      if (missing.size === 0) break;
    }
    if (encryptions.size > 0) found.set(kindPrefix, { encryptions, apiVersions });
  }
  return found;
}

interface Scope {
  store: TargetStore;
  roots: readonly string[];
}

/** Clusters typically encrypt secrets and config maps, and every cluster has some of them. */
async function encryptsAtRest({
  store,
  roots,
  formsByKind,
}: Scope & { formsByKind: ReadonlyMap<string, LiveForms> }): Promise<boolean> {
  const isCipher = (encryption: string): boolean => encryption !== PLAIN;
  if ([...formsByKind.values()].some(({ encryptions }) => [...encryptions].some(isCipher))) return true;
  for (const kindPrefix of roots.flatMap((root) => [`${root}/secrets/`, `${root}/configmaps/`])) {
    for await (const page of store.scan(Buffer.from(kindPrefix))) {
      if ([...page.values()].some(({ value }) => isCipher(formOf(readStoredObject(value)).encryption))) return true;
      break;
    }
  }
  return false;
}

/**
 * An API server keeps an APIService for each version that it serves itself (`v1.apps`, `v1.` for the core group), and a
 * CustomResourceDefinition lists the versions of its kind. Definitions that return with the plan count, too.
 */
async function readServedVersions(
  questions: readonly PastObject[],
  { store, roots, past }: Scope & { past: readonly ReadPastKey[] },
): Promise<Set<string>> {
  const served = new Set<string>();
  const asked = new Map<string, string>();
  for (const { location, stored } of questions) {
    const { apiVersion } = formOf(stored);
    if (apiVersion === undefined) continue;
    const [version = '', group = ''] = apiVersion.split('/').toReversed();
    for (const root of roots) {
      const witness =
        location.kind === undefined
          ? `apiextensions.k8s.io/customresourcedefinitions/${location.plural}.${group}`
          : `apiregistration.k8s.io/apiservices/${version}.${group}`;
      asked.set(`${root}/${witness}`, apiVersion);
    }
  }
  const returning = past.filter(({ key }) => asked.has(nameOfKey(key)));
  const found = [...(await store.read([...asked.keys()].map((key) => Buffer.from(key))))];
  for (const [key, { value }] of [...found, ...returning.map((one) => [nameOfKey(one.key), one] as const)]) {
    const stored = readStoredObject(value);
    if (!('object' in stored)) continue;
    if (stored.kind === 'APIService') served.add(asked.get(key)!);
    const spec = objectIn(stored.object['spec']);
    for (const version of listIn(spec['versions'])) {
      served.add(`${textIn(spec['group'])}/${textIn(objectIn(version)['name'])}`);
    }
  }
  return served;
}

async function readOwners(
  questions: readonly PastObject[],
  { live, store, roots }: Scope & { live: ReadonlyMap<string, LiveKey> },
): Promise<Set<string>> {
  const uids = new Set<string>();
  const addLive = ({ value }: LiveKey): void => {
    const stored = readStoredObject(value);
    if (!('object' in stored)) return;
    const { uid, isBeingDeleted } = factsOf(stored.object);
    if (!isBeingDeleted) uids.add(uid);
  };
  for (const today of live.values()) addLive(today);
  const keys = new Set<string>();
  const pluralsByGroup = new Map<string, readonly string[]>();
  for (const { location, stored } of questions) {
    if (!('object' in stored)) continue;
    for (const owner of factsOf(stored.object).owners.filter(({ uid }) => !uids.has(uid))) {
      for (const root of roots) {
        const paths = await pathsOf(owner, { root, store, pluralsByGroup });
        for (const path of paths) {
          keys.add(`${root}/${path}/${location.namespace}/${owner.name}`).add(`${root}/${path}/${owner.name}`);
        }
      }
    }
  }
  for (const owner of (await store.read([...keys].map((key) => Buffer.from(key)))).values()) addLive(owner);
  return uids;
}

/**
 * Finds the key prefixes for objects of the owner's kind. For a custom kind only its definition has the plural, which is part of the
 * definition's name.
 */
async function pathsOf(
  { apiVersion, kind }: OwnerReference,
  { root, store, pluralsByGroup }: { root: string; store: TargetStore; pluralsByGroup: Map<string, readonly string[]> },
): Promise<readonly string[]> {
  const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  const builtIn = resourceNamed(pluralsOf(kind).at(-1)!);
  if (builtIn?.groups.includes(group) === true) return [builtIn.path];
  const definitions = `${root}/apiextensions.k8s.io/customresourcedefinitions/`;
  let plurals = pluralsByGroup.get(root + group);
  if (plurals === undefined) {
    const names = (await store.names(Buffer.from(definitions))).map((key) => nameOfKey(key).slice(definitions.length));
    plurals = names.filter((name) => name.endsWith(`.${group}`)).map((name) => name.slice(0, -group.length - 1));
    pluralsByGroup.set(root + group, plurals);
  }
  return plurals.map((plural) => `${group}/${plural}`);
}

/** Reads the addresses of all existing services, but only when a service is to return. */
async function readAddresses(questions: readonly PastObject[], store: TargetStore): Promise<Map<string, string>> {
  const taken = new Map<string, string>();
  const kindPrefixes = new Set(
    questions.filter(({ location }) => location.kind === 'Service').map(({ location }) => location.kindPrefix),
  );
  for (const kindPrefix of kindPrefixes) {
    for await (const page of store.scan(Buffer.from(kindPrefix))) {
      for (const [key, { value }] of page) {
        const stored = readStoredObject(value);
        if (!('object' in stored)) continue;
        const { clusterIps, nodePorts } = addressesOf(stored.object);
        for (const address of [...clusterIps, ...nodePorts]) taken.set(address, key.slice(kindPrefix.length));
      }
    }
  }
  return taken;
}
