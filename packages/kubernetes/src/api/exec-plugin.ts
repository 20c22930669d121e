import { once } from 'node:events';
import { isatty } from 'node:tty';
import { EtcdOpsError, readBounded, ResponseTimer, spawnChild, tryParseJson, type LocalizedText } from '@etcd-ops/core';
import { z } from 'zod';
import type { ExecConfig, KubeContext } from './kubeconfig.ts';

const OUTPUT_BYTES_MAX = 1024 * 1024;
const STDERR_SHOWN_MAX = 500;
/** The timeout of a credential plugin in a non-interactive process, where it could otherwise wait for a login forever. */
const UNATTENDED_MS_MAX = 60_000;
/** The name of the kubeconfig cluster extension whose contents are passed to the plugin. */
const EXTENSION = 'client.authentication.k8s.io/exec';

const outputSchema = z.object({
  status: z.object({
    token: z.string().nullish(),
    clientCertificateData: z.string().nullish(),
    clientKeyData: z.string().nullish(),
    expirationTimestamp: z.string().nullish(),
  }),
});

export type PluginCredential = z.output<typeof outputSchema>['status'];

export interface PluginOptions {
  /** True if a user started this process interactively. The plugin may then write to standard error and read from the terminal. */
  isAttended: boolean;
  /** The environment variables of this process. */
  environment: NodeJS.ProcessEnv;
  signal?: AbortSignal | undefined;
}

/**
 * Runs the credential plugin of a kubeconfig as client-go does (`plugin/pkg/client/auth/exec/exec.go`). The Kubernetes client library's own
 * support for plugins is not used, for two reasons. The library passes neither KUBERNETES_EXEC_INFO nor the terminal to the plugin, and it
 * starts the plugin separately for each waiting request.
 */
export class ExecPlugin {
  readonly #exec: ExecConfig;
  readonly #cluster: KubeContext['cluster'];
  readonly #options: PluginOptions;
  #cached: PluginCredential | undefined;
  #running: Promise<PluginCredential> | undefined;

  constructor(exec: ExecConfig, cluster: KubeContext['cluster'], options: PluginOptions) {
    this.#exec = exec;
    this.#cluster = cluster;
    this.#options = options;
  }

  /** @throws EtcdOpsError KUBERNETES_FAILED, CANCELLED. */
  async credential(): Promise<PluginCredential> {
    // A credential without an expiry date never expires, because a comparison with NaN is false.
    const hasExpired = Date.parse(this.#cached?.expirationTimestamp ?? '') <= Date.now();
    if (this.#cached !== undefined && !hasExpired) return this.#cached;
    // Concurrent requests share one run of the plugin.
    this.#running ??= this.#run().finally(() => (this.#running = undefined));
    return (this.#cached = await this.#running);
  }

  /** Drops the cached credential after the API server has rejected it, so that the next request runs the plugin again. */
  forget(): void {
    this.#cached = undefined;
  }

  async #run(): Promise<PluginCredential> {
    const { interactiveMode, apiVersion = 'client.authentication.k8s.io/v1beta1', provideClusterInfo } = this.#exec;
    const interactive = interactiveMode !== 'Never' && this.#options.isAttended && isatty(0);
    if (interactiveMode === 'Always' && !interactive) {
      throw this.#failure({
        en: 'needs a terminal (interactiveMode: Always)',
        zh: '需要终端（interactiveMode: Always）',
      });
    }
    const spec = { interactive, cluster: provideClusterInfo ? await clusterInfo(this.#cluster) : undefined };
    const output = await this.#spawnPlugin(JSON.stringify({ kind: 'ExecCredential', apiVersion, spec }), interactive);
    const status = outputSchema.safeParse(tryParseJson(output)).data?.status;
    if (status?.token || (status?.clientCertificateData && status.clientKeyData)) return status;
    throw this.#failure({
      en: 'did not print an ExecCredential with a token, or with a certificate and its key',
      zh: '没有输出带有 token 或证书及其私钥的 ExecCredential',
    });
  }

  /** Starts the plugin with `info` in KUBERNETES_EXEC_INFO, and returns its standard output. */
  async #spawnPlugin(info: string, interactive: boolean): Promise<string> {
    const { command, args, env, installHint = '' } = this.#exec;
    const { isAttended, environment, signal } = this.#options;
    const pluginEnvironment = Object.fromEntries(env.map(({ name, value = '' }) => [name, value]));
    const variables = { ...environment, ...pluginEnvironment, KUBERNETES_EXEC_INFO: info };
    const child = spawnChild(command, args, {
      env: variables,
      stdio: [interactive ? 'inherit' : 'ignore', 'pipe', isAttended ? 'inherit' : 'pipe'],
      ...(signal && { signal }),
    });
    using _limit = isAttended ? undefined : new ResponseTimer(() => child.kill(), UNATTENDED_MS_MAX);
    let [output, stderrTail] = ['', ''];
    child.stdout!.setEncoding('utf8').on('data', (chunk: string) => {
      if (output.length > OUTPUT_BYTES_MAX) child.kill();
      else output += chunk;
    });
    child.stderr
      ?.setEncoding('utf8')
      .on('data', (chunk: string) => (stderrTail = (stderrTail + chunk).slice(-STDERR_SHOWN_MAX)));
    // If the plugin was killed, close its pipes. A program that the plugin started could otherwise keep them open.
    child.once('exit', (code) => code === null && child.stdio.forEach((stream) => stream?.destroy()));
    const [code, killedBy] = (await once(child, 'close').catch((error: unknown) => {
      if (signal?.aborted === true) throw new EtcdOpsError('CANCELLED', { message: `${command} was cancelled` });
      const { code: reason } = error as NodeJS.ErrnoException;
      const hint = installHint === '' ? '' : `. ${installHint.trim()}`;
      throw this.#failure({ en: `cannot be started (${reason})${hint}`, zh: `无法启动（${reason}）${hint}` });
    })) as [number | null, string | null];
    if (code === 0) return output;
    const exitDescription = `${code ?? killedBy}${stderrTail.trim() === '' ? '' : `: ${stderrTail.trim()}`}`;
    throw this.#failure({ en: `exited with ${exitDescription}`, zh: `异常退出：${exitDescription}` });
  }

  #failure({ en, zh }: LocalizedText): EtcdOpsError {
    const { command } = this.#exec;
    return new EtcdOpsError('KUBERNETES_FAILED', {
      message: {
        en: `The credential plugin ${command} of the kubeconfig ${en}`,
        zh: `kubeconfig 的凭证插件 ${command} ${zh}`,
      },
    });
  }
}

/** Returns the cluster's settings in the form that a plugin with `provideClusterInfo` expects. */
async function clusterInfo(cluster: KubeContext['cluster']): Promise<object> {
  const file = cluster['certificate-authority'];
  return {
    server: cluster.server,
    'tls-server-name': cluster['tls-server-name'],
    'insecure-skip-tls-verify': cluster['insecure-skip-tls-verify'] || undefined,
    'certificate-authority-data':
      cluster['certificate-authority-data'] ?? (file && (await readBounded(file, OUTPUT_BYTES_MAX)).toString('base64')),
    'proxy-url': cluster['proxy-url'],
    config: cluster.extensions.find(({ name }) => name === EXTENSION)?.extension ?? null,
  };
}
