import { getCACertificates } from 'node:tls';
import { Channel, type ChannelCredentials, type ChannelOptions } from '@grpc/grpc-js';
import type { Etcd3, IOptions } from 'etcd3';
import { parseEndpoint, type EtcdAccess } from './access.ts';
import { serverNameOption } from './grpc/channel-options.ts';
import { ClientLogin } from './grpc/login-interceptor.ts';
import { readTlsFiles } from './grpc/tls-files.ts';

const RECEIVED_BYTES_MAX = 2 ** 31 - 1;

/**
 * Opens the `etcd3` client for ordinary use of a cluster: keys, transactions, leases. The caller closes it. Frequent calls and calls to a
 * particular member use EtcdMember.
 */
export async function openEtcd3(access: EtcdAccess): Promise<Etcd3> {
  const { tls, auth, maintenanceAuth } = access;
  const addresses = access.endpoints.map((endpoint) => parseEndpoint(endpoint, tls));
  const login = auth === undefined && maintenanceAuth === undefined ? undefined : new ClientLogin(access);
  // Passed on to the constructors of grpc-js clients, which also take interceptors.
  const grpcOptions = {
    // This is the limit of etcd's own client (client/v3/options.go). A few values of the maximum request size would exceed gRPC's default
    // of 4 MiB.
    'grpc.max_receive_message_length': RECEIVED_BYTES_MAX,
    // etcd publishes no configuration in the TXT records of DNS.
    'grpc.service_config_disable_resolution': 1,
    // The client has one set of options for all hosts, so options for a single host are added here.
    channelFactoryOverride: (target: string, credentials: ChannelCredentials, given: ChannelOptions) =>
      new Channel(target, credentials, { ...given, ...serverNameOption(target) }),
    ...(login === undefined ? {} : { interceptors: [login.interceptor] }),
  };
  const options: IOptions = {
    grpcOptions,
    hosts: addresses.map(({ secure, target }) => `${secure ? 'https' : 'http'}://${target}`),
  };
  const { ca, cert, key } = readTlsFiles(tls ?? {});
  // The client would use TLS for every address, also for http://.
  if (addresses.some(({ secure }) => secure) && (ca !== undefined || cert !== undefined)) {
    options.credentials = {
      rootCertificate: Buffer.from(ca ?? getCACertificates().join('\n')),
      ...(key !== undefined && { privateKey: Buffer.from(key) }),
      ...(cert !== undefined && { certChain: Buffer.from(cert) }),
    };
  }
  // Loaded on demand: it takes long to load, and few commands need it.
  const { Etcd3: Client } = await import('etcd3');
  const client = new Client(options);
  const close = client.close.bind(client);
  client.close = () => {
    login?.[Symbol.dispose]();
    close();
  };
  return client;
}
