import { isIP } from 'node:net';
import { resolve } from 'node:path';
import type { TlsFiles } from '@etcd-ops/bus';
import { UsageError } from '@etcd-ops/texts';
import { replaceFile } from './nats-secrets.ts';

/** `kubectl port-forward` offers NATS under these names. */
const LOOPBACK = ['localhost', '127.0.0.1', '::1'];
const HOST_NAME = /^(?:\*\.)?[A-Za-z0-9._-]{1,253}$/;

export interface CertificateOptions {
  dir: string;
  secretsNamespace?: string;
  tlsCa?: string;
  tlsCert?: string;
  tlsKey?: string;
}

/**
 * Writes the certificate from the Secret `nats-certificate` into `dir`. If that Secret is missing, it is created for these hosts.
 * @throws EtcdOpsError USAGE, DISK_FAILED, NATS_SECRETS_FAILED.
 */
export async function writeCertificate(hosts: readonly string[], options: CertificateOptions): Promise<TlsFiles> {
  const { dir, secretsNamespace, tlsCa, tlsCert, tlsKey } = options;
  if (secretsNamespace === undefined || (tlsCa ?? tlsCert ?? tlsKey) !== undefined) {
    const message = {
      en: '--tls-hosts needs --secrets-namespace, and cannot be used with --tls-ca, --tls-cert or --tls-key',
      zh: '--tls-hosts 需要 --secrets-namespace，且不能与 --tls-ca、--tls-cert 或 --tls-key 同时使用',
    };
    const remedy = {
      en: 'To use your own certificate, remove --tls-hosts.',
      zh: '如需使用自己的证书，请去掉 --tls-hosts。',
    };
    throw new UsageError([{ message, remedy }]);
  }
  const invalid = hosts.find((host) => isIP(host) === 0 && !HOST_NAME.test(host));
  if (invalid !== undefined) {
    const message = {
      en: `${JSON.stringify(invalid)} is not a valid value for --tls-hosts`,
      zh: `${JSON.stringify(invalid)} 不是 --tls-hosts 的有效值`,
    };
    const remedy = { en: 'Give host names or IP addresses, without ports.', zh: '请给出主机名或 IP 地址，不带端口。' };
    throw new UsageError([{ message, remedy }]);
  }
  const { createCertificate } = await import('./create-certificate.ts');
  const { keepCertificate } = await import('./kubernetes-secrets.ts');
  const files = await keepCertificate(secretsNamespace, () => createCertificate([...hosts, ...LOOPBACK]));
  for (const [name, text] of Object.entries(files)) await replaceFile(resolve(dir, name), text, 0o600);
  return { caFile: resolve(dir, 'ca.crt'), certFile: resolve(dir, 'tls.crt'), keyFile: resolve(dir, 'tls.key') };
}
