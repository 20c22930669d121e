import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { fleetId, privateStorePath, removePrivateStore } from '@etcd-ops/bus';
import { makeDirectories, writeFileAtomic } from '@etcd-ops/core';
import type { FenceFiles } from '@etcd-ops/writer';
import { openPrivateBus } from '../run/private-store.ts';
import { UnflushedMark } from '../run/unflushed-mark.ts';
import { discardBacklog, type DiscardOptions } from '../backlog/discard-backlog.ts';

/**
 * The file with the writer ID of the daemon that most recently ran on this host. After a crash, that daemon's lease on the repository is
 * still valid. The ID lets this host recognise the lease as its own, so it need not wait for the lease to expire.
 */
const WRITER_ID_FILE = 'writer-id';
const WRITER_ID = /^[0-9a-f]{16}$/;

interface Host extends DiscardOptions {
  fenceFiles: FenceFiles;
}

/**
 * Returns the most recent writer ID of this host's daemon, or an empty string. If the host is fenced, the ID and the captured changes are
 * discarded, because both may have been cloned from another host.
 * @throws EtcdOpsError FENCE_UNREADABLE, before anything is discarded.
 */
export async function recallWriterId(host: Host): Promise<string> {
  const { cluster, stateDir, fenceFiles, logger } = host;
  const path = join(stateDir, WRITER_ID_FILE);
  // If the directory cannot be created, the daemon that needs it reports the error.
  await makeDirectories(stateDir, 0o700).catch(() => undefined);
  if ((await fenceFiles.readRefusal()) !== undefined) {
    if (existsSync(privateStorePath(stateDir))) {
      await using privateBus = await openPrivateBus({ stateDir, logger });
      await discardBacklog(privateBus.bus, host);
    }
    await removePrivateStore(stateDir);
    await rm(path, { force: true });
    await new UnflushedMark(stateDir, cluster.name).clear();
  }
  const saved = await readFile(path, 'utf8').catch(() => undefined);
  if (saved !== undefined && WRITER_ID.test(saved)) return saved;
  if (!existsSync(privateStorePath(stateDir))) return '';
  // If the `writer-id` file has no ID, try the state file that is used for fencing. A one-off backup, or a daemon without --standby, saves
  // its ID only in that state file.
  const state = await fenceFiles.readState();
  if (state?.wrote?.host === hostname()) return state.writer;
  // If the file does not exist, no ID was saved, so none can have been lost.
  if (saved === undefined) return '';
  // As a last resort, read the id from the private NATS, because a power failure may have emptied both files that store the id.
  await using privateBus = await openPrivateBus({ stateDir, logger }).catch(() => undefined);
  return privateBus === undefined ? '' : await fleetId(privateBus.bus).catch(() => '');
}

export async function saveWriterId(stateDir: string, writer: string): Promise<void> {
  await writeFileAtomic(join(stateDir, WRITER_ID_FILE), Buffer.from(writer));
}
