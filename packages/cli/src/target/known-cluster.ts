import type { ClusterSpec } from '@etcd-ops/bus';
import type { LocalizedText } from '@etcd-ops/messages';
import { optionsOfStore } from '../store/options-of-store.ts';
import type { Options } from './command-uses.ts';

/** A cluster that a daemon, the installed service or a fleet backs up, as the options that lead to it. */
export interface KnownCluster {
  name: string;
  /** Where it is known from: "the daemon of /var/backups/etcd/.etcd-ops/prod". */
  source: LocalizedText;
  /** The flags of the store. */
  store: Options;
  /** Endpoints, certificates and users. */
  etcd: Options;
  /** Of a daemon with a private NATS. */
  stateDir?: string | undefined;
  identityFile?: readonly string[] | undefined;
  /** Variables that the SDK of its store needs. */
  variables?: Readonly<Record<string, string>> | undefined;
}

export function knownBySpec(spec: ClusterSpec, about: Omit<KnownCluster, 'name' | 'store' | 'etcd'>): KnownCluster {
  const { name, endpoints, tls, auth, maintenanceAuth } = spec;
  const etcd = {
    endpoints,
    cacert: tls?.caFile,
    cert: tls?.certFile,
    key: tls?.keyFile,
    insecureSkipTlsVerify: tls?.insecureSkipVerify,
    etcdUsername: auth?.username,
    etcdPasswordFile: auth?.passwordFile,
    maintenanceUsername: maintenanceAuth?.username,
    maintenancePasswordFile: maintenanceAuth?.passwordFile,
  };
  return { ...about, name, store: optionsOfStore(spec.store), etcd };
}
