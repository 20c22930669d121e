import { dirname, isAbsolute } from 'node:path';
import { readDiskRoom } from '@etcd-ops/core';
import { parseEndpoint, type EtcdTlsAccess } from './access.ts';
import { DEFAULT_CLIENT_PORT, findLocalMember } from './local-member.ts';
import { readMemberFlags } from './member-settings.ts';

/** The data directories of k3s, of RKE2, and of kubeadm and the distributions' packages. */
const USUAL_DATA_DIRS = ['/var/lib/rancher/k3s/server/db', '/var/lib/rancher/rke2/server/db', '/var/lib/etcd'];

/**
 * Reads the free space on the disk of a member that runs on this host. etcd does not report it, so it is unknown for
 * other hosts. `otherwise` is a directory whose disk counts if the data directory is not found.
 */
export async function readMemberFreeBytes(
  endpoint: string,
  { tls, name, otherwise }: { tls?: EtcdTlsAccess | undefined; name: string; otherwise?: string | undefined },
): Promise<number | undefined> {
  const local = await findLocalMember(parseEndpoint(endpoint, tls));
  if (local === undefined) return undefined;
  const ofProcesses = local.processes
    .filter(({ setting }) => (setting('name')?.trim() ?? 'default') === name)
    .map(({ setting, locate }) => locate(setting('data-dir')?.trim() ?? `${name}.etcd`));
  const flag = (await readMemberFlags(endpoint, tls)).get('data-dir') ?? '';
  const usual = local.port === DEFAULT_CLIENT_PORT ? USUAL_DATA_DIRS : [];
  for (const directory of [...ofProcesses, ...(isAbsolute(flag) ? [flag] : usual), otherwise]) {
    const freeBytes = directory === undefined ? undefined : await readFreeBytes(directory);
    if (freeBytes !== undefined) return freeBytes;
  }
  return undefined;
}

/** A data directory often lies below a folder that only etcd's user may enter, and that folder is on the same disk. */
async function readFreeBytes(directory: string): Promise<number | undefined> {
  try {
    const { freeBytes } = await readDiskRoom(directory);
    return Number.isFinite(freeBytes) ? freeBytes : undefined;
  } catch (error) {
    const isClosed = (error as NodeJS.ErrnoException).code === 'EACCES' && directory !== dirname(directory);
    return isClosed ? await readFreeBytes(dirname(directory)) : undefined;
  }
}
