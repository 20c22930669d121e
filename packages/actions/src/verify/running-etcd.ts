// Finds the binary of an etcd that runs on this host, usually in a container. etcd's images have a static binary, which runs on the host
// too. Any user or container can name a process etcd, and the binary runs with our permissions and sees the restored data. So a process
// counts only if it is one of these:
// - A process of root or of this user in the host's network namespace, such as a static pod. Ordinary pods may not use that namespace.
// - The etcd of the Docker, Podman or nerdctl container from which the backups are taken.
import { closeSync, fstatSync, openSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { addressOf, isLoopback } from '@etcd-ops/core/addresses';
import { readEtcdProcesses } from '@etcd-ops/etcd-client';
import type { EtcdContainer } from '../hosts/inspect/inspect-containers.ts';

export interface RunningEtcdSearch {
  /** The endpoints of the cluster from which the backups are taken. */
  endpoints: readonly string[];
  /** Keeps the binaries open. Their paths work until it is disposed of, even if the containers stop. */
  opened: DisposableStack;
}

interface Host {
  proc: string;
  listContainers: () => Promise<Pick<EtcdContainer, 'process' | 'address' | 'client'>[]>;
}

/** The image of Kubernetes also has binaries such as `etcd-3.5.21`. The kernel marks a file that was deleted or replaced. */
const ETCD_FILE = /\/etcd(?:-[\d.]+)?(?: \(deleted\))?$/;
const [GROUP_WRITE, OTHERS_WRITE] = [0o020, 0o002];

const THIS_HOST: Host = {
  proc: '/proc',
  async listContainers() {
    const { inspectContainers, localShell } = await import('../hosts/index.ts');
    return await inspectContainers(localShell());
  },
};

/** Returns a path for the binary of each running etcd that can be trusted. Nothing is executed. */
export async function openRunningEtcds({ endpoints, opened }: RunningEtcdSearch, host = THIS_HOST): Promise<string[]> {
  const all = (await readEtcdProcesses(host.proc)).map(({ folder }) => folder);
  const ofHost = all.filter((folder) => isOfHost(folder, host.proc));
  const backedUp = ofHost.length === all.length ? [] : await findBackedUpContainers(endpoints, host);
  return [...new Set([...ofHost, ...backedUp])].flatMap((folder) => openBinary(folder, opened) ?? []);
}

function isTrusted(uid: number): boolean {
  return uid === 0 || uid === process.getuid?.();
}

function isOfHost(folder: string, proc: string): boolean {
  try {
    // The owner of the directory says nothing, because any process can make it root (PR_SET_DUMPABLE in proc_pid(5)).
    const uids = /^Uid:\s+(.+)$/m.exec(readFileSync(`${folder}/status`, 'latin1'))![1]!.split(/\s+/);
    return (
      uids.map(Number).every(isTrusted) && readlinkSync(`${folder}/ns/net`) === readlinkSync(`${proc}/self/ns/net`)
    );
  } catch {
    // The process has exited, or this user may not inspect it.
    return false;
  }
}

/** Returns the /proc directories of the etcds that the container engine makes reachable at one of the endpoints. */
async function findBackedUpContainers(endpoints: readonly string[], { listContainers }: Host): Promise<string[]> {
  if (endpoints.length === 0) return [];
  const { isThisMachine } = await import('../hosts/reach/connect-host.ts');
  // A published port is the same at every address of this host.
  const targetOf = (endpoint: string): string => {
    const address = addressOf(endpoint);
    const [, name = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? [];
    return isLoopback(address) || isThisMachine(name) ? `localhost:${port}` : address;
  };
  const wanted = new Set(endpoints.map(targetOf));
  return (await listContainers())
    .filter(
      ({ address, client }) => address !== 'guessed' && client?.endpoints.some((one) => wanted.has(targetOf(one))),
    )
    .map((container) => container.process);
}

/**
 * Opens the binary of a process, unless another user could have written it. The returned path names the open file, so the file that was
 * checked is the one that runs, even if the process executes another program or its pid is reused.
 */
function openBinary(folder: string, opened: DisposableStack): string | undefined {
  try {
    const descriptor = opened.adopt(openSync(`${folder}/exe`, 'r'), closeSync);
    const path = `${realpathSync('/proc/self')}/fd/${descriptor}`;
    const { uid, gid, mode } = fstatSync(descriptor);
    const isProtected = isTrusted(uid) && (mode & (gid === 0 ? OTHERS_WRITE : GROUP_WRITE | OTHERS_WRITE)) === 0;
    return isProtected && ETCD_FILE.test(readlinkSync(path)) ? path : undefined;
  } catch {
    return undefined;
  }
}
