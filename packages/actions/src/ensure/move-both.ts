import { statSync } from 'node:fs';
import { EtcdOpsError, moveAside, type MovedAside } from '@etcd-ops/core';

/**
 * Moves a data directory aside, and its log if that is elsewhere: both or neither.
 * @throws EtcdOpsError DISK_FAILED
 */
export async function moveBoth(paths: {
  dataDir: string;
  walDir: string | undefined;
  stamp: string;
}): Promise<MovedAside[]> {
  const { dataDir, walDir, stamp } = paths;
  const moved: MovedAside[] = [];
  try {
    if (hasEntries(dataDir)) moved.push(await moveAside(dataDir, { what: 'member', stamp }));
    if (walDir !== undefined && hasEntries(walDir)) moved.push(await moveAside(walDir, { what: 'wal', stamp }));
    return moved;
  } catch (error) {
    for (const one of moved.toReversed()) await one.undo();
    throw new EtcdOpsError('DISK_FAILED', { message: `${dataDir} could not be moved aside`, cause: error });
  }
}

function hasEntries(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false }) !== undefined;
}
