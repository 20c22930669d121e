import { createHash } from 'node:crypto';
import { chmodSync, readdirSync, readFileSync, statSync, utimesSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';
import { makeDirectoriesSync } from '../../base/make-directories.ts';
import type { RunChecksums } from '../../base/run-checksums.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import { makeScratch, type ScratchDirectory } from '../../disk/scratch-directory.ts';
import { allocatedBytes, CACHE_ENTRY, registerCache } from '../../disk/cache-folders.ts';
import { freeUpSpace, readFreeSpace } from '../../disk/disk-reserve.ts';
import { readDiskSpaceSync } from '../../disk/disk-space.ts';

export interface MomentCacheOptions {
  /** The cache directory, which only its owner can read. */
  directory: string;
  /** The maximum total size. The least recently used entries are deleted first, and 0 disables the cache. */
  bytesMax: number;
  /** An entry that has not been used for this long is deleted. */
  ageMsMax: number;
}

/** Describes the data from which a cache entry was built, so that later requests for the same data can reuse it. */
export interface CachedFacts {
  /** Identifies the source: either a store and a cluster name, or a database file by its path, size and modification time. */
  origin: string;
  timeline: number;
  /** The key and SHA-256 of the full snapshot on which the entry is based, or ''. */
  full: string;
  fullSha256: string;
  compactRevision: number;
  /** The newest revision that the entry contains. */
  revision: number;
  /** Ids (decimal) of leases whose TTL is in no backup. */
  leasesUnknown: string[];
  /** Set if the cached database is an overlay. Its unchanged pages are read from this full snapshot in a local store. */
  lower?: CachedLower | undefined;
}

export interface CachedLower extends Pick<LowerFile, 'path' | 'bytes'> {
  /** The identifier that `originOf` returned for the file when the cache entry was created. It changes whenever the file is written. */
  origin: string;
  /** The checksums from the full snapshot's manifest, or null if it has none. */
  plainCrc32: RunChecksums | null;
}

export interface CacheEntry extends CachedFacts {
  path: string;
}

const FACTS_FILE = 'moment.json';

/** Caches restored and indexed states on disk, so that later commands open them immediately. Several processes may share one cache. */
export class MomentCache {
  readonly directory: string;
  readonly #options: MomentCacheOptions;

  /** @throws EtcdOpsError DISK_FAILED when the directory cannot be created, CONFIG_INVALID when it belongs to another user. */
  constructor(options: MomentCacheOptions) {
    this.#options = options;
    this.directory = registerCache(options.directory);
    makePrivate(this.directory);
  }

  /** True if the cache is on a file system in memory, so that its files are never written to a disk. */
  get isInMemory(): boolean {
    return readDiskSpaceSync(this.directory).isInMemory;
  }

  /** Returns the most recently used entry that `fits` accepts. */
  find(fits: (entry: CacheEntry) => boolean): CacheEntry | undefined {
    return this.#touch(this.#entries().findLast(({ entry }) => fits(entry))?.entry);
  }

  /** Among the entries that `fits` accepts, returns the one with the highest revision. */
  newest(fits: (entry: CacheEntry) => boolean): CacheEntry | undefined {
    const found = this.#entries().flatMap(({ entry }) => (fits(entry) ? [entry] : []));
    return this.#touch(found.toSorted((left, right) => left.revision - right.revision).at(-1));
  }

  /** Creates a temporary directory in which to build an entry, and deletes what killed processes left behind. */
  async scratch(): Promise<ScratchDirectory> {
    return await makeScratch(this.directory);
  }

  /** Moves a finished directory into the cache, with `facts` as its description. A directory that exceeds the cache size is not moved. */
  async keep(folder: string, facts: CachedFacts): Promise<void> {
    const { bytesMax } = this.#options;
    // Check explicitly whether the cache is disabled (`bytesMax` is 0). The directory's size could also be 0, because some file systems
    // report no allocated blocks until the data has been written to disk.
    if (bytesMax === 0 || allocatedBytes(folder) > bytesMax) return;
    await writeFile(join(folder, FACTS_FILE), JSON.stringify(facts), { mode: 0o600 });
    const name = createHash('sha256').update(JSON.stringify(facts)).digest('hex').slice(0, 32);
    const path = join(this.directory, `m-${name}`);
    try {
      await rename(folder, path);
    } catch (cause) {
      const code = cause instanceof Error && 'code' in cause ? cause.code : undefined;
      // Another process has already added this cache entry, with the same content.
      if (code === 'ENOTEMPTY' || code === 'EEXIST') return;
      throw new EtcdOpsError('DISK_FAILED', { message: `Cannot move ${folder} to ${path}`, facts: { path }, cause });
    }
    await this.tidy(path);
    // Delete cache entries until the free disk space is twice the amount that is normally reserved for etcd and the daemon. The extra
    // margin is needed because the cache stays on disk after this command exits. No process is then running that could shrink it.
    await freeUpSpace(this.directory, (await readFreeSpace(this.directory)).reserveBytes);
  }

  /** Deletes the entries that are too old or exceed the size limit, except for the path `kept`. An open file stays readable. */
  async tidy(kept?: string): Promise<void> {
    const { bytesMax, ageMsMax } = this.#options;
    let bytes = 0;
    for (const { entry, usedMs } of this.#entries().toReversed()) {
      bytes += allocatedBytes(entry.path);
      const isEvictable = bytes > bytesMax || usedMs < Date.now() - ageMsMax;
      if (isEvictable && entry.path !== kept) await rm(entry.path, { recursive: true, force: true });
    }
  }

  /** Marks an entry as recently used, which keeps it from being deleted. */
  #touch(found: CacheEntry | undefined): CacheEntry | undefined {
    if (found === undefined) return undefined;
    try {
      const now = new Date();
      utimesSync(join(found.path, FACTS_FILE), now, now);
    } catch {
      // Another process has just deleted the cache entry. If the caller cannot open the entry any more, it rebuilds the entry.
    }
    return found;
  }

  /** Returns the entries sorted by their last use. Unreadable entries are ignored. */
  #entries(): { entry: CacheEntry; usedMs: number }[] {
    const found = readdirSync(this.directory).flatMap((name) => {
      if (!CACHE_ENTRY.test(name)) return [];
      const path = join(this.directory, name);
      try {
        const facts = join(path, FACTS_FILE);
        const entry = { ...(JSON.parse(readFileSync(facts, 'utf8')) as CachedFacts), path };
        return [{ entry, usedMs: statSync(facts).mtimeMs }];
      } catch {
        return [];
      }
    });
    return found.toSorted((left, right) => left.usedMs - right.usedMs);
  }
}

/** Creates a directory that only its owner can read, because the values in etcd may be secrets. */
function makePrivate(path: string): void {
  try {
    makeDirectoriesSync(path, 0o700);
    const { uid, mode } = statSync(path);
    const ownUid = process.getuid?.() ?? uid;
    // Root may use any user's directory.
    if (uid !== ownUid && ownUid !== 0) {
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: {
          en: `${path} belongs to another user, who could read the cached etcd data`,
          zh: `${path} 属于另一个用户，对方可以读取缓存的 etcd 数据`,
        },
        remedy: {
          en: 'Specify a directory that you own with --cache-dir.',
          zh: '请用 --cache-dir 指定属于自己的目录。',
        },
        facts: { path },
      });
    }
    if ((mode & 0o077) !== 0) chmodSync(path, 0o700);
  } catch (cause) {
    if (cause instanceof EtcdOpsError) throw cause;
    throw new EtcdOpsError('DISK_FAILED', {
      message: { en: `The cache directory ${path} cannot be created`, zh: `无法创建缓存目录 ${path}` },
      remedy: { en: 'Specify another directory with --cache-dir.', zh: '请用 --cache-dir 指定其他目录。' },
      facts: { path },
      cause,
    });
  }
}
