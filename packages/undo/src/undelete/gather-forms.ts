import type { Moment } from '@etcd-ops/core';
import type { EncryptionConfig, EncryptionKey } from '@etcd-ops/kubernetes/encryption';
import { locateObject, readEncryption } from '@etcd-ops/kubernetes/objects';
import { encryptionOf, PLAIN, type ClusterEvidence, type LiveForms } from './cluster-evidence.ts';
import { openValue, rootOf, type SavedObject } from './decode-key.ts';
import type { ReadableStore } from './target-store.ts';

export interface Scope {
  store: ReadableStore;
  /** The key prefixes under which API servers store objects, such as `/registry`. */
  roots: readonly string[];
  encryption: EncryptionConfig | undefined;
  /** The backed-up state from which objects are restored. */
  moment: Pick<Moment, 'get'> | undefined;
}

/**
 * Reads how the live objects of each kind to be restored are encrypted at rest, to learn what the API server can decrypt. A *form* is
 * `plain`, or a provider with a key name, such as `aescbc:v1:key1`. For a kind without live objects, a *stand-in* is read: another kind
 * under the same encryption rule.
 */
export async function gatherForms(
  objects: readonly SavedObject[],
  scope: Scope,
): Promise<Pick<ClusterEvidence, 'formsByKind' | 'standInsByKind'>> {
  const formsByKind = new Map<string, LiveForms>();
  const withoutObjects: SavedObject[] = [];
  for (const [kindPrefix, ofKind] of Map.groupBy(objects, ({ location }) => location.kindPrefix)) {
    const forms = await readForms(kindPrefix, { wanted: wantedForms(ofKind, scope, /* withVersions */ true), scope });
    if (forms.encryptions.size > 0) formsByKind.set(kindPrefix, forms);
    else for (const one of ofKind) withoutObjects.push(one);
  }
  const standInsByKind = new Map<string, LiveForms>();
  for (const [standIn, others] of Map.groupBy(withoutObjects, (one) => standInOf(one, scope))) {
    if (standIn === undefined) continue;
    const forms = await readForms(standIn, { wanted: wantedForms(others, scope, /* withVersions */ false), scope });
    if (forms.encryptions.size > 0) for (const { location } of others) standInsByKind.set(location.kindPrefix, forms);
  }
  return { formsByKind, standInsByKind };
}

/**
 * For a kind that has no objects in the cluster, finds another kind with the same encryption settings, and returns its key prefix. If an
 * EncryptionConfiguration is available, its rules show which kinds share an encryption key. Otherwise, Namespaces or ClusterRoles are used,
 * which exist in every cluster. In practice, these two kinds are encrypted only if a wildcard rule encrypts all kinds.
 */
function standInOf({ location }: SavedObject, { roots, encryption }: Scope): string | undefined {
  const root = rootOf(location, roots);
  const underWildcard = location.group === '' ? 'namespaces' : 'clusterroles';
  if (encryption === undefined) return `${root}/${underWildcard}/`;
  const writer = encryption.writerOf(location);
  const alike = [underWildcard, 'secrets'].find((path) => encryption.writerOf(STAND_INS[path]!) === writer);
  return alike === undefined ? undefined : `${root}/${alike}/`;
}

/** An example location for each stand-in kind, with which its encryption rule can be looked up. */
const STAND_INS = Object.fromEntries(
  ['namespaces', 'clusterroles', 'secrets'].map((path) => [path, locateObject(`/${path}/any`, '')!]),
);

interface Wanted {
  /** The encryption provider and key name (or `plain`) of each backed-up value that would be written to etcd unchanged. */
  encryptions: Set<string>;
  /** The encryption keys with which values would be encrypted again. */
  keys: Set<EncryptionKey>;
  apiVersions: Set<string>;
}

/** Returns the forms in which these objects would be written, and which existing objects should therefore confirm. */
function wantedForms(objects: readonly SavedObject[], { encryption }: Scope, withVersions: boolean): Wanted {
  const wanted: Wanted = { encryptions: new Set(), keys: new Set(), apiVersions: new Set() };
  for (const { location, stored, value } of objects) {
    // `writerOf` returns the configured encryption key as an object, or else `plain` or `kms`.
    const writer = stored.form === 'encrypted' ? undefined : encryption?.writerOf(location);
    if (typeof writer === 'object') wanted.keys.add(writer);
    else wanted.encryptions.add(writer === PLAIN ? PLAIN : encryptionOf(value));
    if (withVersions && stored.form !== 'encrypted' && stored.apiVersion !== undefined) {
      wanted.apiVersions.add(stored.apiVersion);
    }
  }
  return wanted;
}

/** Reads the existing objects of a kind to see how they are encrypted. Stops once it has seen everything that `wanted` lists. */
async function readForms(kindPrefix: string, { wanted, scope }: { wanted: Wanted; scope: Scope }): Promise<LiveForms> {
  const encryptions = new Map<string, number>();
  const keys = new Map<EncryptionKey, number>();
  const [unchanged, apiVersions] = [new Set<string>(), new Set<string>()];
  for await (const page of scope.store.scan(Buffer.from(kindPrefix, 'latin1'))) {
    for (const [key, { value, modRevision }] of page) {
      const form = encryptionOf(value);
      keepHighest(encryptions, form, modRevision);
      const needsProof = wanted.encryptions.has(form) && !unchanged.has(form);
      if (needsProof && (await provesKeyUnchanged(key, value, scope))) unchanged.add(form);
      const { stored, decrypted } = openValue(key, value, scope.encryption);
      if (decrypted !== undefined) keepHighest(keys, decrypted.key, modRevision);
      if (stored.form !== 'encrypted' && stored.apiVersion !== undefined) apiVersions.add(stored.apiVersion);
    }
    const hasKeys = isSubset(wanted.encryptions, unchanged) && isSubset(wanted.keys, keys);
    if (hasKeys && isSubset(wanted.apiVersions, apiVersions)) break;
  }
  return { encryptions, unchanged, keys, apiVersions };
}

function isSubset<Item>(wanted: ReadonlySet<Item>, seen: { has: (item: Item) => boolean }): boolean {
  return [...wanted].every((item) => seen.has(item));
}

function keepHighest<Key>(revisions: Map<Key, number>, key: Key, revision: number): void {
  revisions.set(key, Math.max(revisions.get(key) ?? 0, revision));
}

/**
 * Returns whether a value in the running cluster proves that its encryption key is unchanged since the backup. An equal key name proves
 * nothing, because the key may have been replaced by a new key with the same name. But if the running cluster has exactly the same
 * ciphertext as the backup, the old key must still be configured. Otherwise the API server could not list that kind. For KMS v2, an equal
 * key ID is enough, because key IDs are unique.
 */
async function provesKeyUnchanged(key: string, value: Buffer, scope: Scope): Promise<boolean> {
  const encryption = readEncryption(value);
  return (
    encryption === undefined || encryption.keyId !== undefined || (await isUnchangedSinceMoment(key, value, scope))
  );
}

/** Returns true if an existing key has the same value as in the backup. */
export async function isUnchangedSinceMoment(key: string, value: Buffer, { moment }: Scope): Promise<boolean> {
  if (moment === undefined) return true;
  const backedUp = await moment.get(Buffer.from(key, 'latin1'));
  return backedUp !== undefined && value.equals(backedUp.value);
}
