import { statSync } from 'node:fs';
import { flagsOfWords } from '../../start-files/member-config.ts';
import { localShell, type HostShell } from '../host-shell.ts';
import { TRACES } from '../inspect/distributions.ts';
import { programOf } from '../inspect/host-service.ts';
import { inspectHost, type HostFacts } from '../inspect/inspect-host.ts';
import { fetchParts, FIND_FUNCTIONS } from '../inspect/survey-host.ts';
import { RANCHER_KEYS, readRancherSettings } from './find-files.ts';

const FLAG = 'encryption-provider-config';
/** Matches the flag with which k3s and RKE2 pass a user's own encryption configuration to the API server (`kube-apiserver-arg`). */
const PASSED_FLAG = /^[^#\n]*encryption-provider-config=(\/[^\s"',\]]+)/m;
/** This script prints the command line of each running API server, one word on each line. */
const COMMAND_LINES = String.raw`${FIND_FUNCTIONS}processes kube-apiserver | while read -r process; do
  part words "$process"; tr '\0' '\n' <"$process/cmdline" || :
done 2>/dev/null`;

interface Search {
  /** A directory that is prepended to all system paths. */
  root?: string | undefined;
  /** The path that an earlier search found while running as root. It is used if the current user may not read the API server's settings. */
  recorded?: string | undefined;
  shell?: HostShell;
}

/**
 * Finds the path of the EncryptionConfiguration of this host's API server, and the endpoints of this host's etcd. The file itself may be
 * missing, or not readable by this user.
 * @throws EtcdOpsError HOST_FAILED.
 */
export async function findEncryptionConfig({
  root = '',
  recorded,
  shell = { ...localShell(), root },
}: Search): Promise<{ path: string; endpoints: string[] } | undefined> {
  const host = await inspectHost(shell);
  const path = await findPath(host, { root, recorded, shell });
  const endpoints = [...(host.client?.endpoints ?? []), ...(host.etcd?.clientUrls ?? [])];
  return path === undefined ? undefined : { path, endpoints };
}

async function findPath(
  { way, services }: HostFacts,
  { root, recorded, shell }: Required<Search> & { root: string },
): Promise<string | undefined> {
  // First source: the flags in the API servers' manifests or units.
  const servers = services.filter((service) => programOf(service) === 'kube-apiserver' && !service.isIdle);
  if (servers.length > 0 && way !== 'k3s' && way !== 'rke2') {
    return agreedPath(
      servers.map((server) => {
        const named = flagIn(server.words);
        return named && server.onHost(named);
      }),
    );
  }
  // Second source: the settings of k3s or RKE2. Only root can read their data directory, so other users detect them by other paths.
  const rancher = [
    way,
    ...[...TRACES].flatMap(([path, name]) => (stateOf(root + path) === 'present' ? name : [])),
  ].find((name) => name === 'k3s' || name === 'rke2');
  if (rancher !== undefined) {
    const { text, server } = readRancherSettings(rancher, root);
    const path = root + (PASSED_FLAG.exec(text)?.[1] ?? `${server}/${RANCHER_KEYS}`);
    // If this user may not see the file (`closed`) or it is missing, the path that root has recorded takes precedence.
    return { present: path, closed: recorded ?? path, missing: recorded }[stateOf(path)];
  }
  // Last sources: the recorded path, and then the flags of running processes.
  if (recorded !== undefined) return recorded;
  const running = (await fetchParts(shell, COMMAND_LINES, {}))('words');
  const path = agreedPath([...running.values()].map((line) => flagIn(line.split('\n'))));
  // Check that the path exists on the host. A path from the flags of a process may exist only inside that process's container.
  return path === undefined || stateOf(root + path) === 'missing' ? undefined : root + path;
}

function flagIn(words: readonly string[]): string | undefined {
  return flagsOfWords(words.slice(1)).get(FLAG) || undefined;
}

/** Returns the EncryptionConfiguration's path if all API servers agree on it. With different files, they may serve different clusters. */
function agreedPath(paths: readonly (string | undefined)[]): string | undefined {
  return new Set(paths).size === 1 ? paths[0] : undefined;
}

/** Returns whether a path exists. `closed` means that this user may not look at it. */
function stateOf(path: string): 'present' | 'closed' | 'missing' {
  try {
    statSync(path);
    return 'present';
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES' ? 'closed' : 'missing';
  }
}
