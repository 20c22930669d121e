import { describeHost, planRebuild, type HostsResult } from '@etcd-ops/actions/hosts';
import { EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import { etcdSpecOf } from '../options/etcd-spec.ts';
import type { IdentityOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import type { SshOptions } from '../options/ssh-options.ts';
import { openBackups } from '../restore/restore-source.ts';
import { warningsBefore } from './plan-warnings.ts';
import { sshConnector } from './ssh-connector.ts';

export interface Rehearsal {
  hosts: HostsResult['hosts'];
  /** The manual steps that a recovery would require. */
  warnings: LocalizedText[];
}

/**
 * Tests whether a recovery over ssh would work, by planning `recover cluster` without applying it. Planning checks the logins, sudo, the
 * hosts' settings, their free disk space and the key that decrypts the backups.
 * @throws EtcdOpsError if planning fails.
 */
export async function rehearseOnHosts(
  options: RepositoryOptions & IdentityOptions & Partial<EtcdOptions> & SshOptions & { ssh: string[] },
  signal: AbortSignal,
): Promise<Rehearsal> {
  const { endpoints: _, ...credentials } = etcdSpecOf(options);
  await using plan = await planRebuild(
    {
      action: 'cluster',
      wanted: { to: { kind: 'latest' } },
      targetFlags: [],
      ssh: options.ssh,
      timeoutMs: 0,
      isPreview: true,
      // Plan from the beginning, even if the hosts have an unfinished recovery.
      restart: true,
    },
    {
      ...sshConnector(options),
      credentials,
      signal,
      // A real recovery would ask the user whether an unreachable host is shut down. A drill throws a dedicated error instead of asking. It
      // does not simply answer "no", because the resulting error would wrongly suggest running a real recovery without that host.
      confirmStopped: (risk) => Promise.reject(unreachable(risk)),
      onProgress() {},
      openBackups: () => openBackups({ ...options, layout: 'auto' }, signal),
    },
  );
  const absent = plan.absent.map(({ member: { name }, why }) => ({
    en: `A recovery would leave ${name} out (${why.en}).`,
    zh: `恢复时将不包含 ${name}（${why.zh}）。`,
  }));
  return { hosts: plan.hosts.map(describeHost), warnings: [...absent, ...warningsBefore(plan, 'drill')] };
}

function unreachable({ en, zh }: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('HOST_UNREACHABLE', {
    message: { en: `A real recovery would stop because of this problem: ${en}`, zh: `恢复会在此处停下：${zh}` },
    remedy: {
      en: 'Make each host reachable again, or specify its address with --ssh member=user@host.',
      zh: '请恢复这些主机，或用 --ssh 成员=user@host 指定。',
    },
  });
}
