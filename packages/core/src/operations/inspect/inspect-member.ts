import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isEtcdOpsError, type EtcdOpsError } from '../../base/errors.ts';
import { inspectDataDir, type DataDirState } from '../ensure/inspect-data-dir.ts';
import { listSnapFiles } from '../ensure/snap-files.ts';
import { listWalSegments } from '../../formats/datadir/wal-segments.ts';
import { inspectRaftSnapshot, inspectWal, type InspectedRaftSnapshot, type InspectedWal } from './inspect-raft.ts';
import { inspectStore, type InspectedStore, type InspectStoreOptions } from './inspect-store.ts';

/** The parts of an inspected data directory. A part that could not be read is absent, and `damages` gives the reason. */
export interface InspectedMember {
  state: DataDirState;
  store?: InspectedStore;
  wal?: InspectedWal;
  /** The newest usable raft snapshot (`.snap` file). */
  snapshot?: InspectedRaftSnapshot;
  damages: EtcdOpsError[];
}

export interface InspectMemberOptions extends InspectStoreOptions {
  dataDir: string;
  walDir?: string | undefined;
}

/** Checks a data directory by etcd's startup rules, and reads all of its parts. Nothing is read if a running etcd has it open. */
export async function inspectMember(options: InspectMemberOptions): Promise<InspectedMember> {
  const { signal, onProgress } = options;
  const dataDir = resolve(options.dataDir);
  // Skip the page check here, because the code below reads every page anyway.
  const state = await inspectDataDir({ dataDir, walDir: options.walDir, checkPages: false, applyLog: true, signal });
  const inspected: InspectedMember = { state, damages: [] };
  if (state.kind !== 'healthy' && state.kind !== 'broken') return inspected;
  const snapDir = join(dataDir, 'member', 'snap');
  const walDir = options.walDir === undefined ? join(dataDir, 'member', 'wal') : resolve(options.walDir);
  const readPart = async <Part>(path: string, read: () => Promise<Part> | Part): Promise<Part | undefined> => {
    if (!existsSync(path)) return undefined;
    try {
      return await read();
    } catch (error) {
      // Exit code 4 means damaged data.
      if (!isEtcdOpsError(error) || error.exitCode !== 4) throw error;
      inspected.damages.push(error);
      return undefined;
    }
  };
  const database = join(snapDir, 'db');
  const store = await readPart(database, () => inspectStore(database, { signal, onProgress }));
  const wal = await readPart(walDir, async () => {
    const segments = listWalSegments(walDir);
    return segments.length === 0 ? undefined : await inspectWal(segments, signal);
  });
  const snapshot = await readPart(snapDir, () => {
    const newest = listSnapFiles(snapDir).usable[0];
    return newest === undefined ? undefined : inspectRaftSnapshot(newest.path);
  });
  return {
    ...inspected,
    ...(store === undefined ? {} : { store }),
    ...(wal === undefined ? {} : { wal }),
    ...(snapshot === undefined ? {} : { snapshot }),
  };
}
