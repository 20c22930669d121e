import { prefixRange } from '@etcd-ops/core';
import { claimKeysOf, factsOf, gitOpsOwnerOf, type GitOpsOwner, type JsonObject } from '@etcd-ops/kubernetes/objects';
import { decodeKey, type DecodedKey, type UndeleteOptions } from '@etcd-ops/undo/undelete';
import type { SavedKeys } from '../read-saved-keys.ts';

const WORKLOAD_RESOURCES = ['statefulsets', 'deployments', 'daemonsets'];

/** Looks up in the backup which workloads mounted a claim, and which GitOps controller applied an object. Keys are latin1 text. */
export class SavedRelations {
  readonly #saved: SavedKeys;
  readonly #encryption: UndeleteOptions['encryption'];
  readonly #objects = new Map<string, JsonObject>();
  readonly #keysByUid = new Map<string, string>();
  readonly #usersByClaim = new Map<string, Set<string>>();
  readonly #scannedFolders = new Set<string>();

  constructor(saved: SavedKeys, encryption: UndeleteOptions['encryption']) {
    this.#saved = saved;
    this.#encryption = encryption;
    for (const one of saved.keys) this.#add(one);
  }

  /** Returns the workloads that use a volume claim, including those that were not selected. */
  async usersOf(claim: string): Promise<string[]> {
    const { moment, registryPrefixes } = this.#saved;
    for (const plural of WORKLOAD_RESOURCES) {
      // For example, `/registry/persistentvolumeclaims/shop/data` becomes `/registry/deployments/shop/`.
      const folder = claim.replace(/(?<=\/)[^/]+\/([^/]+)\/[^/]+$/, `${plural}/$1/`);
      if (this.#scannedFolders.has(folder)) continue;
      this.#scannedFolders.add(folder);
      for await (const { key, value, modRevision } of moment.range?.(prefixRange(Buffer.from(folder, 'latin1'))) ??
        []) {
        this.#add(
          decodeKey(
            { key: Buffer.from(key), value: Buffer.from(value), modRevision, lease: 0n },
            registryPrefixes,
            this.#encryption,
          ),
        );
      }
    }
    return [...(this.#usersByClaim.get(claim) ?? [])];
  }

  /** Returns the GitOps controller that manages the first of these objects, or one of their owners. */
  gitOpsOf(keys: readonly string[]): GitOpsOwner | undefined {
    const keysAndOwners = new Set(keys);
    // The set grows during the loop, so owners are visited too. For an unknown owner, `key` is added again, which changes nothing.
    for (const key of keysAndOwners) {
      const object = this.#objects.get(key) ?? {};
      const found = gitOpsOwnerOf(object);
      if (found !== undefined) return found;
      for (const { uid } of factsOf(object).owners) keysAndOwners.add(this.#keysByUid.get(uid) ?? key);
    }
    return undefined;
  }

  #add({ key: bytes, location, stored }: DecodedKey): void {
    if (stored === undefined || !('object' in stored)) return;
    const [key, { uid, owners }] = [bytes.toString('latin1'), factsOf(stored.object)];
    if (this.#objects.has(key)) return;
    this.#objects.set(key, stored.object);
    this.#keysByUid.set(uid, key);
    // A pod that has an owner is represented by its workload.
    const isUser = WORKLOAD_RESOURCES.includes(location.plural) || (location.kind === 'Pod' && owners.length === 0);
    for (const claim of isUser ? claimKeysOf(location, stored.object) : []) {
      this.#usersByClaim.set(claim, (this.#usersByClaim.get(claim) ?? new Set<string>()).add(key));
    }
  }
}
