import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, constants, openSync } from 'node:fs';
import { isEtcdOpsError, responseTimeout } from '@etcd-ops/core';
import { CONNECT_TIMEOUT_DEFAULT_MS, parseEndpoint, type EtcdAccess, type EtcdAddress } from './access.ts';
import { openTls } from './grpc/open-socket.ts';
import { readTlsFiles, TlsFiles, type TlsMaterial } from './grpc/tls-files.ts';

/** The expiry time (`endMs`, its notAfter) of one TLS certificate of a cluster. */
export interface CertificateEnd {
  /** Which certificate this is. `ca` means the CA certificate that expires first in the chain of a server or peer certificate. */
  certificate: 'client' | 'server' | 'peer' | 'ca';
  /** The endpoint that presented the certificate. It is empty for the client certificate. */
  endpoint: string;
  endMs: number;
}

/** Returns the TLS file that a new connection could not read. Open connections keep working without it. */
export function findUnreadableTlsFile({ endpoints, tls = {} }: EtcdAccess): string | undefined {
  if (!endpoints.some((endpoint) => parseEndpoint(endpoint, tls).secure)) return undefined;
  return [tls.caFile, tls.certFile, tls.keyFile].find((path) => {
    try {
      // Without O_NONBLOCK, opening a FIFO would block.
      if (path !== undefined) closeSync(openSync(path, constants.O_RDONLY | constants.O_NONBLOCK));
      return false;
    } catch {
      return true;
    }
  });
}

/** Reads the expiry times of a cluster's client, server and CA certificates, including expired ones. Omits those that cannot be read. */
export async function certificateEnds(access: EtcdAccess, signal: AbortSignal): Promise<CertificateEnd[]> {
  const { endpoints, tls = {}, connectTimeoutMs = CONNECT_TIMEOUT_DEFAULT_MS } = access;
  const secure = endpoints.map((endpoint) => parseEndpoint(endpoint, tls)).filter((address) => address.secure);
  if (secure.length === 0) return [];
  try {
    const { cert } = readTlsFiles(tls);
    const material = new TlsFiles(tls).newest;
    const connectSignal = AbortSignal.any([signal, responseTimeout(connectTimeoutMs)]);
    const served = (
      await Promise.all(secure.map((address) => fetchServerExpiries(address, material, connectSignal)))
    ).flat();
    if (cert === undefined) return served;
    return [{ certificate: 'client', endpoint: '', endMs: expiryMs(new X509Certificate(cert)) }, ...served];
  } catch (error) {
    if (isEtcdOpsError(error)) return [];
    throw error;
  }
}

/**
 * Reads the expiry times of the certificates at the peer URLs. The caller needs no peer certificate of its own. With TLS 1.3, a member
 * presents its certificate before it verifies the client's certificate.
 */
export async function peerCertificateEnds(
  peerUrls: readonly string[],
  access: EtcdAccess,
  signal: AbortSignal,
): Promise<CertificateEnd[]> {
  const endpoints = peerUrls.filter((url) => url.startsWith('https://'));
  const ends = await certificateEnds({ ...access, endpoints }, signal);
  return ends
    .filter(({ certificate }) => certificate !== 'client')
    .map((end) => (end.certificate === 'server' ? { ...end, certificate: 'peer' } : end));
}

/** Reads the expiry dates of the server's certificates. The handshake skips verification, so that expired ones can be read too. */
async function fetchServerExpiries(
  address: EtcdAddress,
  material: TlsMaterial,
  signal: AbortSignal,
): Promise<CertificateEnd[]> {
  const { endpoint } = address;
  const socket = openTls(address, { material, verify: false });
  try {
    await once(socket, 'secureConnect', { signal });
    // Follow the issuers up to the root certificate, which is its own issuer. Node.js completes the chain from the trusted CAs.
    const chain = [socket.getPeerCertificate(true)];
    for (let next = chain[0]!.issuerCertificate; next && !chain.includes(next); next = next.issuerCertificate) {
      chain.push(next);
    }
    const [server, ...issuers] = chain.map(({ raw }) => expiryMs(new X509Certificate(raw)));
    const ends: CertificateEnd[] = [{ certificate: 'server', endpoint, endMs: server! }];
    return issuers.length === 0 ? ends : [...ends, { certificate: 'ca', endpoint, endMs: Math.min(...issuers) }];
  } catch {
    return [];
  } finally {
    // The empty listener keeps a late socket error from being unhandled.
    socket.on('error', () => {}).destroy();
  }
}

function expiryMs({ validToDate }: X509Certificate): number {
  return validToDate.getTime();
}
