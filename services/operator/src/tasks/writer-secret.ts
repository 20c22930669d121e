import type { ClusterSpec } from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import { parseSecretPath, readSecret, retry, writerSecretOf } from '@etcd-ops/service-kit';
import { SecretAccess } from '../backups/secret-access.ts';
import { OWN_LABELS, type Operator } from '../operator.ts';
import { ownerReference } from '../resources/fields.ts';
import { TaskWaits, type TaskRun } from './task-run.ts';

/** The retry settings for the first use of a new Role. There is a short delay between the API server storing a Role and enforcing it. */
const RBAC_RETRY = { deadlineMs: 5_000, delayMsMax: 500 };

/**
 * The clusters whose Secret with etcd credentials is being used by a task. Without this set, two concurrent tasks could overwrite or delete
 * each other's Secret.
 */
const CLUSTERS_IN_USE = new Set<string>();

/**
 * Lets the restorer service write to a task's etcd, but only while `use` runs. The service reads etcd's endpoints and credentials from a
 * Secret instead of from NATS. Someone with access to NATS alone therefore cannot make it send the credentials to another host.
 */
export async function withWriterSecret<Result>(run: TaskRun, use: () => Promise<Result>): Promise<Result> {
  const { operator, task } = run;
  const cluster = run.cluster();
  if (CLUSTERS_IN_USE.has(cluster.name)) throw new TaskWaits('Another task is reading or writing the same etcd.');
  const { namespace, name } = writerSecretOf({ namespace: task.metadata.namespace, name: task.spec.backupName! });
  const metadata = { namespace, name, labels: OWN_LABELS, ownerReferences: [ownerReference(task)] };
  const access = new SecretAccess(operator, metadata);
  const path = `/api/v1/namespaces/${namespace}/secrets/${name}`;
  CLUSTERS_IN_USE.add(cluster.name);
  try {
    await access.allow([name]);
    await access.bind(operator.settings.operatorRestorers);
    await operator.api.apply(path, {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata,
      data: await writerValues(cluster, operator),
    });
    const shouldRetry = (error: unknown): boolean => isEtcdOpsError(error, 'SECRET_UNREADABLE');
    return await retry(use, { ...RBAC_RETRY, shouldRetry, signal: operator.signal });
  } finally {
    // If this cleanup fails, Kubernetes still deletes the Secret and the permission to read it when their owner, the task, is deleted.
    await Promise.allSettled([operator.api.delete(path), access.withdraw()]);
    CLUSTERS_IN_USE.delete(cluster.name);
  }
}

/** Removes the Secret with the etcd credentials, and the permission to read it, if a killed operator replica has left them behind. */
export async function removeWriterSecret(run: TaskRun): Promise<void> {
  if (CLUSTERS_IN_USE.has(run.cluster().name)) return;
  const { operator, task } = run;
  const { namespace, name } = writerSecretOf({ namespace: task.metadata.namespace, name: task.spec.backupName! });
  await operator.api.delete(`/api/v1/namespaces/${namespace}/secrets/${name}`);
  await new SecretAccess(operator, { namespace, name }).withdraw();
}

/** Returns the base64 contents of the files that restorers expect in a directory of etcd credentials. */
async function writerValues({ endpoints, tls, auth, maintenanceAuth: user = auth }: ClusterSpec, { api }: Operator) {
  const values = new Map<string, Buffer>([['endpoints', Buffer.from(endpoints.join('\n'))]]);
  if (user !== undefined) values.set('username', Buffer.from(user.username));
  const files = {
    'ca.crt': tls?.caFile,
    'tls.crt': tls?.certFile,
    'tls.key': tls?.keyFile,
    password: user?.passwordFile,
  };
  for (const [file, path = ''] of Object.entries(files)) {
    const reference = parseSecretPath(path);
    if (reference === undefined) continue;
    const value = (await readSecret(api, reference))?.values.get(reference.key ?? '');
    if (value === undefined) {
      throw new TaskWaits(`The Secret ${reference.name} has no value for the key ${reference.key}.`);
    }
    values.set(file, value);
  }
  return Object.fromEntries([...values].map(([file, value]) => [file, value.toString('base64')]));
}
