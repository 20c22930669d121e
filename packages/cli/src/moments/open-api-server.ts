import { EtcdOpsError } from '@etcd-ops/core';
import type { KubernetesApi } from '@etcd-ops/kubernetes/api';
import type { KubeconfigOptions } from '../options/kubeconfig-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';

/**
 * Refuses combinations of flags in which --kubeconfig or --context would have no effect.
 * @throws EtcdOpsError USAGE
 */
export function checkKubeconfigFlags(
  { kubeconfig, context, nats }: KubeconfigOptions & RemoteReadOptions,
  { hasKubeTarget = false } = {},
): void {
  if (kubeconfig !== undefined && nats !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: '--kubeconfig cannot be used with --nats: a kubeconfig is never sent to the restorer service, which runs the command remotely',
        zh: '--kubeconfig 不能与 --nats 同用：kubeconfig 绝不会发送给 restorer',
      },
      remedy: hasKubeTarget
        ? {
            en: 'Omit --nats, or use --kube-target to choose a kubeconfig that the restorer service already has.',
            zh: '请去掉 --nats，或用 --kube-target 选择 restorer 已有的 kubeconfig。',
          }
        : { en: 'Remove one of the two flags.', zh: '请去掉其中之一。' },
    });
  }
  if (context !== undefined && kubeconfig === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: { en: '--context needs --kubeconfig', zh: '--context 需要 --kubeconfig' },
      remedy: {
        en: 'Specify the file, for example --kubeconfig ~/.kube/config.',
        zh: '请指定该文件，如 --kubeconfig ~/.kube/config。',
      },
    });
  }
}

/** Opens a client for the Kubernetes API server of --kubeconfig. Returns undefined without that flag. */
export async function openApiServer(
  { kubeconfig, context }: KubeconfigOptions,
  { opened, signal }: { opened: AsyncDisposableStack; signal: AbortSignal },
): Promise<KubernetesApi | undefined> {
  if (kubeconfig === undefined) return undefined;
  const { openKubeconfig } = await import('@etcd-ops/service-kit/kubeconfig');
  return opened.use(await openKubeconfig(kubeconfig, { context, isAttended: true, signal }));
}
