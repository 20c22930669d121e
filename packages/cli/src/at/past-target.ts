import { EtcdOpsError } from '@etcd-ops/core';
import { processEnvironment } from '@etcd-ops/service-kit';

/**
 * The environment variables in which `at` exports the addresses of its servers. They are not settings, so they do not have the prefix
 * `ETCD_OPS_`.
 */
export const PAST_VARIABLES = { endpoint: 'ETCDOPS_PAST_ENDPOINT', kubeconfig: 'ETCDOPS_PAST_KUBECONFIG' } as const;

/**
 * Refuses to write to the temporary servers of `etcd-ops at`, where a command would report success without changing the real cluster.
 * @throws EtcdOpsError USAGE
 */
export function refusePastTarget(
  command: string,
  { endpoints = [], kubeconfig }: { endpoints?: readonly string[]; kubeconfig?: string },
): void {
  const environment = processEnvironment();
  const isPast =
    kubeconfig === undefined
      ? endpoints.some((one) => one === environment[PAST_VARIABLES.endpoint])
      : kubeconfig === environment[PAST_VARIABLES.kubeconfig];
  if (!isPast) return;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `Inside \`etcd-ops at\`, ${command} would write to a temporary copy instead of the running cluster; nothing was written`,
      zh: `在 \`etcd-ops at\` 中，${command} 写入的将是临时副本，而不是运行中的集群；未写入任何内容`,
    },
    remedy: {
      en: 'Type exit to leave this shell, and run the command again.',
      zh: '请先输入 exit 退出，再重新执行本命令。',
    },
  });
}
