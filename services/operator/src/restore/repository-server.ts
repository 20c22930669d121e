import { createHash, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { pipeline } from 'node:stream/promises';
import { makeThrowawayCertificate } from '@etcd-ops/actions/verify';
import { failureOf } from '@etcd-ops/bus';
import { clusterPrefix, EtcdOpsError, isKeyPart, type ObjectStore } from '@etcd-ops/core';
import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import { backupOfCluster, clusterOfBackup, readSecret, retry } from '@etcd-ops/service-kit';
import { storeIdentity } from '../backups/store-of.ts';
import { OWN_LABELS, type Operator } from '../operator.ts';
import { STORES, type EtcdStore } from '../resources/etcd-store.ts';
import { TASKS, type EtcdTask } from '../resources/etcd-task.ts';
import { pathOf } from '../resources/fields.ts';
import { TaskFailure, TaskWaits } from '../tasks/task-run.ts';
import { admitSource, openReadOnly, sourceStoreName, type Repository } from './source/source-access.ts';
import { accessSecretName } from './volume-jobs.ts';

type ServerOptions = Pick<Operator, 'api' | 'context' | 'settings' | 'signal'>;

const TLS_SECRET = 'etcd-ops-operator-tls';
/**
 * The lifetime of the TLS certificate of the server from which Jobs read backups. The Jobs trust no other certificate. To replace the
 * certificate, delete its Secret and restart the operator.
 */
const CERTIFICATE_LIFETIME_MS = 20 * 365 * 86_400_000;
/** How long a verified token is cached. A Job reads thousands of deltas, and each verification costs two requests to the API server. */
const TOKEN_CACHE_MS = 5_000;
/** Matches `/<namespace>/<task>/<call>`. The object's key is in the query. */
const ROUTE = /^\/([a-z0-9][-a-z0-9]*)\/([a-z0-9][-.a-z0-9]*)\/(list|stat|object)$/;

/**
 * Serves the objects of a repository to the Jobs of a restore, read-only and exactly as they are stored. The Jobs run in a tenant's
 * namespace, so they must not get the credentials of a store that contains other tenants' backups. `served-store.ts` is the client.
 */
export async function serveRepositories(options: ServerOptions): Promise<AsyncDisposable & { certificate: string }> {
  const { context, settings, signal } = options;
  const { certificate, key } = await retry(() => sharedCertificate(options), {
    signal,
    shouldRetry: (error) => isKubernetesError(error),
    onRetry: ({ error, delayMs }) => context.logger.warn('operator-api-awaited', { error, delayMs }),
  });
  const admit = createTokenCheck(options);
  const server = createServer({ cert: certificate, key }, (request, response) => {
    handleRequest(request, response, admit, options).catch((error: unknown) => {
      // After the status has been sent, only a broken connection tells the client that the response is incomplete.
      if (response.headersSent) return void response.destroy();
      const failure = isKubernetesError(error) ? { code: 'STORE_FAILED', message: error.message } : failureOf(error);
      response.writeHead(500).end(JSON.stringify(failure));
    });
  });
  // Restore Jobs connect from other pods, even if the operator runs outside a container.
  await once(server.listen(settings.operatorPort, settings.httpHost ?? '0.0.0.0'), 'listening');
  return {
    certificate,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
}

/**
 * Reads or creates the TLS certificate that all operator replicas share. If two replicas try to create it at the same time, one of them
 * fails. That replica then reads the existing certificate when it retries.
 */
async function sharedCertificate({ api, settings }: ServerOptions): Promise<{ certificate: string; key: string }> {
  const { operatorNamespace: namespace } = settings;
  const { values } = (await readSecret(api, { namespace, name: TLS_SECRET })) ?? {};
  if (values !== undefined) return { certificate: String(values.get('tls.crt')), key: String(values.get('tls.key')) };
  const made = makeThrowawayCertificate(Date.now(), CERTIFICATE_LIFETIME_MS);
  await api.create(`/api/v1/namespaces/${namespace}/secrets`, {
    metadata: { name: TLS_SECRET, labels: OWN_LABELS },
    type: 'kubernetes.io/tls',
    stringData: { 'tls.crt': made.certificate, 'tls.key': made.key },
  });
  return made;
}

type Admit = (task: { namespace: string; name: string }, token: string) => Promise<Repository | undefined>;

/**
 * Returns a function that checks a Job's token. A token grants access only to the repository that the Job's task restores. It is valid only
 * while the task is testing its Jobs (the step Probe) or writing the restored data (the step Fill).
 */
function createTokenCheck(options: ServerOptions): Admit {
  const { api } = options;
  const admitted = new Map<string, Repository>();
  // Hashing gives both tokens the same length, which `timingSafeEqual` requires.
  const hashOf = (token: string | Buffer): Buffer => createHash('sha256').update(token).digest();
  return async ({ namespace, name }, token) => {
    const tokenHash = hashOf(token);
    const cacheKey = `${namespace}/${name}/${tokenHash.toString('hex')}`;
    if (admitted.has(cacheKey)) return admitted.get(cacheKey);
    const task = await api.get<EtcdTask>(pathOf(TASKS, { namespace, name }));
    if (task?.status?.phase !== 'Running' || (task.status.step !== 'Probe' && task.status.step !== 'Fill')) {
      return undefined;
    }
    const expected = (await readSecret(api, { namespace, name: accessSecretName(task) }))?.values.get('token');
    if (expected === undefined || !timingSafeEqual(hashOf(expected), tokenHash)) return undefined;
    const repository = await servedRepository(task, options);
    if (repository === undefined) return undefined;
    admitted.set(cacheKey, repository);
    setTimeout(() => admitted.delete(cacheKey), TOKEN_CACHE_MS).unref();
    return repository;
  };
}

/**
 * Returns the repository that a task's Jobs may read. The permission to read `restore.source` is checked again, because its EtcdStore may
 * have changed since the approval.
 */
async function servedRepository(task: EtcdTask, options: ServerOptions): Promise<Repository | undefined> {
  const { backupName: name = '', restore } = task.spec;
  if (restore?.source === undefined) {
    const repository = options.context.clusters.get(clusterOfBackup({ ...task.metadata, name }));
    // A cluster of the same name from the fleet's configuration file does not belong to this namespace.
    return repository !== undefined && backupOfCluster(repository) !== undefined ? repository : undefined;
  }
  const store = await options.api.get<EtcdStore>(pathOf(STORES, sourceStoreName(task, options)));
  try {
    const source = admitSource(task, store, options);
    return storeIdentity(source.store) === task.status?.plan?.source?.store ? source : undefined;
  } catch (error) {
    if (error instanceof TaskWaits || error instanceof TaskFailure) return undefined;
    throw error;
  }
}

async function handleRequest(
  request: IncomingMessage,
  response: ServerResponse,
  admit: Admit,
  { context }: ServerOptions,
): Promise<void> {
  const { pathname = '', searchParams = new URLSearchParams() } =
    URL.parse(request.url ?? '', 'https://operator') ?? {};
  const [, namespace, name = '', call] = ROUTE.exec(pathname) ?? [];
  const token = /^Bearer (\w+)$/.exec(request.headers.authorization ?? '')?.[1];
  const isWellFormed = request.method === 'GET' && namespace !== undefined && token !== undefined;
  const repository = isWellFormed ? await admit({ namespace, name }, token) : undefined;
  const key = searchParams.get('key') ?? '';
  // The key must stay inside the repository, so parts such as `..` are refused. A listing's key ends with a slash.
  if (
    repository === undefined ||
    !key.startsWith(clusterPrefix(repository.name)) ||
    !key.replace(/\/$/, '').split('/').every(isKeyPart)
  ) {
    const refusal = new EtcdOpsError('STORE_CREDENTIALS', {
      message: 'This Job is not allowed to download the requested backup file from the operator',
    });
    return void response.writeHead(403).end(JSON.stringify(failureOf(refusal)));
  }
  const store = await openReadOnly(repository.store, context);
  if (call === 'stat') return void response.end(JSON.stringify((await store.stat(key)) ?? null));
  const closed = new AbortController();
  response.once('close', () => closed.abort());
  const isList = call === 'list';
  const parts = responseChunks(store, isList, searchParams, closed.signal);
  // Read the object's first chunk before sending the HTTP status, so that the status can still report a missing object.
  const first = await parts.next();
  if (first.done === true) return void response.end();
  response.write(first.value);
  await pipeline(parts, response);
}

/** Yields the bytes of an object or, for a listing, one line of JSON per object. */
async function* responseChunks(
  store: ObjectStore,
  isList: boolean,
  query: URLSearchParams,
  signal: AbortSignal,
): AsyncGenerator<Buffer | string> {
  const { key = '', after, offset = '0', length } = Object.fromEntries(query);
  if (!isList) {
    return yield* store.stream(key, {
      offset: Number(offset),
      signal,
      ...(length === undefined ? {} : { length: Number(length) }),
    });
  }
  for await (const info of store.list(key, { signal, ...(after === undefined ? {} : { after }) })) {
    yield `${JSON.stringify(info)}\n`;
  }
}
