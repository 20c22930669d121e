import { EtcdOpsError, keyText } from '@etcd-ops/core';
import { reserveNodePorts, writeSteps, type UndeleteOptions } from '@etcd-ops/undo/undelete';
import { collectorPause } from './await-collector.ts';
import { blockedWorkloads } from './blocked-workloads.ts';
import type { EtcdPlan } from './etcd-plan.ts';
import { objectsInEtcd } from './blocked-namespaces.ts';
import { isRecreatedByControllers, readBack } from './read-back.ts';
import { namespaceFailure, type Awaiting, type IncompleteCode } from './missing-keys.ts';
import type { TargetCluster } from './target-cluster.ts';
import { LEASE_UNKNOWN_TTL_SECONDS, type UndeleteRequest } from './undelete-request.ts';
import type { OnUndeleteProgress, UndeleteResult } from './undelete-result.ts';

interface WriteContext {
  cluster: TargetCluster;
  encryption?: UndeleteOptions['encryption'];
  signal?: AbortSignal | undefined;
  onProgress?: OnUndeleteProgress | undefined;
}

/**
 * Writes an undelete plan to etcd, and reads the keys back to verify them.
 * @throws EtcdOpsError ETCD_... with some keys written.
 */
export async function writeToEtcd(
  plan: EtcdPlan,
  { cluster, encryption, signal, onProgress }: WriteContext,
): Promise<UndeleteResult> {
  const { request, saved, steps } = plan;
  const { store } = cluster;
  const startedAtMs = Date.now();
  const onWritten = writeProgress(steps, onProgress);
  await reserveNodePorts(steps, { store, registryPrefixes: saved.registryPrefixes, encryption });
  const beforeStage = await collectorPause(steps, { encryption, signal, onProgress });
  const report = await writeSteps(steps, {
    store,
    ttlOf: ttlsOf(request, saved),
    beforeStage,
    signal,
    onProgress: onWritten,
  });
  onProgress?.({ phase: 'read-back' });
  // Keys that another client wrote since planning were skipped. That is reported, unless a controller is expected to create them.
  const skipped = new Set(report.changedMeanwhile);
  const written = steps.filter(({ key }) => !skipped.has(key));
  return {
    ...plan.result,
    written: report.written,
    changedMeanwhile: steps
      .filter((step) => skipped.has(step.key) && !isRecreatedByControllers(step))
      .map(({ key }) => keyText(key)),
    ...(await readBack(written, { cluster, saved, encryption, signal })),
    ...(await blockedWorkloads(written, objectsInEtcd(store, encryption), startedAtMs)),
  };
}

/** Reports the initial progress of zero written keys, and returns the callback that reports further progress. */
export function writeProgress(
  steps: readonly { value: Buffer | undefined }[],
  onProgress: OnUndeleteProgress | undefined,
): (keysDone: number, bytes: number) => void {
  const total = {
    keysTotal: steps.length,
    bytesTotal: steps.reduce((sum, { value }) => sum + (value?.length ?? 0), 0),
  };
  let bytesDone = 0;
  const onWritten = (keysDone: number, bytes: number): void =>
    onProgress?.({ phase: 'write', keysDone, bytesDone: (bytesDone += bytes), ...total });
  onWritten(0, 0);
  return onWritten;
}

/** Returns a lookup for the TTL in seconds that a restored lease gets. */
export function ttlsOf(request: UndeleteRequest, saved: EtcdPlan['saved']): (lease: bigint) => number {
  return (lease) => saved.leaseTtls.get(lease) ?? request.leaseUnknownTtlSeconds ?? LEASE_UNKNOWN_TTL_SECONDS;
}

/**
 * Refuses to write to the wrong cluster, or into a terminating namespace that the plan does not skip.
 * @throws EtcdOpsError `code` for a namespace that is still being deleted; ETCD_WRONG_CLUSTER.
 */
export function assertWritable(
  { request, result }: { request: UndeleteRequest; result: Awaiting & Pick<UndeleteResult, 'otherCluster'> },
  code: IncompleteCode = 'UNDELETE_INCOMPLETE',
): void {
  assertOwnCluster({ request, result });
  const failure = result.skipsTerminating === true ? undefined : namespaceFailure(result, code);
  if (failure !== undefined) throw failure;
}

/** Refuses to write to a cluster other than the one that was backed up, unless the request allows it. */
export function assertOwnCluster({
  request,
  result: { otherCluster },
}: {
  request: Pick<UndeleteRequest, 'allowOtherCluster'>;
  result: Pick<UndeleteResult, 'otherCluster'>;
}): void {
  if (otherCluster !== undefined && request.allowOtherCluster !== true) {
    throw new EtcdOpsError('ETCD_WRONG_CLUSTER', {
      message: {
        en: `The backups belong to the cluster ${otherCluster.backups}, but the target is ${otherCluster.live}; nothing was written`,
        zh: `备份属于集群 ${otherCluster.backups}，而目标集群是 ${otherCluster.live}；未写入任何内容`,
      },
      remedy: (say) => ({
        en: `Check --cluster-name, and ${say.option('endpoints')} or --kubeconfig. To write into another cluster on purpose, add --allow-other-cluster.`,
        zh: '请检查 --cluster-name，以及 --endpoints 或 --kubeconfig。确实要写入另一个集群时，请加上 --allow-other-cluster。',
      }),
    });
  }
}
