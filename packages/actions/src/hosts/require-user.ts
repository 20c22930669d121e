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
  requireKeptPassword(observed, credentials);
  if (Object.keys(credentials).length > 0) return [];
  if (observed.request.isPreview === true || !(await probeRejection(observed, signal))) return [MAY_NEED_USER];
  const words = [...sameCommand(observed), '--user', 'root'];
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

/** A restore of prefixes withholds the password of every administrator, which would lock out both the recovery and the daemons. */
function requireKeptPassword(
  observed: ObservedState,
  { auth, maintenanceAuth: login = auth }: HostsContext['credentials'],
): void {
  const { onlyPrefix, passwordHashes = {} } = observed.request.wanted;
  if (onlyPrefix === undefined || login === undefined || Object.hasOwn(passwordHashes, login.username)) return;
  const { username, passwordFile = 'FILE' } = login;
  throw new AdvisedError('USAGE', {
    message: {
      en: `A restore of prefixes leaves out the password of ${username}, so the recovery could not log in to etcd`,
      zh: `按前缀恢复不会保留 ${username} 的密码，因此恢复后将无法登录 etcd`,
    },
    wayOut: {
      command: runCommand([...sameCommand(observed), '--keep-password', `${username}=${passwordFile}`], {
        en: 'Nothing was changed. Give the file with that password',
        zh: '未改动任何内容。请指定保存该密码的文件',
      }),
    },
  });
}

function sameCommand({ request, absent }: ObservedState): string[] {
  const { action, targetFlags, ssh, restart } = request;
  const stopped = absent.map(({ member }) => member.name).join(',');
  const choices = [...(stopped === '' ? [] : ['--stopped', stopped]), ...(restart === true ? ['--restart'] : [])];
  return ['recover', action, ...targetFlags, '--ssh', ssh.join(','), ...choices];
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
