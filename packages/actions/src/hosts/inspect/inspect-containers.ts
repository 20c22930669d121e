import { posix } from 'node:path';
import { tryParseJson } from '@etcd-ops/core';
import { isLoopback } from '@etcd-ops/core/addresses';
import { z } from 'zod';
import type { HostShell } from '../host-shell.ts';
import type { HostService } from './host-service.ts';
import { findClientAccess, type HostFacts, readEtcd, readProcesses } from './inspect-host.ts';
import { fetchParts, surveyHost } from './survey-host.ts';

/** A running etcd in a container of Docker, Podman or nerdctl. */
export interface EtcdContainer {
  /** The container's name, or the beginning of its id if the container engine cannot be queried. */
  name: string;
  /** The directory of the etcd process in /proc. */
  process: string;
  initialCluster: string | undefined;
  /**
   * The kind of address at which the container is reached. A `private` address changes when the container is recreated. An address is
   * `guessed` if the container engine could not be queried for the ports.
   */
  address: 'published' | 'private' | 'guessed';
  /** How a client on the host connects to this etcd. Absent if etcd listens only inside its container. */
  client: HostFacts['client'];
}

const CONTAINER_ID = /[0-9a-f]{64}/g;

/** This script inspects the containers. It does not print their environment variables, which may contain secrets. */
const INSPECT = String.raw`part own cgroup; cat "$root/proc/self/cgroup" 2>/dev/null || :
format='[{{json .Name}},{{json .NetworkSettings}},{{json .Mounts}}]'
for id in $ids; do
  for engine in docker podman nerdctl; do
    shown=$(timeout 20 $engine container inspect --format "$format" "$id" 2>/dev/null) || continue
    part container "$id"; printf %s "$shown"; break
  done
done`;

const bindings = z.array(z.object({ HostIp: z.string(), HostPort: z.string() })).nullable();
const inspectedSchema = z.tuple([
  z.string(),
  z.object({
    Ports: z.record(z.string(), bindings).nullish(),
    Networks: z.record(z.string(), z.object({ IPAddress: z.string() })).nullish(),
  }),
  z.array(z.object({ Source: z.string(), Destination: z.string() })).nullable(),
]);
type Inspected = z.infer<typeof inspectedSchema>;

/**
 * Finds the etcd processes that run in containers on this host. Kubernetes pods and the container of the shell itself are excluded. Changes
 * nothing.
 * @throws EtcdOpsError HOST_FAILED, CANCELLED.
 */
export async function inspectContainers(shell: HostShell, signal?: AbortSignal): Promise<EtcdContainer[]> {
  const running = readProcesses(await surveyHost(shell, [], signal)).flatMap((service) => {
    // The `text` of a process lists its cgroups. Their paths contain the container's id.
    const id = service.text.match(CONTAINER_ID)?.at(-1);
    return id === undefined || service.text.includes('kubepods') ? [] : { id, service };
  });
  if (running.length === 0) {
    return [];
  }
  const parts = await fetchParts(shell, INSPECT, { values: { ids: running.map(({ id }) => id).join(' ') }, signal });
  const containers: EtcdContainer[] = [];
  for (const { id, service } of running) {
    if (parts('own').get('cgroup')?.includes(id) === true) {
      continue;
    }
    const inspected = inspectedSchema.safeParse(tryParseJson(parts('container').get(id) ?? '')).data;
    const [name = id.slice(0, 12), network, mounts] = inspected ?? [];
    const etcd = await readEtcd(shell, { ...service, onHost: throughMounts(mounts ?? []) }, signal);
    const insideAccess = etcd && (await findClientAccess(shell, etcd, signal));
    const listening = etcd?.flags.get('listen-client-urls');
    // A configuration file inside the image cannot be read, so etcd's default port is tried.
    const urls = insideAccess?.endpoints ?? ['http://127.0.0.1:2379'];
    // Accept any URL scheme, because etcd can also listen on sockets such as unix://localhost:2379.
    const addresses = (listening ?? 'localhost').split(',').map((url) => url.replace(/^.*\/\//, ''));
    const isLocalOnly = etcd !== undefined && addresses.every(isLoopback);
    const { address, endpoints } = endpointsFromHost(urls, network, isLocalOnly);
    containers.push({
      name: name.replace(/^\//, ''),
      process: service.id,
      initialCluster: etcd?.flags.get('initial-cluster'),
      address,
      client: endpoints.length === 0 ? undefined : { ...insideAccess, endpoints },
    });
  }
  return containers.toSorted((left, right) => left.name.localeCompare(right.name));
}

/** Returns a function that maps a path inside a container to the host's path. It returns undefined for a path that is not mounted. */
function throughMounts(mounts: NonNullable<Inspected[2]>): HostService['onHost'] {
  const deepestFirst = mounts.toSorted((left, right) => right.Destination.length - left.Destination.length);
  return (path) => {
    const mount = deepestFirst.find(({ Destination }) => `${path}/`.startsWith(posix.join(Destination, '/')));
    return mount && posix.join(mount.Source, path.slice(mount.Destination.length));
  };
}

/** Translates the client URLs inside a container to URLs that the host can reach: published ports, or else the container's own IPs. */
function endpointsFromHost(
  urls: string[],
  network: Inspected[1] | undefined,
  isLocalOnly: boolean,
): Pick<EtcdContainer, 'address'> & { endpoints: string[] } {
  // With host networking, the URLs are the same on the host. If the engine could not be queried, that is only a guess.
  if (network === undefined || network.Networks?.['host'] !== undefined) {
    return { address: network === undefined ? 'guessed' : 'published', endpoints: urls };
  }
  const listeners = isLocalOnly ? [] : urls.flatMap((url) => URL.parse(url) ?? []);
  const published = listeners.flatMap(({ protocol, port }) =>
    (network.Ports?.[`${port}/tcp`] ?? []).map(({ HostIp, HostPort }) => `${protocol}//${hostOf(HostIp)}:${HostPort}`),
  );
  if (published.length > 0) {
    return { address: 'published', endpoints: published };
  }
  const ips = Object.values(network.Networks ?? {}).flatMap(({ IPAddress }) => IPAddress || []);
  const endpoints = listeners.flatMap(({ protocol, port }) => ips.map((ip) => `${protocol}//${ip}:${port}`));
  return { address: 'private', endpoints };
}

/** Returns the host part of a URL for a published port. A wildcard address is reached at loopback. */
function hostOf(boundIp: string): string {
  const ip = { '': '127.0.0.1', '0.0.0.0': '127.0.0.1', '::': '::1' }[boundIp] ?? boundIp;
  return ip.includes(':') ? `[${ip}]` : ip;
}
