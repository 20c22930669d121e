import type { Host } from '../choose-cluster/list-known.ts';
import type { Call, HostSettings } from '../options/call.ts';
import { findDefaultFile } from './default-config.ts';

/**
 * Returns what `init` saved if it set up this machine to back up a cluster. The default file counts even if the call does not use it,
 * because the call may read a copy of that cluster's backups.
 */
export async function readHostSettings(
  { saved: used, commands }: Call,
  clusterName: string,
  host: Host,
): Promise<HostSettings | undefined> {
  const recover = commands.find(({ name }) => name === 'recover')!;
  for (const path of [used?.path, findDefaultFile(host)].filter((one) => one !== undefined)) {
    const { readSavedSettings } = await import('../settings/saved-settings.ts');
    try {
      const { saved } = await readSavedSettings(path, recover, commands);
      const daemon = saved.daemonOptions();
      if (saved.role !== 'host' || daemon.clusterName !== clusterName) continue;
      const hasSshHosts = path === used?.path && saved.values.some(({ key }) => key === 'ssh');
      return { endpoints: daemon.endpoints ?? ['127.0.0.1:2379'], hasSshHosts };
    } catch {
      // A mistake in settings that the command does not need must not stop it.
    }
  }
  return undefined;
}
