import type { Identities } from '../../formats/encryption/identities.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import type { RestorePlan } from '../../repository/planning/plan-restore.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { keyHistory, type StoredHistoryEntry } from './key-history.ts';
import { keyAfter, type KeyVersion, type Moment } from './moment.ts';

/** The memory limit for the rows that one pass over the backups collects. If older rows are needed later, the backups are read again. */
const READ_BYTES_MAX = 16 * 1024 * 1024;
/** The memory that the JavaScript objects for one version take, in addition to its data. */
const VERSION_OVERHEAD_BYTES = 300;
/**
 * Limits on the number of keys to prefetch, and on the size of their values. Callers request keys in order, so reading the versions of one
 * key also prefetches those of the following keys.
 */
const KEYS_MAX = 1024;
const VALUE_BYTES_MAX = 2 * 1024 * 1024;

export interface VersionSource {
  store: ObjectStore;
  identities?: Identities | undefined;
}

/** The newest versions of a key that were read, oldest first. */
interface Versions {
  entries: StoredHistoryEntry[];
  bytes: number;
  hasOlder: boolean;
}

/**
 * Reads old versions of keys on demand from a chain. Past states are normally read from a restored database in the cache, but that database
 * is compacted and no longer has these versions. Reading them on demand keeps the cache small.
 */
export class DroppedVersions {
  readonly #source: VersionSource;
  readonly #plan: RestorePlan;
  readonly #compactRevision: Revision;
  /** The result of the latest pass, by key. */
  #lastRead = new Map<string, Versions>();

  constructor(source: VersionSource, plan: RestorePlan, compactRevision: Revision) {
    this.#source = source;
    this.#plan = plan;
    this.#compactRevision = compactRevision;
  }

  /** Yields the versions of a key that are older than the revision `below` and at or below the compact revision, newest first. */
  async *of(key: Buffer, below: Revision, moment: Pick<Moment, 'keys'>): AsyncGenerator<KeyVersion, void, undefined> {
    const name = key.toString('latin1');
    let versionsByKey = this.#lastRead;
    if (!versionsByKey.has(name)) {
      versionsByKey = this.#lastRead = await this.#read(await keyAndFollowing(key, moment), this.#compactRevision);
    }
    // If older versions were dropped to save memory, read the backups again for the ones before the oldest that was kept.
    for (let versions = versionsByKey.get(name)!; ;) {
      const { entries, hasOlder } = versions;
      for (const { revision, sub, put } of entries.toReversed()) if (revision < below) yield { revision, sub, put };
      if (!hasOlder) return;
      versions = (await this.#read([key], entries[0]!.revision - 1)).get(name)!;
    }
  }

  /** Reads the versions of the sorted `keys` up to the revision `to`. Each key keeps the newest ones that fit into its share of memory. */
  async #read(keys: readonly Buffer[], to: Revision): Promise<Map<string, Versions>> {
    const { store, identities } = this.#source;
    const { timeline, full, deltas } = this.#plan;
    const versionsByKey = new Map<string, Versions>(
      keys.map((key) => [key.toString('latin1'), { entries: [], bytes: 0, hasOlder: false }]),
    );
    const range = { from: keys[0], to: keyAfter(keys.at(-1)!) };
    for await (const entry of keyHistory(store, { timeline, fulls: [full], deltas }, { range, to, identities })) {
      const versions = versionsByKey.get(entry.key.toString('latin1'));
      if (versions === undefined) continue;
      versions.entries.push(entry);
      versions.bytes += entry.storedBytes + VERSION_OVERHEAD_BYTES;
      while (versions.bytes > READ_BYTES_MAX / keys.length && versions.entries.length > 2) {
        versions.bytes -= versions.entries.shift()!.storedBytes + VERSION_OVERHEAD_BYTES;
        versions.hasOlder = true;
      }
    }
    return versionsByKey;
  }
}

async function keyAndFollowing(first: Buffer, moment: Pick<Moment, 'keys'>): Promise<Buffer[]> {
  const keys = [first];
  let bytes = 0;
  for await (const { key, storedBytes } of moment.keys({ from: keyAfter(first) })) {
    bytes += storedBytes;
    if (keys.length === KEYS_MAX || bytes > VALUE_BYTES_MAX) break;
    keys.push(key);
  }
  return keys;
}
