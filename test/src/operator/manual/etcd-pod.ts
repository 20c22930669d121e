import { lookup } from 'node:dns/promises';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findBinary, spawnGuarded, type GuardedProcess } from '@etcd-ops/test-kit';
import type { Pod } from '../../deploy/run-pods.ts';
import type { TestKubernetes } from '../../kubernetes/start-kubernetes.ts';

/** The name under which /etc/hosts has the address of a pod of etcd. */
export function podHost(namespace: string, pod: string): string {
  return `${pod}.${namespace}.pod`;
}

/** Where PodRunner has a claim, so that the Jobs of a restore find the same files. */
export function claimFolder(directory: string, namespace: string, claim: string): string {
  return join(directory, namespace, 'claims', claim);
}

/** Starts etcd with the flags, environment variables and volumes of its pod. The image's start scripts, such as Bitnami's, are not run. */
export async function startEtcdPod(
  { metadata, spec }: Pod,
  { call }: TestKubernetes,
  directory: string,
): Promise<GuardedProcess> {
  const { namespace, name: pod, uid } = metadata;
  const { image, command = ['etcd'], args = [], env = [], volumeMounts = [] } = spec.containers[0]!;
  const { address } = await lookup(podHost(namespace, pod));
  const folders = new Map<string, string>();
  for (const { name, mountPath } of volumeMounts) {
    const { secret, persistentVolumeClaim: claim } = spec.volumes!.find((volume) => volume.name === name)!;
    const folder =
      claim === undefined ? join(directory, namespace, uid, name) : claimFolder(directory, namespace, claim.claimName);
    await mkdir(folder, { recursive: true, mode: 0o700 });
    folders.set(mountPath.replace(/\/$/, ''), folder);
    if (secret === undefined) continue;
    const { data } = await call('GET', `/api/v1/namespaces/${namespace}/secrets/${secret.secretName}`);
    for (const [key, value] of Object.entries(data as Record<string, string>)) {
      await writeFile(join(folder, key), Buffer.from(value, 'base64'));
    }
  }
  const fields: Record<string, string> = {
    'metadata.name': pod,
    'metadata.namespace': namespace,
    'status.podIP': address,
  };
  const variables: Record<string, string> = { ETCD_UNSAFE_NO_FSYNC: 'true' };
  const mounted = new RegExp(`(?<=^|=)(?:${[...folders.keys()].join('|')})(?=/|$)`, 'g');
  const here = (text: string): string =>
    text
      .replaceAll(/\$\((\w+)\)/g, (whole, name: string) => variables[name] ?? whole)
      .replaceAll(mounted, (path) => folders.get(path)!)
      .replaceAll('0.0.0.0', address);
  for (const { name, value = '', valueFrom } of env) {
    variables[name] = fields[valueFrom?.fieldRef?.fieldPath ?? ''] ?? here(value);
  }
  const binary = (/:v?3\.5\./.test(image) ? undefined : findBinary('etcd', '3.6')) ?? findBinary('etcd', '3.5')!;
  return await spawnGuarded(binary, [...command.slice(1), ...args].map(here), { env: variables });
}
