import { X509Certificate } from 'node:crypto';
import { posix } from 'node:path';
import type { HostShell } from '../host-shell.ts';
import { fetchParts, plannedFilesIn } from './survey-host.ts';

/** The paths of a client's TLS files on the host. */
export interface ClientTls {
  caFile?: string;
  certFile?: string;
  keyFile?: string;
}

/** The extended key usage of a TLS client (RFC 5280 part 4.2.1.12). */
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';

/** This script prints the certificates of a host. It never prints a private key, even from a file that contains both. */
const LIST = String.raw`for file in "$ca" "$server" "$peer" "$folder"/*.crt "$folder"/*.pem "$folder"/*.key; do
  if [ -f "$file" ] && [ -r "$file" ]; then part file "$file"; sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' "$file"; fi
done`;

/**
 * Finds a client certificate on a host that the host's etcd accepts. The first choice is a certificate with `CN=root`. The second is one
 * whose file name suggests a client, such as kubeadm's healthcheck-client. Any other certificate, such as the member's own, comes last. If
 * none is usable, the result has only the CA.
 */
export async function findClientTls(
  shell: HostShell,
  { server, peer }: { server: ClientTls; peer: ClientTls },
  signal?: AbortSignal,
): Promise<ClientTls> {
  const { caFile, certFile: serverCert } = server;
  if (serverCert === undefined) return {};
  const values = { ca: caFile, server: serverCert, peer: peer.certFile, folder: posix.dirname(serverCert) };
  const found = (await fetchParts(shell, LIST, { values, signal }))('file');
  const planned = [serverCert, caFile ?? serverCert].flatMap((path) => plannedFilesIn(shell, posix.dirname(path)));
  const files = new Map([...found, ...planned]);
  if (caFile === undefined) {
    // If etcd has no trusted CA, it does not require client certificates. The client then needs only the CA that issued the server's.
    const issuer = [...files].find(([, text]) => isIssued(files.get(serverCert), text))?.[0];
    return issuer === undefined ? {} : { caFile: issuer };
  }
  const usable = [...files].flatMap(([certFile, text]) => {
    const stem = certFile.replace(/\.\w+$/, '');
    const configured = [server, peer].find((one) => one.certFile === certFile)?.keyFile;
    const keyFile = configured ?? [`${stem}.key`, `${stem}-key.pem`].find((path) => files.has(path));
    const [leaf] = certificatesOf(text);
    // A CA's own key is not used as a client key, unless etcd is configured with it.
    if (leaf === undefined || keyFile === undefined || (leaf.ca && configured === undefined)) return [];
    // Node's `keyUsage` is the extended key usage. A certificate without one may be used for anything.
    const usages = (leaf.keyUsage as string[] | undefined) ?? [CLIENT_AUTH];
    if (!usages.includes(CLIENT_AUTH) || leaf.validToDate < new Date() || !isIssued(text, files.get(caFile))) return [];
    const rank = /^CN=root$/m.test(leaf.subject) ? 0 : /client|admin/.test(posix.basename(stem)) ? 1 : 2;
    return [{ rank, pair: { certFile, keyFile } }];
  });
  return { caFile, ...usable.toSorted((left, right) => left.rank - right.rank)[0]?.pair };
}

export function certificatesOf(pem = ''): X509Certificate[] {
  return (pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).flatMap((one) => {
    try {
      return [new X509Certificate(one)];
    } catch {
      return [];
    }
  });
}

/**
 * Returns whether a PEM file has expired. A bundle of CAs has expired only if all of its CAs have. A certificate chain has expired if its
 * leaf certificate, which comes first in the file, has expired.
 */
export function hasExpired(pem: string): boolean {
  const all = certificatesOf(pem);
  const deciding = all[0]?.ca === false && all[1]?.ca === true ? all.slice(0, 1) : all;
  return all.length > 0 && deciding.every(({ validToDate }) => validToDate.getTime() <= Date.now());
}

/** Returns whether one of the `authorities` has signed a certificate of the `chain`. Both are PEM texts. */
function isIssued(chain: string | undefined, authorities: string | undefined): boolean {
  return certificatesOf(chain).some((one) => certificatesOf(authorities).some((ca) => one.verify(ca.publicKey)));
}
