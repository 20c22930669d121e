import { EtcdOpsError } from '@etcd-ops/core';
import { isKubernetesError, type ObjectApi, type KubernetesError } from '@etcd-ops/kubernetes/api';
import type { JsonObject, ObjectLocation } from '@etcd-ops/kubernetes/objects';

const CONCURRENCY = 8;

/** An object as an API server returns it. */
export type ServedObject = JsonObject & { metadata: JsonObject & { uid: string; resourceVersion: string } };

type ObjectAddress = Pick<ObjectLocation, 'plural' | 'namespace' | 'name'>;

export function groupPath(apiVersion: string): string {
  return `${apiVersion.includes('/') ? '/apis' : '/api'}/${apiVersion.split('/').map(encodeURIComponent).join('/')}`;
}

export function collectionPath(apiVersion: string, { plural, namespace }: ObjectAddress): string {
  const within = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  return `${groupPath(apiVersion)}${within}/${encodeURIComponent(plural)}`;
}

/** Returns the API path of an object. The name in `address` is latin1 text, as in a key. */
export function objectPath(apiVersion: string, address: ObjectAddress): string {
  return `${collectionPath(apiVersion, address)}/${encodeURIComponent(Buffer.from(address.name, 'latin1').toString())}`;
}

/** Returns the path of an object in the version v1 of its group. */
export function stablePath(location: ObjectLocation): string {
  return objectPath(location.group === '' ? 'v1' : `${location.group}/v1`, location);
}

/** Finds the object that an ownerReference refers to by kind and name, regardless of its current uid. */
export async function findOwner(
  api: ObjectApi,
  { apiVersion, kind, name }: { apiVersion: string; kind: string; name: string },
  namespace: string | undefined,
): Promise<ServedObject | undefined> {
  const served = await api.get<{ resources: { name: string; kind: string; namespaced: boolean }[] }>(
    groupPath(apiVersion),
  );
  // A name with a slash is a subresource, such as `pods/status`.
  const resource = served?.resources.find((one) => one.kind === kind && !one.name.includes('/'));
  if (resource === undefined) return undefined;
  const address = {
    plural: resource.name,
    namespace: resource.namespaced ? namespace : undefined,
    name: Buffer.from(name).toString('latin1'),
  };
  return await api.get<ServedObject>(objectPath(apiVersion, address));
}

/**
 * Returns the error if it affects just this request, as a 403 does, so that the caller can continue with other objects.
 * @throws EtcdOpsError KUBERNETES_FAILED if all requests would fail, because the API server does not respond or the credentials are
 * invalid.
 */
export function refusalIn(error: unknown): KubernetesError {
  if (!isKubernetesError(error)) throw error;
  // The status 0 means that there was no response.
  if (error.status !== 0 && error.status !== 401) return error;
  throw new EtcdOpsError('KUBERNETES_FAILED', {
    message: error.status === 0 ? error.message : 'The API server does not accept the credentials in the kubeconfig',
  });
}

/**
 * Works like `refusalIn`, for the reads that planning needs.
 * @throws EtcdOpsError KUBERNETES_FAILED also if the API server keeps responding with 429. A 429 only means that the server is overloaded,
 * so it is no reason to leave the object out of the plan.
 */
export function refusalInPlan(error: unknown): KubernetesError {
  if (!isKubernetesError(error, 429)) return refusalIn(error);
  throw new EtcdOpsError('KUBERNETES_FAILED', {
    message: {
      en: 'The API server is overloaded, and keeps responding with "too many requests"',
      zh: 'API server 过载，持续返回“请求过多”',
    },
  });
}

/** @throws EtcdOpsError KUBERNETES_FAILED, for a rejected read that is required to compare the objects. */
export function readRefused(error: unknown): never {
  const { message } = refusalInPlan(error);
  throw new EtcdOpsError('KUBERNETES_FAILED', {
    message: { en: `The API server rejected a read: ${message}`, zh: `API server 拒绝了读取：${message}` },
    remedy: (say) => ({
      en: `Use a kubeconfig that has permission to read these objects, or select fewer objects with ${say.option('namespace')} and ${say.option('kind')}.`,
      zh: '请改用具有该权限的 kubeconfig，或用 --namespace 和 --kind 缩小范围。',
    }),
  });
}

/** Runs `work` on a few items at a time. After a failure, it starts no further item, and throws once the running items have finished. */
export async function eachOf<Item>(items: readonly Item[], work: (item: Item) => Promise<void>): Promise<void> {
  const queue = items.toReversed();
  const worker = async (): Promise<void> => {
    try {
      while (queue.length > 0) await work(queue.pop()!);
    } finally {
      // After a failure, this stops the other workers. Otherwise the queue is empty already.
      queue.length = 0;
    }
  };
  const ended = await Promise.allSettled(Array.from({ length: CONCURRENCY }, worker));
  for (const one of ended) if (one.status === 'rejected') throw one.reason;
}
