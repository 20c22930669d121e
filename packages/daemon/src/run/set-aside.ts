/**
 * Manages the directories with NATS data that has been set aside. The daemon no longer uses this data, but never deletes it. The
 * directories are next to the data directory of the private NATS. Each contains either a whole data directory that was unusable, or the
 * event stream of one cluster whose changes were not found byte for byte in the backups.
 */
import { copyFile, link, readdir } from 'node:fs/promises';
import { hostname } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { HealthProblem } from '@etcd-ops/health';
import { eventsStream, privateStorePath, STREAMS_FOLDER } from '@etcd-ops/bus';
import { isWithin, makeDirectories, syncDirectory } from '@etcd-ops/core';
import { SET_ASIDE, setAsidePath } from './set-aside-paths.ts';

/** How the name of a backlog's directory ends, by the result of its comparison with the backups. Version 0.10 wrote only `-backlog`. */
const ENDINGS = { unknown: '-backlog', differs: '-differing-backlog', 'same-digest': '-stored-backlog' };
const REPORT_MS = 86_400_000;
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
export async function setAsideEvents(stateDir: string, cluster: string, match: keyof typeof ENDINGS): Promise<string> {
  const path = setAsidePath(stateDir) + ENDINGS[match];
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
  return path;
}

/**
 * Reports a problem if the daemon has moved NATS data that it cannot use to a separate directory ("set it aside"). The problem is reported
 * for one day, or until the user deletes the data. An event stream that differs from the backups is reported first, then one that could not
 * be compared, and then a whole data directory.
 */
export async function readSetAsideProblems(stateDir: string, nowMs = Date.now()): Promise<HealthProblem[]> {
  const store = privateStorePath(stateDir);
  const prefix = basename(store) + SET_ASIDE;
  const names = (await readdir(dirname(store)).catch(() => []))
    .filter((name) => name.startsWith(prefix) && nowMs - Number.parseInt(name.slice(prefix.length), 10) < REPORT_MS)
    .filter((name) => !name.endsWith(ENDINGS['same-digest']))
    .toSorted();
  const differing = names.findLast((name) => name.endsWith(ENDINGS.differs));
  const backlog = differing ?? names.findLast((name) => name.endsWith(ENDINGS.unknown));
  const name = backlog ?? names.at(-1);
  if (name === undefined) return [];
  const facts = { host: hostname(), path: join(dirname(store), name) };
  const kind = { ...(backlog !== undefined && { isBacklog: true }), ...(differing !== undefined && { differs: true }) };
  return [{ id: 'nats-set-aside', facts: { ...facts, ...kind } }];
}
