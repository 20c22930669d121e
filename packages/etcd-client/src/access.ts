import { EtcdOpsError, type LocalizedText, type RecordedCluster } from '@etcd-ops/core';
import { withoutIpv4Brackets } from '@etcd-ops/core/addresses';
import { routeOf } from './routes.ts';

export const CONNECT_TIMEOUT_DEFAULT_MS = 5_000;
export const REQUEST_TIMEOUT_DEFAULT_MS = 10_000;

/** The connection settings of a cluster. They contain a secret only if `auth.password` is set. */
export interface EtcdAccess {
  /** Each is `host:port`, optionally with `http://` or `https://`. The default is https if TLS files are given, and http otherwise. */
  endpoints: string[];
  /** The members recorded in the backups. They are the fallback if the cluster cannot be reached through `endpoints`. */
  recorded?: RecordedCluster | undefined;
  tls?: EtcdTlsAccess;
  /** The etcd user that captures changes. It must be able to read all keys. Without `maintenanceAuth`, it also does maintenance. */
  auth?: EtcdAuth;
  /**
   * The etcd user for snapshots, HashKV, defragmentation and auth status. It needs the role `root`. If `auth` is not set, this user makes
   * every call.
   */
  maintenanceAuth?: EtcdAuth;
  /** Timeout for the first connection to a member; default 5 s. */
  connectTimeoutMs?: number;
  /** Timeout for calls that etcd answers at once; default 10 s. */
  requestTimeoutMs?: number;
  /** Called for problems that do not fail a call, such as unusable new TLS files, or an endpoint that belongs to another cluster. */
  onWarning?: ((error: EtcdOpsError) => void) | undefined;
}

export interface EtcdTlsAccess {
  /** Path of the CA certificates in PEM format. The default is the CAs that Node.js trusts. */
  caFile?: string;
  /** Path of the client certificate in PEM format. It requires `keyFile`. */
  certFile?: string;
  keyFile?: string;
  /** Accepts any server certificate. Default false. */
  insecureSkipVerify?: boolean;
}

export interface EtcdAuth {
  username: string;
  password?: string;
  /** Path of a file with the password, which is read again at each login. A byte-order mark and one trailing newline are ignored. */
  passwordFile?: string;
}

export interface EtcdAddress {
  /** The endpoint as the user wrote it, for use in messages. */
  endpoint: string;
  /** `host:port`. */
  target: string;
  secure: boolean;
  /** The local socket to connect to instead, if the address is reached through a tunnel (see `routes.ts`). */
  socketPath?: string;
}

/** Parses an endpoint, and decides whether it uses TLS. Throws CONFIG_INVALID with the endpoint's name. */
export function parseEndpoint(endpoint: string, tls: EtcdTlsAccess | undefined): EtcdAddress {
  const secureByDefault =
    tls !== undefined && Object.values(tls).some((value) => value !== undefined && value !== false);
  const hasScheme = endpoint.includes('://');
  let url: URL;
  try {
    url = new URL(withoutIpv4Brackets(hasScheme ? endpoint : `${secureByDefault ? 'https' : 'http'}://${endpoint}`));
  } catch (error) {
    throw invalid(endpoint, { en: 'is not host:port or a URL', zh: '既不是 host:port，也不是 URL' }, error);
  }
  if (url.protocol !== 'http:' && url.protocol !== 'https:') {
    throw invalid(endpoint, { en: 'must begin with http:// or https://', zh: '必须以 http:// 或 https:// 开头' });
  }
  if (url.username !== '' || url.password !== '') {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: 'An etcd endpoint must not contain a password; give the user and the password in their own settings instead',
        zh: 'etcd 的 endpoint 中不能带密码；请使用认证设置',
      },
    });
  }
  if (url.pathname !== '/' || url.search !== '' || url.hash !== '') {
    throw invalid(endpoint, { en: 'must not have anything after the port', zh: '在端口之后不能再有内容' });
  }
  // The URL parser drops the scheme's default port, even when it was written out.
  const port = url.port === '' ? (url.protocol === 'https:' ? '443' : '80') : url.port;
  const target = `${url.hostname}:${port}`;
  const route = routeOf(url.href);
  // A routed address is reached through the local socket of a tunnel, without TLS.
  if (route !== undefined) return { endpoint, target, secure: false, socketPath: route.socketPath };
  return { endpoint, target, secure: url.protocol === 'https:' };
}

function invalid(endpoint: string, rule: LocalizedText, cause?: unknown): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message: { en: `The etcd endpoint ${endpoint} ${rule.en}`, zh: `etcd 的 endpoint ${endpoint} ${rule.zh}` },
    cause,
  });
}
