import { getCACertificates } from 'node:tls';
import { Channel, type ChannelCredentials, type ChannelOptions } from '@grpc/grpc-js';
import type { Etcd3, IOptions } from 'etcd3';
import { parseEndpoint, type EtcdAccess } from './access.ts';
import { serverNameOption } from './grpc/channel-options.ts';
import { ClientLogin } from './grpc/login-interceptor.ts';
import { readTlsFiles } from './grpc/tls-files.ts';

const RECEIVED_BYTES_MAX = 2 ** 31 - 1;

/**
 * Opens the `etcd3` client for ordinary work with keys, transactions and leases. The caller must close the client. For frequent calls, and
 * for calls to a particular member, use `EtcdMember` instead.
 */
export async function openEtcd3(access: EtcdAccess): Promise<Etcd3> {
  const { tls, auth, maintenanceAuth } = access;
  const addresses = access.endpoints.map((endpoint) => parseEndpoint(endpoint, tls));
  const login = auth === undefined && maintenanceAuth === undefined ? undefined : new ClientLogin(access);
  // `etcd3` passes these options to the constructors of the grpc-js clients, which also accept interceptors.
  const grpcOptions = {
    // This is the limit of etcd's own client (client/v3/options.go). A few large values would already exceed gRPC's default of 4 MiB.
    'grpc.max_receive_message_length': RECEIVED_BYTES_MAX,
    // Skip gRPC's lookup of a service configuration in DNS TXT records, because etcd publishes none.
    'grpc.service_config_disable_resolution': 1,
    // The client has one set of options for all hosts, so options for a single host are added here.
    channelFactoryOverride: (target: string, credentials: ChannelCredentials, given: ChannelOptions) =>
      new Channel(target, credentials, { ...given, ...serverNameOption(target) }),
    ...(login === undefined ? {} : { interceptors: [login.interceptor] }),
  };
  const options: IOptions = {
    grpcOptions,
    hosts: addresses.map(({ secure, target, socketPath }) =>
      socketPath === undefined ? `${secure ? 'https' : 'http'}://${target}` : `unix:${socketPath}`,
    ),
  };
  const { ca, cert, key } = readTlsFiles(tls ?? {});
  // Set the credentials only if an address uses TLS. With credentials, the `etcd3` client uses TLS for every address, even for http://.
  if (addresses.some(({ secure }) => secure) && (ca !== undefined || cert !== undefined)) {
    options.credentials = {
      rootCertificate: Buffer.from(ca ?? getCACertificates().join('\n')),
      ...(key !== undefined && { privateKey: Buffer.from(key) }),
      ...(cert !== undefined && { certChain: Buffer.from(cert) }),
    };
  }
  // The `etcd3` library is loaded on demand, because loading it is slow and few commands need it.
  const { Etcd3: Client } = await import('etcd3');
  const client = new Client(options);
  // Closing the client also closes the connections that were opened for the login.
  const close = client.close.bind(client);
  client.close = () => {
    login?.[Symbol.dispose]();
    close();
  };
  return client;
}
