import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import { buildIndex, type BuildIndexOptions } from './build-index.ts';
import { IndexFile } from './index-file.ts';

/** The two files in a cache entry: a restored database, and an index that maps each etcd key to its versions in that database. */
export const DATABASE_NAME = 'db';
const INDEX_NAME = 'keys';

export type OpenProgress = (phase: string, bytesDone: number, bytesTotal: number) => void;

export interface IndexedFiles extends Disposable {
  file: BoltFile;
  index: IndexFile;
}

export interface DatabaseFiles {
  /** The path of the database file. By default, it is the file in the directory of the cache entry. */
  database?: string;
  /** Set if the database file is an overlay. Its unchanged pages are read from the base file that `lower` names. */
  lower?: LowerFile | undefined;
}

/**
 * Opens a database file and the index in `folder`. Returns undefined if either is missing, because cached files can be deleted at any time.
 */
export function openIndexed(
  folder: string,
  { database = join(folder, DATABASE_NAME), lower }: DatabaseFiles = {},
): IndexedFiles | undefined {
  const indexPath = join(folder, INDEX_NAME);
  if (![database, indexPath, lower?.path ?? database].every((path) => existsSync(path))) return undefined;
  const file = BoltFile.open(database, { lower });
  try {
    return indexedFiles(file, IndexFile.open(indexPath));
  } catch {
    // The index is unreadable. Treat it as missing, so that the caller rebuilds it.
    file.close();
    return undefined;
  }
}

/** Builds the index of a database file in `folder`, and opens both. */
export async function makeIndexed(
  folder: string,
  { database = join(folder, DATABASE_NAME), lower }: DatabaseFiles,
  { scan, signal, onProgress }: Pick<BuildIndexOptions, 'scan' | 'signal'> & { onProgress?: OpenProgress | undefined },
): Promise<IndexedFiles> {
  const file = BoltFile.open(database, { lower });
  try {
    const indexPath = join(folder, INDEX_NAME);
    await buildIndex(file, lower, indexPath, {
      scan,
      signal,
      onProgress: (done, total) => onProgress?.('index', done, total),
    });
    return indexedFiles(file, IndexFile.open(indexPath));
  } catch (error) {
    file.close();
    throw error;
  }
}

function indexedFiles(file: BoltFile, index: IndexFile): IndexedFiles {
  return {
    file,
    index,
    [Symbol.dispose]: () => {
      file.close();
      index[Symbol.dispose]();
    },
  };
}
