import { callApi, isDefiniteRefusal, settingsAnswerSchema, viewAnswerSchema, type Bus } from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import { connectionFlags } from '../options/connection-flags.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { say } from '../output/say.ts';
import type { OpenedFleet } from './open-fleet.ts';
import { mayWrite, openLive, type LiveOptions, type OpenedLive } from './open-live.ts';

/**
 * Sets up how the console of a fleet or daemon reaches live etcd clusters: directly, through the restorer service, or not at all.
 * @returns the cluster to which this process connects itself, if any.
 */
export async function reachFleet(
  { fleet, reads, isDaemon, recorded }: OpenedFleet,
  options: LiveOptions & { clusterName: string },
  context: { signal: AbortSignal; opened: AsyncDisposableStack },
): Promise<{ name: string; live: OpenedLive } | undefined> {
  // A daemon's clusters are reached with the daemon's settings, unless the flags name other endpoints, certificates or a user.
  const hasOwnCredentials = [options.cacert, options.cert, options.etcdUsername].some((given) => given !== undefined);
  if (options.endpoints === undefined && (!mayWrite(options) || (isDaemon && !hasOwnCredentials))) return undefined;
  // Any service of a fleet could forge an etcd address on NATS, so a password is never sent to an address that came from NATS.
  if (options.endpoints === undefined && !isDaemon) {
    if (options.writeUsername !== undefined) say(USER_WITHOUT_ENDPOINTS);
    // Setting `writer` makes the console send its writes to the restorer service.
    else if (await mayRequestWrites(fleet.bus)) fleet.writer = fleet.bus;
    else say(WRITES_NOT_PERMITTED);
    return undefined;
  }
  // From here on, this process connects to one cluster itself.
  const names = (await reads.clusters()).map((cluster) => cluster.name);
  const name = meantCluster(names, options.clusterName);
  if (name === undefined) {
    say(NAME_NEEDED);
    return undefined;
  }
  const ofInactive = fleet.bus.connected ? undefined : recorded.find((spec) => spec.name === name)?.endpoints;
  const liveOptions = {
    ...options,
    endpoints: options.endpoints ?? ofInactive ?? (await readEndpoints(fleet.bus, name)),
  };
  const storeFlags = [
    '--cluster-name',
    name,
    ...(isDaemon ? connectionFlags('repository', { ...options, clusterName: undefined }) : fleet.flags),
  ];
  // With `undelete --nats`, the restorer service writes to etcd, so that command accepts no etcd address.
  const live = await openLive(liveOptions, {
    ...context,
    flags: isDaemon ? connectionFlags('writer', liveOptions) : [],
    storeFlags,
  });
  return { name, live: live! };
}

/** Returns the cluster of --cluster-name, or else the only cluster if that flag is not given. The flags' credentials fit one cluster. */
export function meantCluster(names: readonly string[], clusterName: string): string | undefined {
  if (names.includes(clusterName)) return clusterName;
  return clusterName === repositoryFlags.clusterName.defaultValue && names.length === 1 ? names[0] : undefined;
}

async function readEndpoints(bus: Bus, cluster: string): Promise<string[]> {
  const { settings } = await callApi(bus, 'settings', { cluster }, { answer: settingsAnswerSchema });
  return settings.find(({ name }) => name === 'endpoints')!.value.split(', ');
}

/**
 * Tests whether this NATS user may request writes. It sends an empty request, which changes nothing. If NATS permits the request, the
 * restorer service rejects it as invalid.
 */
async function mayRequestWrites(bus: Bus): Promise<boolean> {
  try {
    await callApi(bus, 'live', {}, { answer: viewAnswerSchema });
    return true;
  } catch (error) {
    return !(isEtcdOpsError(error) && isDefiniteRefusal(error.cause));
  }
}

const NAME_NEEDED = {
  en: 'the console shows only backups: to connect to a running cluster, select it with --cluster-name',
  zh: '页面仅显示备份：请用 --cluster-name 指定要访问的集群',
};
const USER_WITHOUT_ENDPOINTS = {
  en: 'the console shows only backups: with --nats, --write-username needs --endpoints',
  zh: '页面仅显示备份：与 --nats 同用时，--write-username 需要 --endpoints',
};
const WRITES_NOT_PERMITTED = {
  en: 'the console shows only backups: this NATS user has no permission to request writes; connect as the NATS user operator-ops, or pass --endpoints',
  zh: '页面仅显示备份：该 NATS 用户无权请求写入；请改用 operator-ops，或指定 --endpoints',
};
