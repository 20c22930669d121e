import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, type ObjectStore } from '@etcd-ops/core';
import { backupOfCluster, clusterOfBackup } from '@etcd-ops/service-kit';
import { ConditionError } from '../../backups/refusal.ts';
import { allows, storeNameOf, storeSpecOf } from '../../backups/store-of.ts';
import type { Operator } from '../../operator.ts';
import type { EtcdStore } from '../../resources/etcd-store.ts';
import type { EtcdTask } from '../../resources/etcd-task.ts';
import { keyOf, objectNameSchema } from '../../resources/fields.ts';
import { TaskFailure, TaskWaits } from '../../tasks/task-run.ts';
import { openUnregisteredStore } from '../../backups/unregistered-store.ts';

/** A repository, and the private key that decrypts its backups. */
export type Repository = Pick<ClusterSpec, 'name' | 'store'> & { identityFile?: string | undefined };

type OperatorContext = Pick<Operator, 'context' | 'settings'>;

export function sourceStoreName({ metadata, spec }: EtcdTask, { settings }: OperatorContext) {
  return storeNameOf({ metadata, spec: spec.restore!.source! }, settings.operatorNamespace);
}

/**
 * Returns the repository of `restore.source`, if the task's namespace may read it.
 * @param store The EtcdStore that `sourceStoreName` names, if it exists.
 * @throws TaskWaits if a change of the EtcdStore can fix the problem, and TaskFailure if the repository belongs to another tenant.
 */
export function admitSource(task: EtcdTask, store: EtcdStore | undefined, operator: OperatorContext): Repository {
  const { namespace } = task.metadata;
  const { repository: name } = task.spec.restore!.source!;
  const storeLabel = `The EtcdStore ${keyOf(sourceStoreName(task, operator))}`;
  // The error messages do not reveal whether another tenant's store or repository exists.
  if (store === undefined || !allows(store, namespace)) {
    throw new TaskWaits(`${storeLabel} does not exist, or does not allow the namespace ${namespace}.`);
  }
  if (!mayRead(namespace, name, store, operator)) {
    throw new TaskFailure(
      `${storeLabel} belongs to another namespace, so it gives access only to the repositories of this namespace's EtcdBackups, which are named ${namespace}_<name>. To read ${name}, create an EtcdStore in ${namespace} with credentials that can read it, and set that EtcdStore in restore.source.store.`,
    );
  }
  try {
    return { name, store: storeSpecOf(store, operator.settings.operatorNamespace) };
  } catch (error) {
    throw error instanceof ConditionError ? new TaskWaits(`${storeLabel} cannot be used. ${error.message}`) : error;
  }
}

/**
 * Returns whether a namespace may read a repository. A namespace may read every repository in its own EtcdStores, because it has their
 * credentials anyway. In another namespace's EtcdStore, it may read only the repositories that an EtcdBackup of its own could write to.
 */
export function mayRead(
  namespace: string,
  repository: string,
  store: EtcdStore,
  { context }: OperatorContext,
): boolean {
  if (store.metadata.namespace === namespace) return true;
  // Cut off `<namespace>_`, and check that an EtcdBackup with the remaining name would have exactly this repository.
  const name = repository.slice(namespace.length + 1);
  if (repository !== clusterOfBackup({ namespace, name }) || !objectNameSchema.safeParse(name).success) return false;
  // The name alone does not prove that the repository belongs to this namespace. A cluster from the fleet's configuration file may also
  // have a name of the form `<namespace>_<name>`.
  const registered = context.clusters.get(repository);
  return registered === undefined || backupOfCluster(registered) !== undefined;
}

/** Opens a store through which nothing can be written, whatever its credentials allow. */
export async function openReadOnly(spec: Repository['store'], context: Operator['context']): Promise<ObjectStore> {
  const store = await openUnregisteredStore(spec, context);
  const refuse = (): Promise<never> =>
    Promise.reject(
      new EtcdOpsError('STORE_CREDENTIALS', { message: 'A restore cannot write to the backups that it restores from' }),
    );
  return {
    description: store.description,
    capabilities: { conditionalPut: false, multipart: false, objectLock: false },
    get: store.get.bind(store),
    stream: store.stream.bind(store),
    stat: store.stat.bind(store),
    list: store.list.bind(store),
    folders: store.folders?.bind(store),
    versions: store.versions,
    put: refuse,
    putFile: refuse,
    putStream: refuse,
    delete: refuse,
  };
}
