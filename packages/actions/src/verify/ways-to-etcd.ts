import { existsSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import type { LocalizedText } from '@etcd-ops/texts';

/**
 * Returns advice on how to get an etcd binary on a host that has none. With kubeadm, the binary in the etcd container is accessible through
 * /proc. k3s has no separate etcd binary. A container's binary is suggested but never run automatically, because the user must decide
 * whether to run it outside the container.
 */
export function waysToEtcd(proc = '/proc'): LocalizedText {
  const otherwise = {
    en: '`etcd-ops setup` downloads an etcd binary. Without network access, copy a binary to this host, and give its path with --etcd-binary.',
    zh: '`etcd-ops setup` 可以获取 etcd。没有网络时，请复制一个到本机，并用 --etcd-binary 指定。',
  };
  const pid = (existsSync(proc) ? readdirSync(proc) : []).find((name) => isEtcdOfHost(proc, name));
  if (pid === undefined) return otherwise;
  const flag = `--etcd-binary ${proc}/${pid}/exe`;
  return {
    en: `Add ${flag} to use the binary of the etcd that runs on this host. Otherwise, ${otherwise.en}`,
    zh: `加上 ${flag} 即可使用本机正在运行的 etcd 的程序。此外，${otherwise.zh}`,
  };
}

/**
 * Returns whether a process is this host's etcd. Any user or pod can name a process etcd, so only processes of this user in this network
 * namespace count.
 */
function isEtcdOfHost(proc: string, pid: string): boolean {
  try {
    return (
      readFileSync(`${proc}/${pid}/comm`, 'utf8') === 'etcd\n' &&
      statSync(`${proc}/${pid}`).uid === process.getuid?.() &&
      readlinkSync(`${proc}/${pid}/ns/net`) === readlinkSync(`${proc}/self/ns/net`)
    );
  } catch {
    return false;
  }
}
