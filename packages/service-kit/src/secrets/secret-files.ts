import { mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, makeDirectories, monotonicMs, repeatEvery } from '@etcd-ops/core';
import { isKubernetesError, KubernetesApi } from '@etcd-ops/kubernetes/api';
import { systemClock, type Clock } from '../clock.ts';
import type { Logger } from '../logger.ts';
import { parseSecretPath, secretPath, secretsOf, type SecretReference } from './secret-reference.ts';
import { storeValues, type SecretValues } from './store-secret.ts';

export interface Secret {
  version: string;
  values: SecretValues;
}

/** Reads a Secret from the API server. Returns undefined if it does not exist. @throws KubernetesError */
export type ReadSecret = (reference: SecretReference) => Promise<Secret | undefined>;

export interface SecretFilesOptions {
  /** The directory in which the values of Kubernetes Secrets are written as files. Without it, references to Secrets are refused. */
  directory: string | undefined;
  logger: Logger;
  refreshMs?: number | undefined;
  clock?: Clock;
  read?: ReadSecret;
}

interface ResolveOptions {
  /** Whether to read the Secret now instead of using the cached files. */
  isFresh?: boolean;
  /** Keeps the Secret's local files even if no cluster configuration refers to the Secret. */
  isTransient?: boolean;
  /** Keeps the Secret's local files for this long, even if no cluster configuration refers to the Secret. */
  keepMs?: number;
  /** The provider of the store, if the Secret holds a store's credentials. */
  provider?: string;
}

interface CachedSecret {
  reference: SecretReference;
  /** The resourceVersion and the folder of the files, once they are written. */
  written?: { version: string; folder: string } | undefined;
  /** Whether the local files are kept for as long as the Secret exists, even if no cluster configuration refers to the Secret. */
  isTransient: boolean;
  /** Until when the files are kept, by the monotonic clock. */
  keptUntilMs?: number;
  /** The read in progress, which concurrent callers share. */
  reading?: Promise<void> | undefined;
}

const REFRESH_MS = 10_000;
/** The pause between two reads, so that even a process with a thousand Secrets reads only ten per second. */
const READ_PAUSE_MS = 100;

export async function readSecret(
  api: KubernetesApi,
  { namespace, name }: SecretReference,
): Promise<Secret | undefined> {
  const path = `/api/v1/namespaces/${namespace}/secrets/${name}`;
  const found = await api.get<{ metadata: { resourceVersion: string }; data?: Record<string, string> }>(path);
  if (found === undefined) return undefined;
  const values = Object.entries(found.data ?? {}).map(([key, value]) => [key, Buffer.from(value, 'base64')] as const);
  return { version: found.metadata.resourceVersion, values: new Map(values) };
}

/**
 * Turns references to Kubernetes Secrets into files, as a kubelet does for a volume. A Secret is read when this process first uses it, and
 * is then polled. The etcd and store clients detect changed files. Polling is needed because the service has permission to read only
 * specific Secrets, and so cannot watch them all with one request. While the API server is unreachable, the files are kept.
 */
export class SecretFiles implements AsyncDisposable {
  readonly #options: SecretFilesOptions;
  /** The cached Secrets, keyed by `relativeSecretPath`. */
  readonly #cache = new Map<string, CachedSecret>();
  #root: Promise<string> | undefined;
  #api: KubernetesApi | undefined;

  constructor(options: SecretFilesOptions) {
    this.#options = options;
  }

  get isEnabled(): boolean {
    return this.#options.directory !== undefined;
  }

  /**
   * Returns the local path for a reference to a Secret. Any other path is returned unchanged.
   * @throws EtcdOpsError SECRET_UNREADABLE, STORE_CREDENTIALS, CONFIG_INVALID
   */
  async resolve(
    path: string,
    { isFresh = false, isTransient = false, keepMs, provider }: ResolveOptions = {},
  ): Promise<string> {
    const parsed = parseSecretPath(path);
    if (parsed === undefined) return path;
    const reference = { ...parsed, provider };
    if (!this.isEnabled) {
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: {
          en: `The cluster refers to ${path}, but this process is not configured to read Kubernetes Secrets`,
          zh: `集群引用了 ${path}，但此进程未配置为读取 Kubernetes Secret`,
        },
        remedy: {
          en: 'Set ETCD_OPS_SECRETS_DIR for the service. The Helm chart sets this environment variable when operator.enabled is true.',
          zh: '请为该服务设置 ETCD_OPS_SECRETS_DIR；chart 在 operator.enabled 时会自动设置。',
        },
      });
    }
    const relativePath = relativeSecretPath(reference);
    const cached = this.#cache.get(relativePath) ?? { reference, isTransient };
    this.#cache.set(relativePath, cached);
    if (keepMs !== undefined) cached.keptUntilMs = monotonicMs(this.#options.clock ?? systemClock) + keepMs;
    if (isFresh || cached.written === undefined) await this.#refresh(relativePath, cached);
    return join(await this.#rootFolder(), relativePath, reference.key ?? '');
  }

  /**
   * Keeps the local files of the Secrets up to date until the signal is aborted. It removes the files that no cluster refers to, but one
   * period later, because the services still write to the repository of a cluster that has just been removed.
   */
  async run(clusters: () => readonly ClusterSpec[], signal: AbortSignal): Promise<void> {
    const { clock = systemClock, refreshMs = REFRESH_MS, logger } = this.#options;
    let referenced = new Set<string>();
    const refreshAll = async (): Promise<void> => {
      const known = [...this.#cache];
      if (known.length === 0) return;
      const referencedBefore = referenced;
      referenced = new Set(clusters().flatMap((spec) => Object.values(secretsOf(spec)).flat().map(relativeSecretPath)));
      for (const [relativePath, cached] of known) {
        if (signal.aborted) return;
        // A Secret that has only just lost its last reference is left alone for one more period.
        if (referencedBefore.has(relativePath) && !referenced.has(relativePath)) continue;
        const hadFiles = cached.written !== undefined;
        const isKeptAnyway = cached.isTransient || monotonicMs(clock) < (cached.keptUntilMs ?? -Infinity);
        try {
          const isNeeded = referenced.has(relativePath) || (isKeptAnyway && hadFiles);
          await (isNeeded ? this.#refresh(relativePath, cached) : this.#drop(relativePath));
        } catch (error) {
          const isKept = cached.written !== undefined;
          // Only a Secret that a cluster was using is logged. If it never had files, the caller of `resolve` has received the error.
          if (hadFiles && referenced.has(relativePath)) logger.warn('secret-unreadable', { error, isKept });
        }
        await clock.sleep(READ_PAUSE_MS, signal).catch(() => undefined);
      }
    };
    if (this.isEnabled) await repeatEvery(refreshAll, { everyMs: refreshMs, signal, clock });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#api?.[Symbol.dispose]();
    if (this.#root !== undefined) await rm(await this.#root, { recursive: true, force: true });
  }

  /** Returns this process's own subdirectory, because the processes of one pod may share the directory. */
  #rootFolder(): Promise<string> {
    const { directory = '' } = this.#options;
    return (this.#root ??= makeDirectories(directory, 0o700).then(() => mkdtemp(join(directory, 'p'))));
  }

  #refresh(relativePath: string, cached: CachedSecret): Promise<void> {
    return (cached.reading ??= this.#readAndWrite(relativePath, cached).finally(() => (cached.reading = undefined)));
  }

  async #readAndWrite(relativePath: string, cached: CachedSecret): Promise<void> {
    const { reference } = cached;
    let secret: Secret | undefined;
    try {
      secret = await this.#read(reference);
    } catch (error) {
      if (!isKubernetesError(error)) throw error;
      // A 403 means that this service may no longer read the Secret, so it must also stop using the values that it read earlier.
      if (error.status === 403) await this.#removeFiles(cached);
      throw unreadable(reference, error.message);
    }
    if (secret === undefined) {
      await this.#removeFiles(cached);
      throw unreadable(reference, 'it does not exist');
    }
    const before = cached.written;
    if (secret.version === before?.version) return;
    const { namespace, name, key: wantedKey, provider = '' } = reference;
    // A reference without a key is for a store, and gets only the values that the store's provider needs.
    const values =
      wantedKey === undefined ? storeValues(provider, secret.values, `${namespace}/${name}`) : secret.values;
    const link = join(await this.#rootFolder(), relativePath);
    await makeDirectories(dirname(link));
    const folder = await mkdtemp(`${link}_`);
    for (const [key, value] of values) await writeFile(join(folder, key), value, { mode: 0o600 });
    // Switch to the new files by renaming a single symlink. All files then change at once, so a certificate is never paired with the
    // private key of a different certificate.
    await symlink(basename(folder), `${folder}_link`);
    await rename(`${folder}_link`, link);
    cached.written = { version: secret.version, folder };
    if (before === undefined) return;
    await rm(before.folder, { recursive: true, force: true });
    this.#options.logger.info('secret-changed', { reference: secretPath({ namespace, name }) });
  }

  async #read(reference: SecretReference): Promise<Secret | undefined> {
    const { read } = this.#options;
    if (read !== undefined) return await read(reference);
    const api = this.#api ?? (await KubernetesApi.connect());
    return await readSecret((this.#api ??= api), reference);
  }

  /** Removes a Secret's files and forgets it, unless a caller of `resolve` is reading it or has just written new files. */
  async #drop(relativePath: string): Promise<void> {
    const cached = this.#cache.get(relativePath);
    if (cached === undefined || cached.reading !== undefined) return;
    await this.#removeFiles(cached);
    if (cached.written === undefined && cached.reading === undefined) this.#cache.delete(relativePath);
  }

  async #removeFiles(cached: CachedSecret): Promise<void> {
    const { written } = cached;
    cached.written = undefined;
    // Remove the folder with the files, but not the symlink that points to it. The symlink may have been replaced in the meantime by one
    // that is in use.
    if (written !== undefined) await rm(written.folder, { recursive: true, force: true });
  }
}

/** Returns `values/<namespace>/<name>` for a reference with a key, and `store<provider>/<namespace>/<name>` for a store's credentials. */
function relativeSecretPath({ namespace, name, key, provider = '' }: SecretReference): string {
  return join(key === undefined ? `store${provider}` : 'values', namespace, name);
}

function unreadable({ namespace, name }: SecretReference, why: string): EtcdOpsError {
  return new EtcdOpsError('SECRET_UNREADABLE', { message: `The Secret ${namespace}/${name} cannot be read: ${why}` });
}
