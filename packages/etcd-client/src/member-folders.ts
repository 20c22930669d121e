// Finds the directories of a running etcd from its open files. This works whether its settings come from flags, environment variables or a
// file, and through any symlink. Only root and etcd's own user may see these files (proc_pid_fd(5)).
import { readdir, readlink, stat } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import {
  hostPath,
  isWithin,
  mountAt,
  readMounts,
  seesAllProcesses,
  type EtcdFolders,
  type MemberFolders,
} from '@etcd-ops/core';
import { clientPortsOf, readEtcdProcesses, type EtcdProcess } from './local-member.ts';

const DATABASE = /\/snap\/db$/;
const WAL_FILE = /\/[0-9a-f]{16}-[0-9a-f]{16}\.wal$/;

/** Lists the members of a cluster that run on this host. Returns undefined if none is found, but some processes may be hidden. */
export async function findLocalMembers(names: readonly string[]): Promise<MemberFolders[] | undefined> {
  const all = await readEtcdProcesses(hostPath('/proc'));
  const members: MemberFolders[] = [];
  for (const process of await processesNamed(names, all)) {
    const folders = await readFolders(process);
    // An etcd gateway, a proxy and the helper processes of k3s have no data directory.
    if (folders === undefined) continue;
    members.push({ name: process.name, clientPorts: clientPortsOf(process.setting), ...folders });
  }
  return members.length > 0 || (all.length === 0 && seesAllProcesses()) ? members : undefined;
}

/**
 * Returns the etcd processes with these member names. Processes in the caller's network namespace come first, because a container may run
 * another etcd with the same name and port.
 */
export async function processesNamed(names: readonly string[], all: readonly EtcdProcess[]): Promise<EtcdProcess[]> {
  const named = all.filter(({ name }) => name === undefined || names.includes(name));
  const folders = ['/proc/self', ...named.map(({ folder }) => folder)];
  const [ownNetwork, ...networks] = await Promise.all(folders.map((folder) => readLinkOrEmpty(`${folder}/ns/net`)));
  return networks.includes(ownNetwork!) ? named.filter((_, index) => networks[index] === ownNetwork) : named;
}

/** Returns the data and WAL directories of a process, or undefined unless it has both its database and a WAL file open. */
export async function readFolders({ folder }: EtcdProcess): Promise<EtcdFolders | undefined> {
  let [database, wal]: (string | undefined)[] = [];
  for (const descriptor of await readdir(`${folder}/fd`).catch(() => [])) {
    const link = `${folder}/fd/${descriptor}`;
    const path = await readLinkOrEmpty(link);
    if (DATABASE.test(path)) database ??= await findFromHere(link, path, basename(folder));
    if (WAL_FILE.test(path)) wal ??= await findFromHere(link, path, basename(folder));
    if (database !== undefined && wal !== undefined) return { dataDir: dataDirOf(database), walDir: dirname(wal) };
  }
  return undefined;
}

/** Returns the etcd data directory of a database file, or the file's parent directory if the file is on a separate mount. */
function dataDirOf(database: string): string {
  const [dataDir, mounts] = [dirname(database).replace(/(?<=.)\/member\/snap$/, ''), readMounts()];
  return mountAt(dataDir, mounts) === mountAt(database, mounts) ? dataDir : dirname(database);
}

/**
 * Finds the path by which this process can reach another process's open file. Paths differ inside a container, so every mount of the same
 * file system that this process can see is tried too.
 */
async function findFromHere(link: string, path: string, pid: string): Promise<string | undefined> {
  const theirMount = mountAt(path, readMounts(pid));
  // Convert their path to one relative to the root of the file system, and then to a path under each of our mounts of it.
  const inFileSystem = theirMount === undefined ? path : join(theirMount.root, relative(theirMount.point, path));
  const translated = readMounts()
    .filter(({ device, root }) => device === theirMount?.device && isWithin(inFileSystem, root))
    .map(({ point, root }) => join(point, relative(root, inFileSystem)));
  const candidates = [path, ...translated];
  const [openFile, ...files] = await Promise.all([link, ...candidates].map((one) => stat(one).catch(() => undefined)));
  // The right path is the one with the same device and inode as the open file.
  return (
    openFile && candidates.find((_, index) => files[index]?.dev === openFile.dev && files[index].ino === openFile.ino)
  );
}

function readLinkOrEmpty(link: string): Promise<string> {
  return readlink(link).catch(() => '');
}
