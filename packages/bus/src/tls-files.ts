import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import type { ConnectionOptions } from 'nats';
import { EtcdOpsError, readPem, UnusablePemError, type PemUse } from '@etcd-ops/core';

export interface BusTlsFiles {
  caFile?: string;
  certFile?: string;
  keyFile?: string;
}

type TlsOptions = NonNullable<ConnectionOptions['tls']>;

/**
 * Returns the TLS options of a connection, with the files as PEM that OpenSSL accepts. The client reads the files again at every
 * connection, so a renewed certificate needs no restart.
 * @throws EtcdOpsError CONFIG_INVALID if a file cannot be used at present.
 */
export function tlsOfFiles(files: BusTlsFiles, servers: readonly string[] = []): TlsOptions {
  const options = Object.assign(new ReloadingTlsFiles(files), { checkServerIdentity: identityCheck(servers) });
  // Reads each file once to report errors early, because the client would report only that the connection failed.
  void [options.ca, options.cert, options.key];
  return options as TlsOptions;
}

/**
 * Returns a TLS host name check that also tries the servers' IP addresses. For a server that is given by IP address, the NATS client passes
 * no host name to Node. Node would then check the certificate against `localhost` (`startTLS` in nats 2.29).
 */
function identityCheck(servers: readonly string[]) {
  const hosts = servers.map(
    (server) => URL.parse(server.includes('://') ? server : `nats://${server}`)?.hostname ?? '',
  );
  // An IPv6 address has brackets in a URL, but not in a certificate.
  const ipAddresses = hosts.map((host) => host.replaceAll(/[[\]]/g, '')).filter((host) => isIP(host) !== 0);
  return (host: string, certificate: PeerCertificate): Error | undefined => {
    const problems = [...(host === 'localhost' ? ipAddresses : []), host].map((name) =>
      checkServerIdentity(name, certificate),
    );
    // `undefined` is a successful check, and one is enough.
    return problems.includes(undefined) ? undefined : problems[0];
  };
}

/**
 * Reads the TLS files on every access. This must be a class: the NATS client copies the values of a plain options object once, but calls
 * the getters of a class at every connection.
 */
class ReloadingTlsFiles {
  readonly #files: BusTlsFiles;

  constructor(files: BusTlsFiles) {
    this.#files = files;
  }

  get ca(): string | undefined {
    return readTlsFile(this.#files.caFile, 'certificates');
  }

  get cert(): string | undefined {
    return readTlsFile(this.#files.certFile, 'certificates');
  }

  get key(): string | undefined {
    return readTlsFile(this.#files.keyFile, 'key');
  }
}

function readTlsFile(path: string | undefined, use: PemUse): string | undefined {
  if (path === undefined) return undefined;
  try {
    return readPem(readFileSync(path), use);
  } catch (cause) {
    const isUnusable = cause instanceof UnusablePemError;
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: isUnusable
        ? {
            en: `The TLS file ${path} for NATS cannot be used: ${cause.message}`,
            zh: `NATS 的 TLS 文件 ${path} 无法使用：${cause.reason.zh}`,
          }
        : { en: `The TLS file ${path} for NATS cannot be read`, zh: `无法读取 NATS 的 TLS 文件 ${path}` },
      ...(isUnusable ? { remedy: cause.remedy } : { cause }),
      facts: { path },
    });
  }
}
