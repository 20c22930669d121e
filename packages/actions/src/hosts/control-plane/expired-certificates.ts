import { EtcdOpsError, Warning, type HostFilesEntry, type Surface } from '@etcd-ops/core';
import { shellLine, shellSequence } from '@etcd-ops/texts';
import { certificatesOf, hasExpired } from '../inspect/client-certificate.ts';
import type { FilePlan } from './plan-files.ts';

const KUBELET_CONF = '/etc/kubernetes/kubelet.conf';
const KUBELET_CERTIFICATE = '/var/lib/kubelet/pki/kubelet-client-current.pem';
/** Certificates that the control plane can start without. If they have expired, administrators or some requests are rejected. */
const OPTIONAL_CERTIFICATES = [
  'admin.conf',
  'super-admin.conf',
  'pki/apiserver-kubelet-client.crt',
  'pki/front-proxy-client.crt',
];

/**
 * Checks whether the backed-up certificates that will be written to a reinstalled host have expired. Unused certificates, such as the
 * kubelet's previous ones, are ignored.
 * @throws EtcdOpsError HOST_FAILED if the control plane or the kubelet could not work with these certificates.
 */
export function checkCertificates(
  { texts, credentials }: Pick<FilePlan, 'texts' | 'credentials'>,
  { host, createdAtMs, changedAtMs = 0 }: Pick<HostFilesEntry, 'host' | 'createdAtMs' | 'changedAtMs'>,
  root = '',
): Warning[] {
  const pemOf = (path: string): string => {
    const text = texts.get(root + path) ?? '';
    // A kubeconfig either embeds its client certificate or refers to a file.
    const [, isEmbedded, value] = /client-certificate(-data)?"?:\s*["']?([^\s"',]+)/.exec(text) ?? [];
    if (value === undefined) return text;
    return isEmbedded ? Buffer.from(value, 'base64').toString() : (texts.get(value) ?? texts.get(root + value) ?? '');
  };
  const isExpired = (path: string): boolean => hasExpired(pemOf(path));
  const expired = [...credentials, KUBELET_CONF].filter(isExpired);
  if (expired.length === 0) {
    const paths = OPTIONAL_CERTIFICATES.map((name) => `/etc/kubernetes/${name}`).filter(isExpired);
    return paths.length === 0 ? [] : [new Warning('certificatesExpired', { host, paths })];
  }
  // The rest only builds the error, whose advice has the commands that renew the certificates by hand.
  const time = new Date(Math.max(createdAtMs, changedAtMs)).toISOString();
  const unpack = (say: Surface): string =>
    say.command('restore', '--files-to', root || '/', '--files-overwrite', '--files-host', host, '--time', time);
  const commands = [
    'kubeadm certs renew all',
    ...(expired.includes(KUBELET_CONF)
      ? [renewKubelet(host, pemOf(KUBELET_CONF), texts.get(root + KUBELET_CONF)!)]
      : []),
    'systemctl daemon-reload && systemctl enable kubelet && systemctl restart kubelet',
  ];
  const renew = `\`${shellSequence(commands, ' ')}\``;
  const hasExpiredCa = expired.some((path) => certificatesOf(pemOf(path)).every(({ ca }) => ca));
  const caAdvice = hasExpiredCa
    ? {
        en: ' kubeadm does not renew a CA, so replace the expired CA right after unpacking the files.',
        zh: 'kubeadm 不会续期 CA，请在解出文件后先更换它。',
      }
    : { en: '', zh: '' };
  // The new kubeconfig embeds a fixed certificate. This command makes it refer to the certificate that the kubelet rotates.
  const finalize = '`kubeadm init phase kubelet-finalize all`';
  const finalAdvice = expired.includes(KUBELET_CONF)
    ? { en: `, and finally run ${finalize} on that host`, zh: `，最后在该主机上运行 ${finalize}` }
    : { en: '', zh: '' };
  throw new EtcdOpsError('HOST_FAILED', {
    message: {
      en: `${host}: the backed-up certificates in ${expired.join(', ')} have expired`,
      zh: `${host}：备份的 ${expired.join('、')} 中的证书已过期`,
    },
    remedy: (say) => ({
      en: `Nothing was changed. As root on ${host}, with access to the backups and the recovery key, run ${unpack(say)}. If that succeeds, run ${renew}.${caAdvice.en} Then repeat this command${finalAdvice.en}.`,
      zh: `未改动任何内容。请备好备份的访问权限和恢复密钥，以 root 身份在 ${host} 上运行 ${unpack(say)}，成功后再运行 ${renew}。${caAdvice.zh}然后重新执行本命令${finalAdvice.zh}。`,
    }),
  });
}

/**
 * Returns the command that renews the kubelet's certificate. `kubeadm certs renew` skips that certificate, and the kubelet cannot rotate an
 * expired one (kubernetes/kubeadm issue 2185).
 */
function renewKubelet(host: string, pem: string, kubeconfig: string): string {
  // The node name comes from the certificate's subject, and the API server's address from the kubeconfig's `server: https://...`.
  const node = /^CN=system:node:([\w.-]+)$/m.exec(certificatesOf(pem)[0]!.subject)?.[1] ?? host;
  const server = /server"?:\s*["']?https:\/\/([\w.:[\]-]+)/.exec(kubeconfig)?.[1];
  const flags = ['--node-name', node, ...(server === undefined ? [] : ['--control-plane-endpoint', server])];
  return `rm -f ${KUBELET_CONF} ${KUBELET_CERTIFICATE} && kubeadm init phase kubeconfig kubelet ${shellLine(flags)}`;
}
