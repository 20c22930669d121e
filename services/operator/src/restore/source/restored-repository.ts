import { existsSync } from 'node:fs';
import { Identities } from '@etcd-ops/core';
import { parseSecretPath, secretPath } from '@etcd-ops/service-kit';
import { TaskWaits, type TaskRun } from '../../tasks/task-run.ts';
import { admitSource, sourceStoreName, type Repository } from './source-access.ts';
import { UNREGISTERED_SECRET } from '../../backups/unregistered-store.ts';

/**
 * Returns the repository that a restore reads. That is `restore.source` if it is set, and otherwise the repository of the task's
 * EtcdBackup. The private key that decrypts the backups always comes from a Secret in the task's namespace. The fleet's own keys are never
 * used.
 * @throws TaskWaits, TaskFailure
 */
export function restoredRepository(run: TaskRun): Repository {
  const { task, operator } = run;
  const { source } = task.spec.restore!;
  if (source === undefined) return run.cluster();
  const repository = admitSource(task, operator.stores.get(sourceStoreName(task, operator)), operator);
  if (source.identity !== undefined) {
    const { secretName: name, key } = source.identity;
    return { ...repository, identityFile: secretPath({ namespace: task.metadata.namespace, name, key }) };
  }
  return task.spec.backupName === undefined ? repository : { ...repository, identityFile: run.cluster().identityFile };
}

export async function readIdentities({ operator }: TaskRun, { identityFile }: Repository) {
  if (identityFile === undefined) return undefined;
  const path = await operator.context.secrets.resolve(identityFile, UNREGISTERED_SECRET);
  if (existsSync(path)) return await Identities.fromFiles([path]);
  const { name, key } = parseSecretPath(identityFile)!;
  throw new TaskWaits(`The Secret ${name} has no value for the key ${key}.`);
}
