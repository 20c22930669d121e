import { askMembers, type Assessment } from '@etcd-ops/health/members';
import { compareChain, isUnattended, type HealthFacts } from '@etcd-ops/health';
import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import { processEnvironment } from '@etcd-ops/service-kit';
import { etcdctlOptions } from '../daemon/etcdctl-variables.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import { etcdSpecOf } from '../options/etcd-spec.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { reachOfRecord, readRecordedEtcd, sharesAddress } from '../store/recorded-etcd.ts';
import { fromStore } from '../store/stored-clusters.ts';
import type { RepositoryReading } from './repository-status.ts';

export type EtcdReach = Pick<Partial<EtcdOptions>, 'endpoints' | 'cacert' | 'cert' | 'key'>;

/**
 * Queries the etcd members directly when no daemon reports on the cluster, and compares the backups with the members. Values that cannot be
 * determined are omitted.
 * @param ownSpec The settings of this host's daemon, which is a standby or is down.
 */
export async function membersFromHere(
  reading: RepositoryReading,
  ownSpec: ClusterSpec | undefined,
  flags: EtcdReach,
): Promise<Pick<HealthFacts, 'members' | 'compared'>> {
  const { cluster: name, location, backups } = reading;
  const withBackupComparison = async (spec: ClusterSpec, members: Assessment | undefined) => ({
    members,
    compared: await compareChain(spec, members, backups),
  });
  if (ownSpec !== undefined) {
    return await withBackupComparison(ownSpec, (await askMembers([ownSpec], { withSilent: true })).get(name));
  }
  // Without a daemon's settings, use what the repository has recorded about the cluster. A failure to read it gives undefined.
  const recorded =
    location &&
    (await fromStore({}, { openStore: () => openGivenStore(location) }, (store) => readRecordedEtcd(store, name)));
  if (recorded === undefined) return {};
  const { endpoints, cacert, cert, key } = { ...etcdctlOptions(flags, processEnvironment()), ...flags } as EtcdReach;
  const tls = { ...(cacert && { cacert }), ...(cert && { cert }), ...(key && { key }) };
  // Recorded loopback addresses are useless here, because they belong to another host.
  const connection = endpoints ? { endpoints } : recorded.isOnlyLocal ? undefined : reachOfRecord(recorded, tls);
  if (connection === undefined) return {};
  const spec = clusterSpecSchema.parse({ version: 1, name, store: location, ...etcdSpecOf({ ...tls, ...connection }) });
  const members = (await askMembers([spec], { withSilent: true })).get(name);
  // A member that lost its disk may have restarted as a new cluster. If only some endpoints have the recorded cluster id, ask just those.
  const answers = members?.facts.endpoints.filter(({ status }) => status !== undefined) ?? [];
  const ofRecordedCluster = answers.filter(({ status }) => status!.clusterId.toString(16) === recorded.clusterId);
  if (ofRecordedCluster.length > 0 && ofRecordedCluster.length < answers.length) {
    return await withBackupComparison(
      spec,
      (await askMembers([{ ...spec, endpoints: ofRecordedCluster.map(({ endpoint }) => endpoint) }])).get(name),
    );
  }
  // Check that the responding members are the backed-up cluster, because the environment variables may point to the etcd of a different
  // cluster.
  if (members !== undefined && answers.length > 0) {
    return members.facts.clusterId.toString(16) === recorded.clusterId ? await withBackupComparison(spec, members) : {};
  }
  // No member responded. If a daemon on another host still reaches the members, assume that a firewall blocks this host, and report no
  // outage. However, if the user explicitly specified a member's endpoint, always report an outage.
  const isOutage = endpoints === undefined ? isUnattended(reading.lease) : sharesAddress(endpoints, recorded.endpoints);
  return isOutage ? { members } : {};
}
