import { readSecret, type ServiceContext } from '@etcd-ops/service-kit';
import { resolveTls, secretFile } from '../../backups/cluster-of.ts';
import { ConditionError } from '../../backups/refusal.ts';
import { TaskWaits, type TaskRun } from '../../tasks/task-run.ts';
import { leadTo, type Target } from '../restore-target.ts';
import { podEndpoints } from '../target-access.ts';
import { UNREGISTERED_SECRET } from '../../backups/unregistered-store.ts';

type EtcdAccess = Awaited<ReturnType<ServiceContext['etcd']['accessOf']>>;

/** Returns a restore's etcd certificates and users as local files, from the task's EtcdBackup or else from `restore.etcd`. */
export async function taskCredentials(run: TaskRun): Promise<Pick<EtcdAccess, 'tls' | 'auth' | 'maintenanceAuth'>> {
  const { api, context } = run.operator;
  const { metadata, spec } = run.task;
  if (spec.backupName !== undefined) return await context.etcd.accessOf(run.cluster());
  const { etcd = {} } = spec.restore!;
  // Present `restore.etcd` like an EtcdBackup, so that its Secrets are resolved by the same code.
  const asBackup = {
    backup: { metadata, spec: { etcd } },
    async keysOf(name: string) {
      const secret = await readSecret(api, { namespace: metadata.namespace, name });
      return secret && [...secret.values].flatMap(([key, value]) => (value.length > 0 ? key : []));
    },
  };
  const toLocalFile = (path: string) => context.secrets.resolve(path, UNREGISTERED_SECRET);
  try {
    const tls: Record<string, string> = {};
    for (const [field, path] of Object.entries((await resolveTls(asBackup)) ?? {})) {
      if (typeof path === 'string') tls[field] = await toLocalFile(path);
    }
    const auth = etcd.auth && {
      username: etcd.auth.username,
      passwordFile: await toLocalFile(await secretFile(etcd.auth.password, asBackup)),
    };
    return { ...(etcd.tls && { tls }), ...(auth && { auth }) };
  } catch (error) {
    throw error instanceof ConditionError ? new TaskWaits(error.message) : error;
  }
}

/** Returns the connection settings for a restored StatefulSet that has no EtcdBackup. */
export async function accessWithoutBackup(run: TaskRun, target: Target): Promise<EtcdAccess> {
  const service = await serviceEndpoint(run, target);
  const endpoints = service === undefined ? podEndpoints(run, target) : [service];
  if (endpoints.length === 0) throw new TaskWaits('No pod of the StatefulSet has an IP address yet.');
  return { endpoints, ...(await taskCredentials(run)) };
}

/**
 * Returns the endpoint of the Service that the task specifies. The check at the end of a restore writes a key through this endpoint. A
 * Service is therefore rejected if it might point to another etcd, such as production.
 */
export async function serviceEndpoint({ task }: TaskRun, target: Target): Promise<string | undefined> {
  const { service, tls } = task.spec.restore!.etcd ?? {};
  if (service === undefined) return undefined;
  const endpoint = `${tls === undefined ? 'http' : 'https'}://${service.name}.${task.metadata.namespace}.svc:${service.port}`;
  if ((await leadTo(target, [endpoint])) === true) return endpoint;
  throw new TaskWaits(`There is no Service ${service.name} that selects the pods of ${target.set.metadata.name}.`);
}
