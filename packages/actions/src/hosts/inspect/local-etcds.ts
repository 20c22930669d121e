import { localShell, type HostShell } from '../host-shell.ts';
import { programOf, type HostService } from './host-service.ts';
import { readEtcd, readProcesses, type HostEtcd } from './inspect-host.ts';
import { readManifest, readPods } from './read-pods.ts';
import { readUnits } from './read-units.ts';
import { surveyHost } from './survey-host.ts';

/** Reads the settings of every etcd on this machine, and of those in `manifests`. Settings that cannot be read are left out. */
export async function readLocalEtcds(
  manifests: readonly [path: string, text: string][],
  { root = '', signal }: { root?: string | undefined; signal?: AbortSignal | undefined },
): Promise<{ installed: HostEtcd[]; moved: HostEtcd[] }> {
  const shell: HostShell = { ...localShell(), root };
  const read = async (services: readonly HostService[]): Promise<HostEtcd[]> => {
    const etcds = services.filter((service) => programOf(service) === 'etcd');
    const settings = await Promise.all(etcds.map((etcd) => readEtcd(shell, etcd, signal).catch(() => undefined)));
    return settings.filter((one) => one !== undefined);
  };
  // A restore must also work where the survey cannot run, such as in a container without a shell.
  const parts = await surveyHost(shell, [], signal).catch(() => undefined);
  const installed = await read(parts ? [...readPods(parts), ...readUnits(parts), ...readProcesses(parts)] : []);
  const moved = await read(manifests.flatMap(([path, text]) => readManifest(path, text)));
  signal?.throwIfAborted();
  return { installed, moved };
}
