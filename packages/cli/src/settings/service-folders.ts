import { accessSync, constants } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';

type Environment = Readonly<Record<string, string | undefined>>;

/** The directories that the systemd units in deploy/systemd use. */
export const SERVICE_FOLDERS = { settings: '/etc/etcd-ops', state: '/var/lib/etcd-ops' };

/** Prefixes a system path with ETCD_OPS_SYSTEM_ROOT. Setting that variable to an empty folder hides this host's services from commands. */
export function systemPath(path: string, environment: Environment): string {
  return join(environment['ETCD_OPS_SYSTEM_ROOT'] ?? '', path);
}

export function serviceFolders(environment: Environment): typeof SERVICE_FOLDERS {
  const { settings, state } = SERVICE_FOLDERS;
  return { settings: systemPath(settings, environment), state: systemPath(state, environment) };
}

/** Returns the paths to which `init` writes its configuration file. The per-user path follows the XDG Base Directory Specification. */
export function defaultConfigPaths({
  environment,
  service,
}: {
  environment: Environment;
  service: typeof SERVICE_FOLDERS;
}): {
  user: string | undefined;
  system: string;
} {
  const { XDG_CONFIG_HOME: configHome, HOME: home } = environment;
  const userConfigDir = configHome !== undefined && isAbsolute(configHome) ? configHome : home && join(home, '.config');
  return {
    user: userConfigDir ? join(userConfigDir, 'etcd-ops', 'config.yaml') : undefined,
    system: join(service.settings, 'config.yaml'),
  };
}

export function isServiceConfig(path: string | undefined, host: Parameters<typeof defaultConfigPaths>[0]): boolean {
  return path !== undefined && resolve(path) === defaultConfigPaths(host).system;
}

export function isReadable(path: string | undefined): boolean {
  try {
    accessSync(path ?? '', constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
