import { fullId, hostFilesFolder } from '../../repository/keys/host-files-key.ts';
import {
  clusterPrefix,
  parseObjectKey,
  timelinePrefix,
  timelineRecordKey,
  type FullKeyFacts,
} from '../../repository/keys/object-key.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';

const TIMELINE = /\/t(\d{8})\//;
/**
 * How often the store is listed to search for a new timeline. Usually a new timeline is found through its timeline record, so the search
 * matters only if that record is missing. The search is expensive, because each listing also returns a whole page of witnesses.
 */
const SEARCH_PERIOD_MS = 3_600_000;

export interface NewestFull extends FullKeyFacts {
  key: string;
  /** The hosts whose files are stored with this full snapshot. */
  hosts: string[];
  /** For each host that uploaded its files again because they changed, the time of the latest change in milliseconds. */
  versions: Map<string, number>;
}

/**
 * Polls a repository for its newest full snapshot, and for the host files (such as certificates) that are stored with that snapshot. A poll
 * usually takes two requests to the store: one `stat`, and one short listing.
 */
export class FullFollower {
  readonly #store: ObjectStore;
  readonly #cluster: string;
  /** The newest timeline that has been found, or 0 if there is none yet. */
  #timeline = 0;
  #searchedMs = -Infinity;
  /** The next listing of full snapshots starts after this key. */
  #listAfter: string | undefined;

  constructor(store: ObjectStore, cluster: string) {
    this.#store = store;
    this.#cluster = cluster;
  }

  /** Returns the newest complete full snapshot in the cluster's most recent timeline. @throws EtcdOpsError STORE_... */
  async newest(): Promise<NewestFull | undefined> {
    if (await this.#mayHaveNewTimeline()) {
      for (let next = await this.#nextTimeline(); next > 0; next = await this.#nextTimeline()) {
        this.#timeline = next;
        this.#listAfter = undefined;
      }
      this.#searchedMs = performance.now();
    }
    if (this.#timeline === 0) return undefined;
    const folder = `${timelinePrefix(this.#cluster, this.#timeline)}full/`;
    let newest: NewestFull | undefined;
    for await (const { key } of this.#store.list(
      folder,
      this.#listAfter === undefined ? {} : { after: this.#listAfter },
    )) {
      const parsed = parseObjectKey(key);
      if (parsed?.kind === 'manifest') newest = { ...parsed, key: parsed.fullKey, hosts: [], versions: new Map() };
      // The keys of host files sort after the manifest of their full snapshot.
      if (parsed?.kind !== 'host-files' || newest === undefined || fullId(parsed) !== fullId(newest)) continue;
      newest.hosts.push(parsed.host);
      if (parsed.changedAtMs !== undefined) newest.versions.set(parsed.host, parsed.changedAtMs);
    }
    // This key sorts just before the snapshot's own objects, so the next listing returns them again.
    if (newest !== undefined) this.#listAfter = folder + hostFilesFolder(newest).full;
    return newest;
  }

  async #mayHaveNewTimeline(): Promise<boolean> {
    // Always search until a full snapshot has been found, and in a local store, where a listing is cheap.
    if (this.#listAfter === undefined || this.#store.localPath !== undefined) return true;
    if (performance.now() - this.#searchedMs > SEARCH_PERIOD_MS) return true;
    return (await this.#store.stat(timelineRecordKey(this.#cluster, this.#timeline + 1))) !== undefined;
  }

  /** Returns the number of the next timeline of the cluster in the store, or 0 if the current timeline is the newest. */
  async #nextTimeline(): Promise<number> {
    // Timeline folders are named like `t00000001/`. `~` sorts after every key inside one, so the listing skips the current timeline.
    const after =
      this.#timeline === 0 ? `${clusterPrefix(this.#cluster)}t` : `${timelinePrefix(this.#cluster, this.#timeline)}~`;
    for await (const { key } of this.#store.list(clusterPrefix(this.#cluster), { after })) {
      return Number(TIMELINE.exec(key)?.[1] ?? 0);
    }
    return 0;
  }
}
