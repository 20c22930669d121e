import { randomUUID } from 'node:crypto';
import { EtcdOpsError, tryParseJson } from '@etcd-ops/core';
import { useProxyOfEnvironment } from '@etcd-ops/kubernetes/api';
import { UsageError } from '@etcd-ops/texts';
import {
  ApiException,
  CoreV1Api,
  KubeConfig,
  PatchStrategy,
  setHeaderOptions,
  type V1Secret,
} from '@kubernetes/client-node';
import { CERTIFICATE_OWNER } from '@etcd-ops/bus';
import type { CertificateFiles } from './create-certificate.ts';
import type { NatsSecrets } from './nats-secrets.ts';

/** A few attempts are enough, because a conflict means that another process has stored the secret, so the next read finds it. */
const ATTEMPTS_MAX = 3;
/** The address that the Kubernetes client uses if it finds no configuration (`loadFromDefault`). */
const NO_CONFIGURATION = 'http://localhost:8080';

interface WantedFiles<Name extends string> {
  names: readonly Name[];
  create: () => Record<Name, string>;
  rotate: boolean;
  /** The value of the Secret's label `app.kubernetes.io/component`. */
  component: string;
}

/**
 * Keeps each NATS user's password or nkey in the Secret `nats-<owner>`, which the manifests and the chart mount. All NATS pods run this
 * concurrently: the first to create a Secret wins, and the others read its value.
 * @throws UsageError without a kubeconfig or the token of a pod.
 */
export function secretsInKubernetes(namespace: string): NatsSecrets {
  const api = connect();
  const locationOf = (owner: string): string => describeSecret(namespace, owner);
  return {
    locationOf,
    async find({ owner, name }) {
      try {
        return valueOf(await readSecret(api, { namespace, name: `nats-${owner}` }), name);
      } catch (error) {
        throw failed(locationOf(owner), error);
      }
    },
    async keep({ owner, name, create, rotate }) {
      const wanted = { names: [name], create: () => ({ [name]: `${create()}\n` }), rotate, component: 'nats-user' };
      return (await keepFiles<string>(api, { namespace, owner }, wanted))[name]!.trim();
    },
    refusalOf(owner, error) {
      if (!(error instanceof EtcdOpsError) || error.facts['status'] !== 403) return undefined;
      return {
        en: `access to ${locationOf(owner)} is forbidden; upgrade the Helm chart too, because it grants that access`,
        zh: `无权访问 ${locationOf(owner)}；请同时升级 chart`,
      };
    },
  };
}

/** Keeps the certificate of NATS in one Secret. Its files are written together, so all NATS pods get the same CA. */
export async function keepCertificate(namespace: string, create: () => CertificateFiles): Promise<CertificateFiles> {
  const names = ['ca.crt', 'tls.crt', 'tls.key'] as const;
  const wanted = { names, create, rotate: false, component: 'nats-certificate' };
  return await keepFiles(connect(), { namespace, owner: CERTIFICATE_OWNER }, wanted);
}

function describeSecret(namespace: string, owner: string): string {
  return `Secret ${namespace}/nats-${owner}`;
}

async function keepFiles<Name extends string>(
  api: CoreV1Api,
  { namespace, owner }: { namespace: string; owner: string },
  wanted: WantedFiles<Name>,
): Promise<Record<Name, string>> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await readOrStore(api, { namespace, name: `nats-${owner}` }, wanted);
    } catch (error) {
      // Only a conflict (409) is retried.
      if (httpStatus(error) !== 409 || attempt === ATTEMPTS_MAX) throw failed(describeSecret(namespace, owner), error);
    }
  }
}

function connect(): CoreV1Api {
  const config = new KubeConfig();
  try {
    config.loadFromDefault();
  } catch (error) {
    // Omit the error's message, because a YAML syntax error would quote the kubeconfig, which contains credentials.
    const reason = error instanceof Error && 'code' in error ? ` (${String(error.code)})` : '';
    throw noCluster({ en: `The kubeconfig cannot be read${reason}`, zh: `无法读取 kubeconfig${reason}` });
  }
  const server = config.getCurrentCluster()?.server;
  if (server === undefined || server === NO_CONFIGURATION) {
    throw noCluster({ en: 'No Kubernetes cluster is configured', zh: '未配置 Kubernetes 集群' });
  }
  useProxyOfEnvironment(config);
  return config.makeApiClient(CoreV1Api);
}

function noCluster(message: { en: string; zh: string }): UsageError {
  const remedy = {
    en: '--secrets-namespace needs a kubeconfig with a current context (KUBECONFIG), or the token of a pod.',
    zh: '--secrets-namespace 需要带有当前上下文的 kubeconfig（KUBECONFIG），或 Pod 的令牌。',
  };
  return new UsageError([{ message, remedy }]);
}

/**
 * Reads a secret, or stores a new one. It writes with server-side apply, because RBAC can restrict an apply to specific Secret names, but
 * cannot restrict a POST. Each process uses its own field manager. If two processes write, the second therefore gets a conflict, and does
 * not replace a secret that is in use.
 */
async function readOrStore<Name extends string>(
  api: CoreV1Api,
  location: { namespace: string; name: string },
  { names, create, rotate, component }: WantedFiles<Name>,
): Promise<Record<Name, string>> {
  const existing = await readSecret(api, location);
  const stored = names.map((name) => [name, valueOf(existing, name)] as const);
  if (!rotate && stored.every(([, text]) => text !== undefined)) {
    return Object.fromEntries(stored) as Record<Name, string>;
  }
  const files = create();
  const resourceVersion = existing?.metadata?.resourceVersion;
  const body: V1Secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: {
      ...location,
      labels: { 'app.kubernetes.io/part-of': 'etcd-ops', 'app.kubernetes.io/component': component },
      ...(resourceVersion === undefined ? {} : { resourceVersion }),
    },
    data: Object.fromEntries(names.map((name) => [name, Buffer.from(files[name]).toString('base64')])),
  };
  await api.patchNamespacedSecret(
    // An existing Secret is overwritten by force. Its `resourceVersion` in the body still turns a concurrent write into a conflict.
    { ...location, body, fieldManager: `etcd-ops-${randomUUID()}`, force: existing !== undefined },
    setHeaderOptions('Content-Type', PatchStrategy.ServerSideApply),
  );
  return files;
}

async function readSecret(
  api: CoreV1Api,
  location: { namespace: string; name: string },
): Promise<V1Secret | undefined> {
  return await api.readNamespacedSecret(location).catch((error: unknown) => {
    if (httpStatus(error) === 404) return undefined;
    throw error;
  });
}

function valueOf(secret: V1Secret | undefined, name: string): string | undefined {
  return (
    Buffer.from(secret?.data?.[name] ?? '', 'base64')
      .toString()
      .trim() || undefined
  );
}

function httpStatus(error: unknown): number | undefined {
  return error instanceof ApiException ? error.code : undefined;
}

function failed(location: string, error: unknown): EtcdOpsError {
  // Report only the reason from the response body. The Kubernetes client's own message contains the whole response with its headers.
  const cause = error instanceof ApiException ? new Error(reasonOf(error.body) ?? `HTTP ${error.code}`) : error;
  return new EtcdOpsError('NATS_SECRETS_FAILED', {
    message: `Cannot read or create the ${location}`,
    facts: { place: location, status: httpStatus(error) },
    cause,
  });
}

function reasonOf(body: unknown): string | undefined {
  return (tryParseJson(String(body)) as { message?: string } | null | undefined)?.message;
}
