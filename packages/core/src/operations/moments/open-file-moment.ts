import { mkdir } from 'node:fs/promises';
import { realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { readStoreRevisions, type StoreRevisions } from '../../formats/mvcc/store-info.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import { makeIndexed, openIndexed, type OpenProgress } from './indexed-files.ts';
import type { MomentFacts, StoredMoment } from './moment.ts';
import { MomentCache, type CachedFacts, type MomentCacheOptions } from './moment-cache.ts';
import { revisionMissing, StoreMoment } from './store-moment.ts';

export interface OpenFileMomentOptions {
  /** Default: the newest revision of the file. */
  revision?: Revision | undefined;
  /** True if the file itself is temporary, so that its index is not cached. */
  isTemporary?: boolean | undefined;
  cache: MomentCacheOptions;
  signal?: AbortSignal | undefined;
  onProgress?: OpenProgress | undefined;
}

/**
 * Opens a local database or snapshot file as a read-only view of its keys at one revision. The file is read in place, and only its key
 * index is written to the cache. The file must not change while it is open, so use a snapshot instead of the database of a running etcd.
 * @throws EtcdOpsError BOLT_DAMAGED, MVCC_DAMAGED, REVISION_NOT_RESTORABLE, ETCD_COMPACTED, DISK_FAILED, CONFIG_INVALID, CANCELLED.
 */
export async function openFileMoment(path: string, options: OpenFileMomentOptions): Promise<StoredMoment> {
  const revisions = revisionsOf(path);
  const facts = factsOf(path, revisions, options.revision);
  const cache = new MomentCache(options.cache);
  const origin = originOf(path);
  const known = options.isTemporary === true ? undefined : cache.find((entry) => entry.origin === origin);
  const opened = known === undefined ? undefined : openIndexed(known.path, { database: path });
  if (opened !== undefined) return new StoreMoment(opened, revisions.revision, facts);
  await using scratch = await cache.scratch();
  const folder = join(scratch.path, 'moment');
  await mkdir(folder, { mode: 0o700 });
  const files = await makeIndexed(folder, { database: path }, options);
  const { revision, compactRevision } = revisions;
  // The file belongs to no repository, so the fields `timeline` and `full` get placeholder values. The cache entry is looked up only by the
  // field `origin`, which identifies the file.
  const cached: CachedFacts = {
    origin,
    timeline: 0,
    full: '',
    fullSha256: '',
    revision,
    compactRevision,
    leasesUnknown: [],
  };
  if (options.isTemporary !== true) await cache.keep(folder, cached);
  return new StoreMoment(files, revision, facts);
}

/** Returns an identifier for the current version of a file. It changes whenever the file is written. */
export function originOf(path: string): string {
  const { size, ino, dev, mtimeMs, ctimeMs } = statSync(path);
  return JSON.stringify([realpathSync(path), size, ino, dev, mtimeMs, ctimeMs]);
}

function revisionsOf(path: string): StoreRevisions {
  using file = BoltFile.open(path);
  return readStoreRevisions(file);
}

function factsOf(path: string, { revision: newest, compactRevision }: StoreRevisions, wanted = newest): MomentFacts {
  const lowest = Math.max(compactRevision, 1);
  if (wanted >= lowest && wanted <= newest) {
    return { source: path, revision: wanted, compactRevision: lowest, leasesUnknown: [], warnings: [] };
  }
  throw revisionMissing(path, { lowest, newest, wanted });
}
