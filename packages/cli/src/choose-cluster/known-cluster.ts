import type { ClusterSpec, DestinationSpec } from '@etcd-ops/bus';
import { addressOf } from '@etcd-ops/core/addresses';
import type { LocalizedText } from '@etcd-ops/texts';
import { optionsOfEtcd } from '../options/etcd-spec.ts';
import { optionsOfStore } from '../store/options-of-store.ts';
import { isSameStore } from '../store/locations.ts';
import type { Options } from '../store/locations.ts';
import { OFFSITE } from '../options/offsite-options.ts';
import type { Call, CallOptions } from '../options/call.ts';

/** A cluster that a daemon, the installed service or a fleet backs up. Its settings fill in the options that the user omitted. */
export interface KnownCluster {
  name: string;
  /** Where the cluster was found, such as "the daemon of /var/lib/etcd-ops/up". */
  source: LocalizedText;
  /** The flags of the store. */
  store: Options;
  offsite?: DestinationSpec | undefined;
  /** Endpoints, certificates and users. */
  etcd: Options;
  /** The state directory. It is set for a daemon with a private NATS server. */
  stateDir?: string | undefined;
  /** For a daemon with an external NATS, these options connect to it. */
  nats?: Options | undefined;
  /** For a cluster of a fleet, these options connect to its NATS. */
  fleet?: Options | undefined;
  identityFile?: readonly string[] | undefined;
  /** The environment variables that the SDK of the cluster's store needs. */
  variables?: Readonly<Record<string, string>> | undefined;
}

export function knownBySpec(spec: ClusterSpec, about: Omit<KnownCluster, 'name' | 'store' | 'etcd'>): KnownCluster {
  const offsite = spec.destinations?.find(({ name, replica }) => name === OFFSITE && replica);
  return { ...about, name: spec.name, offsite, store: optionsOfStore(spec.store), etcd: optionsOfEtcd(spec) };
}

/** Returns whether a command's options select a different cluster or store than the `saved` options. */
export function namesOtherBackups(
  { options, settings }: Pick<Call, 'options' | 'settings'>,
  saved: CallOptions,
): boolean {
  // The storage account is not compared. The configuration file may contain the account only as part of its credentials, so an account that
  // the user passes as a flag would wrongly look different.
  const { storageProvider, bucket, storeFolder } = options;
  const differs = (key: string): boolean => settings.has(key) && options[key] !== saved[key];
  return (
    ['clusterName', 'storageProvider', 'storeEndpoint', 'storeFolder'].some(differs) ||
    (settings.has('bucket') && !isSameStore(saved, { storageProvider, bucket, storeFolder }))
  );
}

/** Returns whether all these endpoints belong to the cluster, so that its credentials may be sent to them. */
export function ownsEndpoints({ etcd }: Pick<KnownCluster, 'etcd'>, endpoints: readonly string[]): boolean {
  const addresses = new Set((etcd['endpoints'] as string[] | undefined)?.map(addressOf));
  return endpoints.every((endpoint) => addresses.has(addressOf(endpoint)));
}

/** Returns the entries of ETCDCTL_ENDPOINTS without checking them, or undefined if it has none. */
export function etcdctlEndpoints(environment: Readonly<Record<string, string | undefined>>): string[] | undefined {
  return environment['ETCDCTL_ENDPOINTS']?.match(/[^\s,]+/g) ?? undefined;
}
