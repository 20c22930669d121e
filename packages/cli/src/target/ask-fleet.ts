import { callApi, statusAnswerSchema } from '@etcd-ops/bus';
import { connectFleet, connectTo, type NatsAccess, type NatsOptions, natsOptionsOf, readSpecs } from '@etcd-ops/daemon';
import { connectReader, type RemoteOptions } from '../moments/remote-reads.ts';
import { knownBySpec, type KnownCluster } from './known-cluster.ts';

/** One of these leads to a NATS. */
export interface FleetPlace {
  options?: NatsOptions | undefined;
  access?: NatsAccess | undefined;
  stateDir?: string | undefined;
  identityFile?: readonly string[] | undefined;
}

/**
 * Returns the clusters of a fleet or daemon.
 * @throws EtcdOpsError of the bus.
 */
export async function clustersOfFleet({
  options,
  access,
  stateDir,
  identityFile,
}: FleetPlace): Promise<KnownCluster[]> {
  const directory = stateDir === undefined ? {} : { stateDir };
  await using bus = await (access === undefined
    ? connectFleet({ ...options, ...directory, storageProvider: 'Local', bucket: '.' })
    : connectTo(access));
  const source =
    stateDir === undefined
      ? { en: 'the fleet', zh: '多集群配置' }
      : { en: `the daemon of ${stateDir}`, zh: `${stateDir} 的守护进程` };
  const reach = access === undefined ? { stateDir } : { nats: natsOptionsOf(access) };
  const about = { source, identityFile, ...reach };
  return (await readSpecs(bus)).flatMap(({ spec }) => (spec === undefined ? [] : [knownBySpec(spec, about)]));
}

/** Returns only the names, which a user of the account OPS may ask for. */
export async function namesOfFleet(options: RemoteOptions): Promise<string[]> {
  await using reader = await connectReader(options);
  const { clusters } = await callApi(reader.bus, 'status', {}, { answer: statusAnswerSchema });
  return clusters.map(({ cluster }) => cluster);
}
