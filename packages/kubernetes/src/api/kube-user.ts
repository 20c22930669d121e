import type { OutgoingHttpHeaders } from 'node:http';
import type { RequestOptions } from 'node:https';
import { decodeToken, EtcdOpsError, NotTextError, readBounded } from '@etcd-ops/core';
import { ExecPlugin, type PluginOptions } from './exec-plugin.ts';
import { KUBECONFIG_REMEDY, type KubeContext } from './kubeconfig.ts';

const TOKEN_BYTES_MAX = 1024 * 1024;

/** Applies the settings of a kubeconfig user that client-go supports but the client library ignores. */
export class KubeUser {
  readonly #user: KubeContext['user'];
  readonly #plugin: ExecPlugin | undefined;

  constructor({ cluster, user }: KubeContext, options: PluginOptions) {
    this.#user = user;
    // Like client-go, do not run the credential plugin if the kubeconfig user also has another kind of credential.
    const otherCredential =
      user.token ?? user.tokenFile ?? user.username ?? user['client-certificate'] ?? user['client-certificate-data'];
    this.#plugin = user.exec && otherCredential === undefined ? new ExecPlugin(user.exec, cluster, options) : undefined;
  }

  /** Adds the user's client certificate, token and impersonation headers to the options of a request. */
  async authorize(options: RequestOptions): Promise<void> {
    const credential = await this.#plugin?.credential();
    const { clientCertificateData: cert, clientKeyData: key } = credential ?? {};
    if (cert && key) Object.assign(options, { cert, key });
    const token = credential?.token || (await this.#token());
    const authorization = token === undefined ? {} : { Authorization: `Bearer ${token}` };
    options.headers = { ...(options.headers as OutgoingHttpHeaders), ...authorization, ...this.#impersonation() };
  }

  /** Call this when the API server has answered 401, so that the credential is renewed. */
  refused(): void {
    this.#plugin?.forget();
  }

  /** Returns the bearer token. The token file takes precedence over `token`, and is read for each request because its token is rotated. */
  async #token(): Promise<string | undefined> {
    const { token, tokenFile } = this.#user;
    if (tokenFile === undefined) return token;
    try {
      return decodeToken(await readBounded(tokenFile, TOKEN_BYTES_MAX));
    } catch (cause) {
      if (cause instanceof NotTextError) {
        throw cause.inFile({
          en: `The tokenFile ${tokenFile} of the kubeconfig`,
          zh: `kubeconfig 的 tokenFile ${tokenFile}`,
        });
      }
      if (token !== undefined) return token;
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: {
          en: `The tokenFile ${tokenFile} of the kubeconfig cannot be read`,
          zh: `无法读取 kubeconfig 的 tokenFile ${tokenFile}`,
        },
        remedy: KUBECONFIG_REMEDY,
        cause,
      });
    }
  }

  /** Returns one header for each group and extra value. Source: "User impersonation" in Kubernetes' "Authenticating" page. */
  #impersonation(): OutgoingHttpHeaders {
    const { as, 'as-uid': uid, 'as-groups': groups, 'as-user-extra': extra } = this.#user;
    if (as === undefined) return {};
    const extras = Object.entries(extra ?? {}).map(
      ([name, values]) => [`Impersonate-Extra-${encodeURIComponent(name)}`, values] as const,
    );
    const headers = [
      ['Impersonate-User', [as]],
      ['Impersonate-Uid', uid === undefined ? [] : [uid]],
      ['Impersonate-Group', groups],
      ...extras,
    ] as const;
    // Node.js sends each character of a header as one byte, so UTF-8 text must be converted to latin1 first.
    const asHeaderValue = (value: string): string => Buffer.from(value).toString('latin1');
    return Object.fromEntries(
      headers.filter(([, values]) => values.length > 0).map(([name, values]) => [name, values.map(asHeaderValue)]),
    );
  }
}
