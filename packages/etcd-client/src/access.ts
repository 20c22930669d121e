import { EtcdOpsError, type LocalizedText, type RecordedCluster } from '@etcd-ops/core';
import { withoutIpv4Brackets } from '@etcd-ops/core/addresses';
import { routeOf } from './routes.ts';

export const CONNECT_TIMEOUT_DEFAULT_MS = 5_000;
export const REQUEST_TIMEOUT_DEFAULT_MS = 10_000;

/** Connection settings of a cluster. Contains a secret only when `auth.password` is used. */
export interface EtcdAccess {
  /** `host:port`, or with `http://` or `https://`. Without a scheme: https when TLS files are given, else http. */
  endpoints: string[];
  /** The members recorded in the backups. They are the fallback when the endpoints do not lead to the cluster. */
  recorded?: RecordedCluster | undefined;
  tls?: EtcdTlsAccess;
  /** Credential for capture: read access to the whole key space. Also used for maintenance calls when `maintenanceAuth` is not set. */
  auth?: EtcdAuth;
  /**
   * Credential for snapshots, HashKV, defragmentation and auth status: a user with the role `root`. If it is the only one, it is used for
   * every call.
   */
  maintenanceAuth?: EtcdAuth;
  /** Timeout for the first connection to a member; default 5 s. */
  connectTimeoutMs?: number;
  /** Timeout for calls that etcd answers at once; default 10 s. */
  requestTimeoutMs?: number;
  /** Called for problems that do not stop a call but need attention: new TLS files that cannot be used, an endpoint of another cluster. */
  onWarning?: ((error: EtcdOpsError) => void) | undefined;
}

export interface EtcdTlsAccess {
  /** PEM; default: the CAs that Node.js trusts. */
  caFile?: string;
  /** PEM; with `keyFile`. */
  certFile?: string;
  keyFile?: string;
  /** Accepts any server certificate. Default false. */
  insecureSkipVerify?: boolean;
}

export interface EtcdAuth {
  username: string;
  password?: string;
  /** Read again at each login. A byte-order mark and one final line end are not part of the password. */
  passwordFile?: string;
}

export interface EtcdAddress {
  /** As the user wrote it, for messages. */
  endpoint: string;
  /** `host:port`. */
  target: string;
  secure: boolean;
  /** The local socket to connect to instead, if the address is reached through a tunnel (see `routes.ts`). */
  socketPath?: string;
}

/** @throws EtcdOpsError CONFIG_INVALID naming the endpoint. */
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
        en: 'The etcd endpoint with a password in it is refused; use the auth settings',
        zh: 'etcd 的 endpoint 中不能带密码；请使用认证设置',
      },
    });
  }
  if (url.pathname !== '/' || url.search !== '' || url.hash !== '') {
    throw invalid(endpoint, { en: 'must end after the port', zh: '在端口之后不能再有内容' });
  }
  // The URL parser drops the scheme's default port, even when it was written out.
  const port = url.port === '' ? (url.protocol === 'https:' ? '443' : '80') : url.port;
  const target = `${url.hostname}:${port}`;
  const route = routeOf(url.href);
  if (route !== undefined) return { endpoint, target, secure: false, socketPath: route.socketPath };
  return { endpoint, target, secure: url.protocol === 'https:' };
}

function invalid(endpoint: string, rule: LocalizedText, cause?: unknown): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message: { en: `The etcd endpoint ${endpoint} ${rule.en}`, zh: `etcd 的 endpoint ${endpoint} ${rule.zh}` },
    cause,
  });
}
