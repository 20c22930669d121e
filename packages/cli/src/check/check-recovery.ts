import type { CheckFinding } from '@etcd-ops/actions/check';
import { EtcdOpsError, isEtcdOpsError, orError } from '@etcd-ops/core';
import { failureLine, failureTexts } from '@etcd-ops/texts/failures';
import type { SshOptions } from '../options/ssh-options.ts';
import { rehearseOnHosts } from '../recover/rehearse-on-hosts.ts';

const PLAN = { id: 'recovery.plan', what: { en: 'recovery over ssh', zh: '通过 ssh 恢复' } };

/**
 * Runs `check --recovery`: plans a recovery over ssh without changing anything, and returns the outcome as findings.
 * @throws EtcdOpsError USAGE without hosts; CANCELLED.
 */
export async function checkRecovery(
  options: Omit<Parameters<typeof rehearseOnHosts>[0], 'ssh'> & SshOptions,
  signal: AbortSignal,
): Promise<CheckFinding[]> {
  const { ssh } = options;
  if (ssh === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: { en: '--recovery needs an SSH login to one of the etcd hosts', zh: '--recovery 需要集群的一台主机' },
      remedy: { en: 'Add --ssh user@host.', zh: '请加上 --ssh user@host。' },
    });
  }
  const rehearsal = await orError(() => rehearseOnHosts({ ...options, ssh }, signal));
  if (isEtcdOpsError(rehearsal)) {
    const { code } = rehearsal;
    if (code === 'CANCELLED') throw rehearsal;
    return [
      {
        ...PLAN,
        level: 'fail',
        code,
        why: failureLine(rehearsal),
        remedy: (say) => failureTexts(rehearsal, say).remedy,
      },
    ];
  }
  const hosts = rehearsal.hosts.map(({ host }) => host).join(', ');
  return [
    { ...PLAN, level: 'ok', why: { en: `the recovery drill passed on ${hosts}`, zh: `恢复演练已在 ${hosts} 上通过` } },
    ...rehearsal.warnings.map((remedy): CheckFinding => ({
      ...PLAN,
      id: 'recovery.manual-step',
      level: 'warn',
      code: 'HOST_FAILED',
      why: { en: 'a recovery would need a manual step', zh: '有步骤需要你自己完成' },
      remedy,
    })),
  ];
}
