import { existsSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import type { LocalizedText } from '@etcd-ops/texts';

/**
 * Says how a host without the program etcd gets one. kubeadm has it in a container, from which /proc lends it, and k3s
 * has none. A container's program is only suggested, because to run it outside is the user's decision.
 */
export function waysToEtcd(proc = '/proc'): LocalizedText {
  const otherwise = {
    en: '`etcd-ops setup` fetches an etcd. Without a network, copy one here, and name it with --etcd-binary.',
    zh: '`etcd-ops setup` 可以获取 etcd。没有网络时，请复制一个到本机，并用 --etcd-binary 指定。',
  };
  const pid = (existsSync(proc) ? readdirSync(proc) : []).find((name) => isEtcdOfHost(proc, name));
  if (pid === undefined) return otherwise;
  const flag = `--etcd-binary ${proc}/${pid}/exe`;
  return {
    en: `Add ${flag} to use the program of the etcd that runs on this host. Otherwise, ${otherwise.en}`,
    zh: `加上 ${flag} 即可使用本机正在运行的 etcd 的程序。此外，${otherwise.zh}`,
  };
}

/** Any user and any pod can call a process etcd, so only those of this user in this network namespace count. */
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
