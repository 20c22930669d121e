/**
 * Manages the directories with NATS data that has been set aside. The daemon no longer uses this data. The
 * directories are next to the data directory of the private NATS. Each contains either a whole data directory that was unusable, or the
 * event stream of one cluster whose changes were not found byte for byte in the backups.
 */
import { existsSync } from 'node:fs';
import { copyFile, link, readdir, rename, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { HealthProblem } from '@etcd-ops/health';
import { eventsStream, privateStorePath, STREAMS_FOLDER } from '@etcd-ops/bus';
import { isWithin, makeDirectories, syncDirectory, tryReadJson, writeFileAtomic } from '@etcd-ops/core';
import { z } from 'zod';
import type { StreamFiles, Uploaded } from '../backlog/read-backlog.ts';
import { SET_ASIDE, setAsidePath } from './set-aside-paths.ts';

/** How the name of a backlog's directory ends, by the result of its comparison with the backups. */
const ENDINGS = { unknown: '-backlog', differs: '-differing-backlog', 'same-digest': '-stored-backlog' };
/** The name under which a directory is built, so that an incomplete one is never compared with the backups. */
const BEING_BUILT = 'set-aside.part';
/** The name under which a directory is deleted, so that what a crash leaves of it is not mistaken for a damaged backlog. */
const BEING_DELETED = 'set-aside.deleted';
/** The stream's files still have changes that were uploaded. This file says where those end. Version 0.11 did not write it. */
const UPLOADED_FILE = 'uploaded.json';
const uploadedSchema = z.object({ timeline: z.number(), revision: z.number() });
/**
 * The files of a stream that are preserved. nats-server can rebuild a stream from its settings and its blocks of messages (`recoverMsgs` in
 * server/filestore.go).
 */
const STREAM_FILES = [
  { folder: '.', name: /^meta\./ },
  { folder: 'msgs', name: /\.blk$/ },
];

/**
 * Preserves the files of a cluster's event stream in a new directory that `inspect` can read, and returns its path. It uses hard links,
 * which take no additional space on a disk that etcd may share. The links survive the deletion of the stream, which only unlinks its files.
 */
export async function setAsideEvents(
  stateDir: string,
  cluster: string,
  match: keyof typeof ENDINGS,
  uploaded?: Uploaded,
): Promise<string> {
  const path = join(dirname(privateStorePath(stateDir)), BEING_BUILT);
  await rm(path, { recursive: true, force: true });
  for (const { folder, name } of STREAM_FILES) {
    const inStore = join(STREAMS_FOLDER, eventsStream(cluster), folder);
    const [from, to] = [join(privateStorePath(stateDir), inStore), join(path, inStore)];
    const files = (await readdir(from)).filter((file) => name.test(file));
    await makeDirectories(to, 0o700);
    for (const file of files) {
      await link(join(from, file), join(to, file)).catch(() => copyFile(join(from, file), join(to, file)));
    }
    for (let made = to; isWithin(made, dirname(path)); made = dirname(made)) await syncDirectory(made);
  }
  if (uploaded !== undefined) await writeFileAtomic(join(path, UPLOADED_FILE), Buffer.from(JSON.stringify(uploaded)));
  const complete = setAsidePath(stateDir) + ENDINGS[match];
  await rename(path, complete);
  await syncDirectory(dirname(complete));
  return complete;
}

/** Lists the `-stored-backlog` directories of a cluster, and completes a deletion that was interrupted. It never throws. */
export async function listStoredBacklogs(stateDir: string, cluster: string): Promise<StreamFiles[]> {
  const leftover = join(dirname(privateStorePath(stateDir)), BEING_DELETED);
  await rm(leftover, { recursive: true, force: true }).catch(() => undefined);
  const paths = (await listSetAside(stateDir)).filter(
    (path) => path.endsWith(ENDINGS['same-digest']) && existsSync(join(path, STREAMS_FOLDER, eventsStream(cluster))),
  );
  return await Promise.all(
    paths.map(async (path) => ({
      path,
      uploaded: uploadedSchema.safeParse(await tryReadJson(join(path, UPLOADED_FILE))).data,
    })),
  );
}

export async function deleteSetAside(path: string): Promise<void> {
  const doomed = join(dirname(path), BEING_DELETED);
  await rename(path, doomed);
  await rm(doomed, { recursive: true, force: true });
}

/**
 * Reports the directories that were set aside, until they are gone. The problem describes the most serious one, and names the others. An
 * event stream that differs from the backups comes first, then one that could not be compared, and then a whole data directory.
 */
export async function readSetAsideProblems(stateDir: string): Promise<HealthProblem[]> {
  const [path, ...others] = (await listSetAside(stateDir)).toSorted((left, right) => rankOf(left) - rankOf(right));
  if (path === undefined) return [];
  const facts = {
    host: hostname(),
    path,
    ...(path.endsWith(ENDINGS.unknown) && { isBacklog: true }),
    ...(path.endsWith(ENDINGS.differs) && { differs: true }),
    ...(others.length > 0 && { others }),
  };
  return [{ id: 'nats-set-aside', facts }];
}

function rankOf(path: string): number {
  if (path.endsWith(ENDINGS.differs)) return 0;
  if (path.endsWith(ENDINGS['same-digest'])) return 3;
  return path.endsWith(ENDINGS.unknown) ? 1 : 2;
}

/** Returns the paths of the directories that were set aside, the newest first. */
async function listSetAside(stateDir: string): Promise<string[]> {
  const store = privateStorePath(stateDir);
  const names = await readdir(dirname(store)).catch(() => []);
  return names
    .filter((name) => name.startsWith(basename(store) + SET_ASIDE))
    .toSorted()
    .toReversed()
    .map((name) => join(dirname(store), name));
}
