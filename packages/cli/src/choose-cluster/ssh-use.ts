import { UsageError } from '@etcd-ops/texts';
import type { Call } from '../options/call.ts';
import type { IdleFlagReporter } from '../options/idle-flags.ts';
import type { SshUse } from '../options/ssh-options.ts';
import type { Options } from '../store/locations.ts';

/**
 * Decides whether a command may reach etcd through the SSH hosts. Returns undefined if it may not.
 * @param options The options after etcdctl's environment variables were read, but before endpoints were taken from a daemon or the backups.
 * @throws UsageError if both --ssh and --endpoints are on the command line.
 */
export function chooseSshUse({ settings }: Call, options: Options, idleFlags: IdleFlagReporter): SshUse | undefined {
  const [ssh, endpoints] = ['ssh', 'endpoints'].map((key) => settings.get(key)?.source);
  if (ssh === undefined) return undefined;
  if (ssh !== 'flag') {
    // The user may mean another cluster. If that cluster is down, the keys must not go to the cluster of the saved hosts.
    const namesEtcd = options['endpoints'] !== undefined && endpoints !== 'file';
    return namesEtcd || options['allowOtherCluster'] === true ? undefined : 'fallback';
  }
  if (endpoints === 'flag') {
    const message = { en: '--ssh and --endpoints cannot be given together', zh: '--ssh 与 --endpoints 不能同时使用' };
    throw new UsageError([{ message, remedy: { en: 'Remove one of them.', zh: '请去掉其中一个。' } }]);
  }
  idleFlags.report({
    options: ['cacert', 'cert', 'key', 'insecureSkipTlsVerify'],
    because: { en: "with --ssh, the host's certificates are used", zh: '使用 --ssh 时采用主机上的证书' },
  });
  return 'always';
}
