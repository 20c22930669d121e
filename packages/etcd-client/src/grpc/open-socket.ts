import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { connect as connectTls, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { stretched } from '@etcd-ops/core';
import type { EtcdAddress } from '../access.ts';
import type { TlsMaterial } from './tls-files.ts';

/**
 * Connection timeout for each address of a host name, since the addresses are tried one after another. Node.js's default of 250 ms is too
 * short for a server on another continent.
 */
const ATTEMPT_TIMEOUT_MS = 1_500;

export interface TlsSocketOptions {
  /** The TLS files. If undefined, the TLS defaults of Node.js apply. */
  material: TlsMaterial | undefined;
  verify: boolean;
}

/** Opens a plain connection to a member. The socket is ready when it emits `connect`. */
export function openTcp(address: EtcdAddress): Socket {
  if (address.socketPath !== undefined) return connectTcp(address.socketPath);
  return connectTcp({
    ...hostAndPort(address),
    autoSelectFamilyAttemptTimeout: stretched(ATTEMPT_TIMEOUT_MS),
  }).setNoDelay(true);
}

/**
 * Opens a TLS connection to a member. The socket is ready when it emits `secureConnect`. With TLS 1.3, the server may still reject the
 * client certificate after that event.
 */
export function openTls(address: EtcdAddress, { material, verify }: TlsSocketOptions): TLSSocket {
  const { host, port } = hostAndPort(address);
  const options: ConnectionOptions & { autoSelectFamilyAttemptTimeout: number } = {
    host,
    port,
    autoSelectFamilyAttemptTimeout: stretched(ATTEMPT_TIMEOUT_MS),
    ALPNProtocols: ['h2'],
    rejectUnauthorized: verify,
    ...serverNameOf(address),
    ...(material !== undefined && { secureContext: material.context }),
  };
  return connectTls(options).setNoDelay(true);
}

/**
 * Returns the server name for the TLS handshake, which is also expected in the certificate. It must not be an IP address or end with a dot
 * (RFC 6066, section 3). Go, and therefore etcd, rejects a handshake whose server name ends with a dot.
 */
export function serverNameOf(address: Pick<EtcdAddress, 'target'>): { servername?: string } {
  const { host } = hostAndPort(address);
  return isIP(host) === 0 ? { servername: host.replace(/\.$/, '') } : {};
}

function hostAndPort({ target }: Pick<EtcdAddress, 'target'>): { host: string; port: number } {
  const at = target.lastIndexOf(':');
  return { host: target.slice(0, at).replace(/^\[|\]$/g, ''), port: Number(target.slice(at + 1)) };
}
