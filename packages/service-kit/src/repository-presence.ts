import { lastDone, lastDoneKey, readFailure, readSummary, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { clusterPrefix, EtcdOpsError, parseObjectKey, type ObjectStore } from '@etcd-ops/core';

/**
 * Detects that a local repository has disappeared. When its disk is unmounted, writes to the empty mount point still succeed, so no error
 * reveals the loss. A remote store needs no such check, because its requests fail when it is unreachable.
 */
export class RepositoryPresence {
  readonly #bus: Bus;
  /**
   * For each store and cluster, the key of an object that was seen in the repository. As long as that object exists, a check costs only one
   * `stat`.
   */
  readonly #seen = new Map<string, string>();

  constructor(bus: Bus) {
    this.#bus = bus;
  }

  /**
   * Throws if the cluster's backup folder once held backups, and now has neither a full snapshot nor a timeline record. The backups may
   * have disappeared before this process started. To detect that too, the check reads the result of the last full snapshot task from NATS.
   * @throws EtcdOpsError REPOSITORY_GONE; STORE_....
   */
  async require(spec: ClusterSpec, store: ObjectStore): Promise<void> {
    if (await this.#isPresent(spec, store)) return;
    const summary = await this.#lastFullSummary(spec);
    const lastFailure = readFailure(summary);
    // The store that the last full snapshot was written to. A task that failed with REPOSITORY_GONE names it in its error.
    const lastStore =
      lastFailure?.code === 'REPOSITORY_GONE' ? lastFailure.facts?.['store'] : readSummary('full', summary).store;
    // A cluster that was moved to a different store starts there with an empty directory, which is not a loss.
    const hadBackups = this.#seen.has(repositoryId(spec, store)) || lastStore === store.description;
    if (hadBackups) throw repositoryGone(spec, store);
  }

  /** Forgets what was seen of a cluster, because a cluster that is added with the same name may have an empty repository. */
  forget(cluster: string): void {
    for (const repository of this.#seen.keys()) if (repository.endsWith(`\n${cluster}`)) this.#seen.delete(repository);
  }

  async #isPresent(spec: ClusterSpec, store: ObjectStore): Promise<boolean> {
    if (spec.store.provider !== 'Local') return true;
    const repository = repositoryId(spec, store);
    const knownKey = this.#seen.get(repository) ?? readSummary('full', await this.#lastFullSummary(spec)).key;
    let presentKey = knownKey !== undefined && (await store.stat(knownKey)) !== undefined ? knownKey : undefined;
    // The object that was seen earlier may have expired and been deleted, so look for another object.
    presentKey ??= await findEvidenceKey(store, spec.name);
    if (presentKey !== undefined) this.#seen.set(repository, presentKey);
    return presentKey !== undefined;
  }

  async #lastFullSummary({ name }: ClusterSpec): Promise<object | undefined> {
    return (await lastDone(this.#bus).get(lastDoneKey('full', name)))?.value.summary;
  }
}

function repositoryGone({ name }: ClusterSpec, { description: store }: ObjectStore): EtcdOpsError {
  return new EtcdOpsError('REPOSITORY_GONE', {
    message: `The backups of ${name} are gone from ${store}`,
    facts: { store },
  });
}

function repositoryId({ name }: ClusterSpec, { description }: ObjectStore): string {
  return `${description}\n${name}`;
}

/**
 * Finds an object whose presence shows that the repository's disk is mounted. The object may be a full snapshot, or a timeline record. If
 * only full snapshots were accepted, deleting them all would make the disk look unmounted, and no new snapshot could be uploaded.
 */
async function findEvidenceKey(store: ObjectStore, cluster: string): Promise<string | undefined> {
  let newest: string | undefined;
  for await (const { key } of store.list(clusterPrefix(cluster))) {
    if (['full', 'timeline'].includes(parseObjectKey(key)?.kind ?? '')) newest = key;
  }
  return newest;
}
