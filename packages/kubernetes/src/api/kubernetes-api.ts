import { Agent as PlainAgent, request as plainRequest } from 'node:http';
import { Agent, request, type RequestOptions } from 'node:https';
import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import { text } from 'node:stream/consumers';
import { EtcdOpsError, responseTimeout, stretched, systemClock, tryParseJson } from '@etcd-ops/core';
import type { KubeConfig, KubernetesListObject, KubernetesObject, ListWatch } from '@kubernetes/client-node';
import type * as clientLibrary from './client-library.ts';
import type { PluginOptions } from './exec-plugin.ts';
import { KubeUser } from './kube-user.ts';
import type { KubeContext } from './kubeconfig.ts';
import { useProxyOfEnvironment } from './use-proxy.ts';

const TIMEOUT_MS = 15_000;
const SOCKETS_MAX = 16;
/** The server address that the client library assumes if it finds neither a kubeconfig nor a service account. */
const ASSUMED_SERVER = 'http://localhost:8080';
const FIELD_MANAGER = 'etcd-ops';
/** Maximum number of retries that the server can request. client-go uses the same number (`checkWait` in rest/with_retry.go). */
const RETRIES_MAX = 10;
const RETRY_AFTER_MS_MAX = 30_000;

/** An error response from the API server. Status 0 means that the server did not respond. */
export class KubernetesError extends Error {
  override readonly name = 'KubernetesError';
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export function isKubernetesError(error: unknown, ...statuses: number[]): error is KubernetesError {
  return error instanceof KubernetesError && (statuses.length === 0 || statuses.includes(error.status));
}

/** The requests with which undelete, rollback and diff read and write objects. */
export type ObjectApi = Pick<KubernetesApi, 'server' | 'get' | 'create' | 'replace' | 'patch' | 'delete'>;

type Library = typeof clientLibrary;

interface Answer {
  status: number;
  text: string;
  retryAfter: string | undefined;
}

/**
 * Sends requests to the API server, with the configuration and credentials of the client library. The library opens a new TLS connection
 * for each of its own requests (`createDispatcher` in its config.ts, 2.0), so this class uses one keep-alive agent instead. All methods
 * throw KubernetesError, or EtcdOpsError if a credential cannot be obtained.
 */
export class KubernetesApi implements Disposable {
  readonly #library: Library;
  readonly #config: KubeConfig;
  readonly #agent: PlainAgent;
  /** Set only if the client was opened from a kubeconfig context. */
  readonly #session: { user: KubeUser; signal: AbortSignal | undefined } | undefined;

  private constructor(
    library: Library,
    config: KubeConfig,
    session?: { user: KubeUser; signal: AbortSignal | undefined },
  ) {
    this.#library = library;
    this.#config = config;
    this.#session = session;
    useProxyOfEnvironment(config);
    const { server, proxyUrl = '' } = config.getCurrentCluster()!;
    const proxyEnv = isHttpProxy(proxyUrl) ? { http_proxy: proxyUrl, https_proxy: proxyUrl } : {};
    const options = { keepAlive: true, maxSockets: SOCKETS_MAX, timeout: stretched(60_000), proxyEnv };
    this.#agent = isPlain(server) ? new PlainAgent(options) : new Agent(options);
  }

  /** Connects with KUBECONFIG, the user's kubeconfig or the pod's service account. Throws CONFIG_INVALID if none is available. */
  static async connect(): Promise<KubernetesApi> {
    const library = await import('./client-library.ts');
    const config = new library.KubeConfig();
    config.loadFromDefault();
    if ((config.getCurrentCluster()?.server ?? ASSUMED_SERVER) === ASSUMED_SERVER) {
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: { en: 'No Kubernetes API server is configured', zh: '未配置 Kubernetes API 服务器' },
        remedy: {
          en: 'Mount a service account token into the pod, or set KUBECONFIG.',
          zh: '请把 service account 的 token 挂载到 pod 中，或设置 KUBECONFIG。',
        },
      });
    }
    return new KubernetesApi(library, config);
  }

  /**
   * Connects with one context of a kubeconfig. The returned client retries requests while the API server is throttling. In contrast, a
   * client from `connect` does not retry, because services use that client to renew a Lease, and must not miss the renewal deadline.
   */
  static async open(context: KubeContext, options: PluginOptions): Promise<KubernetesApi> {
    const library = await import('./client-library.ts');
    const config = new library.KubeConfig();
    const { name, cluster } = context;
    // `KubeUser` applies these settings, so they are not passed to the client library.
    const { exec: _exec, token: _token, 'token-file': _file, as: _as, ...user } = context.user;
    config.loadFromString(
      JSON.stringify({
        'current-context': name,
        contexts: [{ name, context: { cluster: 'chosen', user: 'chosen' } }],
        clusters: [{ name: 'chosen', cluster }],
        users: [{ name: 'chosen', user }],
      }),
    );
    return new KubernetesApi(library, config, { user: new KubeUser(context, options), signal: options.signal });
  }

  get context(): string {
    return this.#config.getCurrentContext();
  }

  get server(): string {
    return this.#config.getCurrentCluster()!.server;
  }

  /** Returns undefined when there is no such object. */
  async get<T>(path: string): Promise<T | undefined> {
    return await this.#send<T>('GET', path).catch(ignoreNotFound);
  }

  async list<T>(path: string): Promise<T[]> {
    return (await this.#send<{ items: T[] }>('GET', path)).items;
  }

  async create<T>(collection: string, object: object): Promise<T> {
    return await this.#send('POST', collection, object);
  }

  /** Fails with 409 unless the object still has the given `resourceVersion`. */
  async replace<T>(path: string, object: object): Promise<T> {
    return await this.#send('PUT', path, object);
  }

  /** Sends a JSON merge patch (RFC 7386). */
  async patch<T>(path: string, patch: object): Promise<T> {
    return await this.#send('PATCH', path, patch, 'application/merge-patch+json');
  }

  /** Server-side apply: creates the object or takes over the given fields. */
  async apply<T>(path: string, object: object): Promise<T> {
    const query = `?fieldManager=${FIELD_MANAGER}&force=true`;
    return await this.#send('PATCH', path + query, object, 'application/apply-patch+yaml');
  }

  /** Deletes an object and its dependents. A missing object is not an error. The call fails with 409 unless the preconditions hold. */
  async delete(path: string, preconditions?: { uid: string; resourceVersion: string }): Promise<void> {
    await this.#send('DELETE', path, { propagationPolicy: 'Background', preconditions }).catch(ignoreNotFound);
  }

  /** Returns an informer for a collection; it is not started. */
  informer<T extends KubernetesObject>(path: string): ListWatch<T> {
    const { ListWatch, Watch } = this.#library;
    const list = () => this.#send<KubernetesListObject<T>>('GET', path);
    const autoStart = false;
    return new ListWatch<T>(path, new Watch(this.#config), list, autoStart);
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
  }

  async #send<T>(method: string, path: string, body?: object, type = 'application/json'): Promise<T> {
    const content = body === undefined ? '' : JSON.stringify(body, exactNumbers);
    let answer = await this.#sendOnce({ method, path, type, content });
    // Only a client from `open` has a session, and so retries.
    for (let retries = 0; this.#session !== undefined && retries < RETRIES_MAX; retries++) {
      const waitMs = retryDelayMs(answer);
      if (waitMs === undefined) break;
      await systemClock.sleep(waitMs, this.#session.signal);
      answer = await this.#sendOnce({ method, path, type, content });
    }
    if (answer.status === 401) this.#session?.user.refused();
    const parsed = tryParseJson(answer.text) as { message?: string } | undefined;
    if (answer.status < 300 && parsed !== undefined) return parsed as T;
    throw new KubernetesError(answer.status, parsed?.message ?? `The API server answered with status ${answer.status}`);
  }

  async #sendOnce({
    method,
    path,
    type,
    content,
  }: Record<'method' | 'path' | 'type' | 'content', string>): Promise<Answer> {
    const { server, proxyUrl = '' } = this.#config.getCurrentCluster()!;
    const options: RequestOptions = { method, headers: { 'content-type': type, 'user-agent': FIELD_MANAGER } };
    try {
      // As in kubectl, no credentials are sent without TLS. They are fetched for each request, because tokens are rotated.
      if (!isPlain(server)) {
        await this.#config.applyToHTTPSOptions(options);
        Object.assign(options, withoutAddressAsName(options));
        await this.#session?.user.authorize(options);
      }
      // Only the client library's agent supports SOCKS proxies.
      if (proxyUrl === '' || isHttpProxy(proxyUrl)) options.agent = this.#agent;
      return await exchange(server + path, { ...options, signal: responseTimeout(TIMEOUT_MS) }, content);
    } catch (error) {
      if (error instanceof EtcdOpsError) throw error;
      // Remove any password from the error message, because an error about the proxy may quote the proxy's URL.
      const cause = (error instanceof Error ? error.message : String(error)).replaceAll(/\/\/[^\s/]*@/g, '//');
      throw new KubernetesError(0, `The API server does not answer: ${cause}`);
    }
  }
}

/**
 * Handles a `tls-server-name` that is an IP address, which Node 26 would reject. Like Go, this function checks the certificate against that
 * address, and sends no TLS server name.
 */
function withoutAddressAsName({ servername = '' }: RequestOptions): RequestOptions {
  if (isIP(servername) === 0) return {};
  return { servername: '', checkServerIdentity: (_host, certificate) => checkServerIdentity(servername, certificate) };
}

function isHttpProxy(url: string): boolean {
  return url.startsWith('http') && URL.canParse(url);
}

function isPlain(url: string): boolean {
  return url.startsWith('http:');
}

/** Returns the wait before a retry, or undefined if the server requested none. A 429 from a gateway may have no Retry-After header. */
function retryDelayMs({ status, retryAfter = '' }: Answer): number | undefined {
  const askedMs = /^\d+$/.test(retryAfter) ? Math.min(Number(retryAfter) * 1000, RETRY_AFTER_MS_MAX) : undefined;
  if (status === 429) return askedMs ?? 1000;
  return status >= 500 ? askedMs : undefined;
}

/** A JSON replacer for integers beyond 2^53, which decoded objects represent as bigint. */
function exactNumbers(_name: string, value: unknown): unknown {
  const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };
  return typeof value === 'bigint' ? rawJSON(value.toString()) : value;
}

function exchange(url: string, options: RequestOptions, content: string): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const sent = (isPlain(url) ? plainRequest : request)(url, options, (response) => {
      const { statusCode: status = 0, headers } = response;
      text(response).then((body) => resolve({ status, text: body, retryAfter: headers['retry-after'] }), reject);
    });
    sent.setHeader('content-length', Buffer.byteLength(content));
    sent.on('error', reject).end(content);
  });
}

function ignoreNotFound(error: unknown): undefined {
  if (isKubernetesError(error, 404)) return undefined;
  throw error;
}
