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

/** The file with the writer id of the daemon that ran here last. Its record is still valid after a crash, but is no reason to wait. */
const FILE = 'writer-id';
const WRITER_ID = /^[0-9a-f]{16}$/;

interface Host extends DiscardOptions {
  fenceFiles: FenceFiles;
}

/**
 * Returns the id under which this host wrote last, or an empty text. A fenced host gives it up with its events, because both may be
 * copies.
 */
export async function recallWriterId(host: Host): Promise<string> {
  const { cluster, stateDir, fenceFiles, logger } = host;
  const path = join(stateDir, FILE);
  // A directory that cannot be made is reported by the daemon that needs it.
  await makeDirectories(stateDir, 0o700).catch(() => undefined);
  if ((await fenceFiles.readRefusal()) !== undefined) {
    if (existsSync(privateStorePath(stateDir))) {
      await using own = await openPrivateBus({ stateDir, logger });
      await discardBacklog(own.bus, host);
    }
    await removePrivateStore(stateDir);
    await rm(path, { force: true });
    await new UnflushedMark(stateDir, cluster.name).clear();
  }
  const saved = await readFile(path, 'utf8').catch(() => undefined);
  if (saved !== undefined && WRITER_ID.test(saved)) return saved;
  if (!existsSync(privateStorePath(stateDir))) return '';
  // A single backup, or a daemon without --standby, leaves only the state of the fence.
  const state = await fenceFiles.readState();
  if (state?.wrote?.host === hostname()) return state.writer;
  if (saved === undefined) return '';
  // A power failure may have emptied both files.
  await using own = await openPrivateBus({ stateDir, logger }).catch(() => undefined);
  return own === undefined ? '' : await fleetId(own.bus).catch(() => '');
}

export async function saveWriterId(stateDir: string, writer: string): Promise<void> {
  await writeFileAtomic(join(stateDir, FILE), Buffer.from(writer));
}
