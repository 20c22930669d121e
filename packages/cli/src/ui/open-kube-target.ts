import { resolve } from 'node:path';
import type { KubeTarget } from '@etcd-ops/gateway';
import { openKubeconfig } from '@etcd-ops/service-kit/kubeconfig';
import { UsageError } from '@etcd-ops/texts';
import { mayWrite, type LiveOptions } from './open-live.ts';

export interface KubeTargetFlags extends LiveOptions {
  kubeconfig?: string;
  context?: string;
  writeClusters?: string[];
}

/**
 * Opens the Kubernetes API server through which the console undeletes objects. The kubeconfig is read once, so that a later `kubectl config
 * use-context` does not redirect the writes.
 * @returns undefined without --kubeconfig.
 */
export async function openKubeTarget(
  options: KubeTargetFlags,
  opened: AsyncDisposableStack,
): Promise<KubeTarget | undefined> {
  const { kubeconfig, context, writeClusters } = options;
  if (kubeconfig === undefined) {
    if (context === undefined) return undefined;
    throw new UsageError([
      {
        message: { en: '--context needs --kubeconfig', zh: '--context 需要 --kubeconfig' },
        remedy: {
          en: 'Pass the file that contains this context with --kubeconfig.',
          zh: '请指定包含该 context 的文件。',
        },
      },
    ]);
  }
  const api = opened.use(await openKubeconfig(kubeconfig, { context, isAttended: true }));
  return {
    api,
    flags: ['--kubeconfig', resolve(kubeconfig), '--context', api.context],
    mayWrite: (cluster) => writeClusters?.includes(cluster) ?? mayWrite(options),
  };
}
