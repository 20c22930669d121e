import { accessSync, constants } from 'node:fs';
import { join } from 'node:path';

type Environment = Readonly<Record<string, string | undefined>>;

/** The folders of the units in deploy/systemd. */
export const SERVICE_FOLDERS = { settings: '/etc/etcd-ops', state: '/var/lib/etcd-ops' };

/** Prefixes a system path with ETCD_OPS_SYSTEM_ROOT. Setting that to an empty folder hides this host's services from commands. */
export function systemPath(path: string, environment: Environment): string {
  return join(environment['ETCD_OPS_SYSTEM_ROOT'] ?? '', path);
}

export function serviceFolders(environment: Environment): typeof SERVICE_FOLDERS {
  const { settings, state } = SERVICE_FOLDERS;
  return { settings: systemPath(settings, environment), state: systemPath(state, environment) };
}

export function isReadable(path: string | undefined): boolean {
  try {
    accessSync(path ?? '', constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
