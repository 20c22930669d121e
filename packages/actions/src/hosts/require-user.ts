import { isEtcdOpsError, orError } from '@etcd-ops/core';
import { EtcdMember } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import { AdvisedError, runCommand } from '@etcd-ops/health/members';
import type { HostsContext } from './hosts-request.ts';
import type { ObservedState } from './observed-state.ts';

const MAY_NEED_USER = {
  en: 'etcd has authentication enabled. After the recovery, etcd-ops compares the data of the members. That comparison needs --user, unless a certificate on the hosts has the root role.',
  zh: 'etcd 启用了认证。除非主机上的某个证书具有 root 角色，否则最后的比较需要 --user。',
};

/**
 * If the cluster has authentication enabled, checks in advance that the recovery can log in. The recovery ends by comparing the members'
 * HashKV, which requires the root role. Without credentials from the user, the hosts' certificates are used. If it is unknown whether they
 * have the root role, a warning is returned.
 * @throws EtcdOpsError ETCD_AUTH if the login would certainly fail, unless the recovery is only previewed.
 */
export async function requireUser(
  observed: ObservedState,
  { credentials, signal }: HostsContext,
): Promise<LocalizedText[]> {
  const { isPreview, action, targetFlags, ssh, restart } = observed.request;
  if (Object.keys(credentials).length > 0) return [];
  if (isPreview === true || !(await probeRejection(observed, signal))) return [MAY_NEED_USER];
  const absent = observed.absent.map(({ member }) => member.name).join(',');
  const choices = [...(absent === '' ? [] : ['--stopped', absent]), ...(restart === true ? ['--restart'] : [])];
  const words = ['recover', action, ...targetFlags, '--ssh', ssh.join(','), ...choices, '--user', 'root'];
  throw new AdvisedError('ETCD_AUTH', {
    message: {
      en: 'etcd has authentication enabled, so a user is required to compare the members after the recovery',
      zh: 'etcd 启用了认证，没有用户就无法比较新成员',
    },
    wayOut: {
      command: runCommand(words, { en: 'Nothing was changed. Specify a user', zh: '未改动任何内容。请指定用户' }),
    },
  });
}

/** Returns true if a login with the host's client certificate would certainly not have the root role. */
async function probeRejection({ site }: ObservedState, signal: AbortSignal): Promise<boolean> {
  const host = site.hosts.find(({ running }) => running !== undefined) ?? site.hosts[0]!;
  // Without --client-cert-auth (`1`, `t` or `true`), etcd never accepts a certificate as a login.
  if (!/^[1t]/i.test(host.etcd.flags.get('client-cert-auth') ?? '')) return true;
  // A stopped etcd cannot be asked.
  if (host.running === undefined) return false;
  const access = site.accessTo([host]);
  using member = new EtcdMember(access.endpoints[0]!, access);
  // HashKV requires the root role. Only the kind of error matters, so any revision will do.
  return isEtcdOpsError(await orError(() => member.hashKV(1, { signal })), 'ETCD_AUTH');
}
