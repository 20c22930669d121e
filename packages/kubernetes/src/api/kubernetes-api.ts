import { Agent, request, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { EtcdOpsError, type LocalizedText } from '@etcd-ops/core';
import type { KubeConfig, KubernetesListObject, KubernetesObject, ListWatch } from '@kubernetes/client-node';
import type * as clientLibrary from './client-library.ts';

const TIMEOUT_MS = 15_000;
const SOCKETS_MAX = 16;
/** What the library assumes when it finds neither a kubeconfig nor a service account. */
const ASSUMED_SERVER = 'http://localhost:8080';
const FIELD_MANAGER = 'etcd-ops';

/** A refusal of the API server, or with status 0 no answer. */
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

type Library = typeof clientLibrary;

/**
 * Requests to the API server, with the configuration and credentials of the client library. The library's own requests open a TLS
 * connection each (`createDispatcher` in its config.ts, 2.0), so these go through one agent that keeps them open.
 * All methods throw KubernetesError.
 */
export class KubernetesApi implements Disposable {
  readonly #library: Library;
  readonly #config: KubeConfig;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: SOCKETS_MAX, timeout: 60_000 });

  private constructor(library: Library, config: KubeConfig) {
    this.#library = library;
    this.#config = config;
  }

  /** Uses KUBECONFIG, the user's kubeconfig or the pod's service account. @throws EtcdOpsError CONFIG_INVALID without any. */
  static async connect(): Promise<KubernetesApi> {
    const library = await import('./client-library.ts');
    const config = new library.KubeConfig();
    config.loadFromDefault();
    if ((config.getCurrentCluster()?.server ?? ASSUMED_SERVER) === ASSUMED_SERVER) {
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: { en: 'No API server of Kubernetes is known', zh: '不知道 Kubernetes API 服务器的地址' },
        remedy: {
          en: 'Mount the token of a service account into the pod, or set KUBECONFIG.',
          zh: '请把 service account 的 token 挂载到 pod 中，或设置 KUBECONFIG。',
        },
      });
    }
    return new KubernetesApi(library, config);
  }

  /** Uses one context of a kubeconfig, by default its current one. @throws EtcdOpsError CONFIG_INVALID */
  static async fromFile(path: string, context?: string): Promise<KubernetesApi> {
    const library = await import('./client-library.ts');
    const config = new library.KubeConfig();
    const invalid = (problem: LocalizedText, remedy: LocalizedText): EtcdOpsError =>
      new EtcdOpsError('CONFIG_INVALID', {
        message: { en: `The kubeconfig ${path} ${problem.en}`, zh: `kubeconfig ${path} ${problem.zh}` },
        remedy,
      });
    try {
      config.loadFromFile(path);
    } catch (error) {
      // The parser's error would quote the file, with its credentials.
      const { code } = error as NodeJS.ErrnoException;
      throw invalid(
        {
          en: `cannot be read: ${code ?? 'it is no valid kubeconfig'}`,
          zh: `无法读取：${code ?? '它不是有效的 kubeconfig'}`,
        },
        {
          en: 'Name a file with which `kubectl --kubeconfig` works.',
          zh: '请指定 `kubectl --kubeconfig` 可以使用的文件。',
        },
      );
    }
    if (context !== undefined) config.setCurrentContext(context);
    if (config.getCurrentCluster()?.server.startsWith('https://') !== true) {
      const known = config.getContexts().map(({ name }) => name);
      throw invalid(
        {
          en: `names no API server with https for the context "${config.getCurrentContext() ?? ''}"`,
          zh: `没有为 context "${config.getCurrentContext() ?? ''}" 指定 https 的 API 服务器`,
        },
        {
          en: `Choose one with --context; it has ${known.join(', ') || 'none'}.`,
          zh: `请用 --context 选择；现有：${known.join('、') || '无'}。`,
        },
      );
    }
    return new KubernetesApi(library, config);
  }

  get context(): string {
    return this.#config.getCurrentContext();
  }

  get server(): string {
    return this.#config.getCurrentCluster()!.server;
  }

  /** Returns undefined when there is no such object. */
  async get<T>(path: string): Promise<T | undefined> {
    return await this.#send<T>('GET', path).catch(unlessMissing);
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

  /** A merge patch (RFC 7386). */
  async patch<T>(path: string, patch: object): Promise<T> {
    return await this.#send('PATCH', path, patch, 'application/merge-patch+json');
  }

  /** Server-side apply: creates the object or takes over the given fields. */
  async apply<T>(path: string, object: object): Promise<T> {
    const query = `?fieldManager=${FIELD_MANAGER}&force=true`;
    return await this.#send('PATCH', path + query, object, 'application/apply-patch+yaml');
  }

  /** A missing object is no error. What the object owns is deleted with it. */
  async delete(path: string): Promise<void> {
    await this.#send('DELETE', path, { propagationPolicy: 'Background' }).catch(unlessMissing);
  }

  /** Returns an informer for a collection; it is not started. */
  informer<T extends KubernetesObject>(path: string): ListWatch<T> {
    const { ListWatch, Watch } = this.#library;
    const list = () => this.#send<KubernetesListObject<T>>('GET', path);
    return new ListWatch<T>(path, new Watch(this.#config), list, false);
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
  }

  async #send<T>(method: string, path: string, body?: object, type = 'application/json'): Promise<T> {
    const { server, proxyUrl } = this.#config.getCurrentCluster()!;
    const options: RequestOptions = { method, headers: { 'content-type': type, 'user-agent': FIELD_MANAGER } };
    const content = body === undefined ? '' : JSON.stringify(body, exactNumbers);
    let answer: { status: number; text: string };
    try {
      // For each request, because tokens of service accounts are rotated.
      await this.#config.applyToHTTPSOptions(options);
      if (proxyUrl === undefined) options.agent = this.#agent;
      answer = await exchange(server + path, { ...options, signal: AbortSignal.timeout(TIMEOUT_MS) }, content);
    } catch (error) {
      const cause = error instanceof Error ? error.message : String(error);
      throw new KubernetesError(0, `The API server does not answer: ${cause}`);
    }
    const parsed = parse(answer.text);
    if (answer.status < 300 && parsed !== undefined) return parsed as T;
    throw new KubernetesError(answer.status, parsed?.message ?? `The API server answered with status ${answer.status}`);
  }
}

/** Stored objects have whole numbers beyond 2^53 as bigint. */
function exactNumbers(_name: string, value: unknown): unknown {
  const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };
  return typeof value === 'bigint' ? rawJSON(value.toString()) : value;
}

function exchange(url: string, options: RequestOptions, content: string): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const sent = request(url, options, (response) => {
      text(response).then((whole) => resolve({ status: response.statusCode ?? 0, text: whole }), reject);
    });
    sent.setHeader('content-length', Buffer.byteLength(content));
    sent.on('error', reject).end(content);
  });
}

/** The parser's error is dropped, because it would quote the text, which may be that of a Secret. */
function parse(json: string): { message?: string } | undefined {
  try {
    return JSON.parse(json) as { message?: string };
  } catch {
    return undefined;
  }
}

function unlessMissing(error: unknown): undefined {
  if (isKubernetesError(error, 404)) return undefined;
  throw error;
}
