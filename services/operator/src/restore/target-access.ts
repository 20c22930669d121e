import type { ClusterSpec } from '@etcd-ops/bus';
import { clusterOfBackup } from '@etcd-ops/service-kit';
import { TaskWaits, type TaskRun } from '../tasks/task-run.ts';
import { EtcdFlags } from './etcd-flags.ts';
import { etcdContainer } from './plan-members.ts';
import { leadTo, type Target } from './restore-target.ts';

const CLIENT_PORT = '2379';

/**
 * Returns the connection settings for a StatefulSet into which another cluster's backup was restored. Users and passwords come from the
 * task's EtcdBackup, because they were restored with the data. Endpoints and certificates come from the StatefulSet's own EtcdBackup. If
 * the StatefulSet has no EtcdBackup, its pods are addressed directly, with the certificates of the task's EtcdBackup.
 */
export async function accessToOther(run: TaskRun, target: Target): Promise<ClusterSpec> {
  const { tls, ...source } = run.cluster();
  const own = await ownCluster(run, target);
  if (own !== undefined) return { ...source, endpoints: own.endpoints, ...(own.tls && { tls: own.tls }) };
  const endpoints = podEndpoints(run, target);
  if (endpoints.length === 0) throw new TaskWaits('No pod of the StatefulSet has an IP address yet.');
  return { ...source, endpoints, ...(tls && usesTls(run, target) && { tls }) };
}

/** Returns whether the StatefulSet to restore uses TLS, but has no EtcdBackup of its own that could provide the certificates. */
export async function lacksCertificates(run: TaskRun, target: Target): Promise<boolean> {
  return usesTls(run, target) && (await ownCluster(run, target)) === undefined;
}

/** Returns the cluster of the EtcdBackup whose endpoints point to this StatefulSet. */
export async function ownCluster({ operator }: TaskRun, target: Target): Promise<ClusterSpec | undefined> {
  for (const { metadata } of operator.backups.list(target.set.metadata.namespace)) {
    const cluster = operator.context.clusters.get(clusterOfBackup(metadata));
    if (cluster !== undefined && (await leadTo(target, cluster.endpoints)) === true) return cluster;
  }
  return undefined;
}

export function usesTls(run: TaskRun, target: Target): boolean {
  return clientUrl(run, target, target.members[0]!.pod)?.protocol === 'https:';
}

/**
 * Returns the client URLs of the pods. With TLS, a URL must use the host name that the member advertises. A tenant could make a member
 * advertise any host, so the advertised name is used only if it is one of the pod's own host names.
 */
export function podEndpoints(run: TaskRun, target: Target): string[] {
  const { metadata: setMetadata, spec } = target.set;
  return target.pods.flatMap(({ metadata: { name }, status: { podIP } = {} }) => {
    if (podIP === undefined) return [];
    const { protocol = 'http:', hostname = '', port = '' } = clientUrl(run, target, name) ?? {};
    const isPodHostname =
      hostname.replace(/\.cluster\.local$/, '') === `${name}.${spec.serviceName}.${setMetadata.namespace}.svc`;
    const address = podIP.includes(':') ? `[${podIP}]` : podIP;
    return `${protocol}//${isPodHostname && protocol === 'https:' ? hostname : address}:${port || CLIENT_PORT}`;
  });
}

/** Returns the first client URL that a pod advertises, or else listens on. Settings that cannot be resolved are skipped. */
function clientUrl({ task }: TaskRun, { set }: Target, name: string): URL | undefined {
  const pod = { name, namespace: set.metadata.namespace, ordinal: Number(name.split('-').at(-1)) };
  const flags = new EtcdFlags(etcdContainer(set, task.spec.restore!), pod);
  const urls = [flags.get('advertise-client-urls'), flags.get('listen-client-urls')];
  return urls.flatMap((list) => (typeof list === 'string' && URL.parse(list.split(',')[0]!)) || [])[0];
}
