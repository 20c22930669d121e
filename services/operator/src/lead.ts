import { retry } from '@etcd-ops/service-kit';
import { BackupObserver } from './backups/backup-observer.ts';
import { BackupRegistrar } from './backups/backup-registrar.ts';
import { runRepositoryUpdates } from './backups/repository-updates.ts';
import { SecretGrants } from './backups/secret-grants.ts';
import { runStoreChecks } from './backups/store-checks.ts';
import { EventRecorder } from './control/event-recorder.ts';
import { ResourceCache } from './control/resource-cache.ts';
import { StatusWriter } from './control/status-writer.ts';
import type { Operator } from './operator.ts';
import { BACKUPS, type EtcdBackup } from './resources/etcd-backup.ts';
import { STORES, type EtcdStore } from './resources/etcd-store.ts';
import { TASKS, type EtcdTask } from './resources/etcd-task.ts';
import { servedNamespaces } from './settings.ts';
import { runTasks } from './tasks/run-tasks.ts';

/** Runs the control loops of the leader until the signal is aborted. All persistent state is in the API server and in NATS. */
export async function lead(
  given: Pick<Operator, 'api' | 'context' | 'settings' | 'certificate' | 'signal'>,
): Promise<void> {
  const failed = new AbortController();
  const signal = AbortSignal.any([given.signal, failed.signal]);
  const { api, context } = given;
  const { logger, clock, clusters } = context;
  const tools = { api, logger, clock, signal };
  const namespaces = servedNamespaces(given.settings);
  const operator: Operator = {
    ...given,
    signal,
    stores: new ResourceCache<EtcdStore>(STORES, namespaces, tools),
    backups: new ResourceCache<EtcdBackup>(BACKUPS, namespaces, tools),
    tasks: new ResourceCache<EtcdTask>(TASKS, namespaces, tools),
    statuses: new StatusWriter(tools),
    events: new EventRecorder(tools),
  };
  const running: Promise<void>[] = [];
  try {
    // Fill the caches first. With an incomplete list of resources, the loops could remove clusters whose resources still exist.
    await Promise.all([operator.stores.start(), operator.backups.start(), operator.tasks.start()]);
    await retry(() => clusters.refresh(), {
      signal,
      shouldRetry: () => true,
      onRetry: ({ error, delayMs }) => logger.warn('clusters-awaited', { error, delayMs }),
    });
    const grants = new SecretGrants(operator);
    const registrar = new BackupRegistrar(operator, grants);
    const observer = new BackupObserver(operator, registrar);
    running.push(
      operator.statuses.run(),
      operator.events.run(),
      grants.run(),
      registrar.run(),
      observer.run(),
      runRepositoryUpdates(operator),
      runStoreChecks(operator),
      runTasks(operator, observer),
    );
    await Promise.all(running);
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    failed.abort();
    await Promise.allSettled(running);
  }
}
