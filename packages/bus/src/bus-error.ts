import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { ErrorCode, NatsError } from 'nats';
import { adviseHigherLimit } from './storage-limit.ts';

/** OpenSSL's messages for a certificate from an unknown CA. */
const UNKNOWN_ISSUER = /unable to verify the first certificate|unable to get local issuer|self.signed certificate/;

/** JetStream error codes that need different handling. Source: nats-server server/errors.json. */
export const API_ERROR = {
  /** There are too few nodes for the requested replicas, or the leader has not yet received a heartbeat from every node. */
  noPeers: 10005,
  jetStreamUnavailable: 10008,
  consumerNotFound: 10014,
  insufficientResources: 10023,
  messageNotFound: 10037,
  insufficientStorage: 10047,
  invalidStream: 10052,
  streamNameInUse: 10058,
  streamNotFound: 10059,
  wrongLastSequence: 10071,
  replicasNotSupported: 10074,
  /**
   * Another write to the same subject is still in flight, so the server cannot decide a compare-and-set yet. Only nats-server 2.11 and
   * newer sends this code, for replicated streams. Source: server/jetstream_batching.go.
   */
  writeInFlight: 10164,
  /** The message was not stored: its subject is occupied, the stream is full, or the write failed. Only the error text says which. */
  storeFailed: 10077,
  consumerExists: 10148,
} as const;

/**
 * Returns the JetStream error code of an error from the NATS client. The client's own `code` is too coarse: it is "503" for an occupied
 * subject, a full stream, a request without a responder, and a server without JetStream.
 */
export function apiErrorCode(error: unknown): number | undefined {
  return error instanceof NatsError ? error.api_error?.err_code : undefined;
}

/** True when the server certainly refused the request. After any other error (timeout, disconnect, 10008) the outcome is unknown. */
export function isDefiniteRefusal(error: unknown): boolean {
  if (error instanceof NatsError && error.isPermissionError()) return true;
  const code = apiErrorCode(error);
  return code !== undefined && code !== API_ERROR.jetStreamUnavailable;
}

/** Returns whether a NATS call failed because the NATS user is missing a permission. */
export function isNotPermitted(error: unknown): boolean {
  return isEtcdOpsError(error) && error.cause instanceof NatsError && error.cause.isPermissionError();
}

/** Returns whether a NATS call failed because a stream or bucket does not exist. */
export function isStreamMissing(error: unknown): boolean {
  return isEtcdOpsError(error) && isApiError(error.cause, API_ERROR.streamNotFound);
}

export function isApiError(error: unknown, code: number): boolean {
  return apiErrorCode(error) === code;
}

/** Returns the server's original error text. For a "503", the NATS client replaces that text with a misleading message. */
export function apiErrorText(error: unknown): string {
  const description = error instanceof NatsError ? error.api_error?.description : undefined;
  return description ?? (error instanceof Error ? error.message : String(error));
}

/** Matches the messages with which Go describes ENOSPC, EDQUOT, EROFS and EIO. nats-server includes these messages in its errors. */
export const DISK_ERRORS = /no space left on device|quota exceeded|read-only file system|input\/output error/;

/** Returns whether nats-server reported that it could not write to its disk. */
export function isDiskRefusal(error: unknown): boolean {
  return apiErrorCode(error) !== undefined && DISK_ERRORS.test(apiErrorText(error));
}

/** Converts an error of the NATS client to an `EtcdOpsError`. `what` describes the failed operation, such as "Publishing to X". */
export function toBusError(error: unknown, what: string): EtcdOpsError {
  if (isEtcdOpsError(error)) return error;
  const code = apiErrorCode(error);
  const text = apiErrorText(error);
  if (isDiskRefusal(error)) {
    return new EtcdOpsError('BUS_FAILED', {
      message: { en: `${what}: NATS cannot write to its disk: ${text}`, zh: `NATS 无法写入其磁盘：${text}` },
      remedy: {
        en: 'Free up space on the disk of the NATS server. If you run nats-server yourself, restart it afterwards.',
        zh: '请释放该磁盘的空间。若 nats-server 由你自行运行，请随后重启它。',
      },
      cause: error,
    });
  }
  if (code === API_ERROR.insufficientStorage) {
    return new EtcdOpsError('BUS_FAILED', {
      message: { en: `${what}: NATS has reached its storage limit`, zh: 'NATS 已达到其存储上限' },
      remedy: adviseHigherLimit(),
      cause: error,
    });
  }
  if (code !== undefined && code !== API_ERROR.jetStreamUnavailable) {
    const remedy =
      code === API_ERROR.noPeers
        ? {
            en: 'The NATS cluster has fewer connected nodes than the stream has replicas. If all nodes are up, run `nats server report jetstream`, and restart the node that is missing from its list.',
            zh: 'NATS 集群中已连接的节点少于该 stream 的副本数。若所有节点都在运行，请重启 `nats server report jetstream` 未列出的那个节点。',
          }
        : undefined;
    return new EtcdOpsError('BUS_FAILED', {
      message: `${what}: ${text} (JetStream ${code})`,
      ...(remedy !== undefined && { remedy }),
      cause: error,
    });
  }
  if (error instanceof NatsError && error.code === ErrorCode.NoResponders) {
    return new EtcdOpsError('BUS_UNREACHABLE', {
      message: { en: `${what}: no service answered`, zh: 'NATS 上没有服务应答' },
      remedy: {
        en: 'Check that JetStream is enabled and that the requested service is running.',
        zh: '请确认已启用 JetStream，且所请求的服务正在运行。',
      },
      cause: error,
    });
  }
  if (error instanceof NatsError && isAccessDenied(error)) {
    return new EtcdOpsError('BUS_UNREACHABLE', {
      message: {
        en: `${what}: NATS rejected the credentials, or the NATS user is missing a permission`,
        zh: 'NATS 拒绝了凭证，或该 NATS 用户缺少权限',
      },
      remedy: {
        en: 'Check the token, user or credentials file given for NATS.',
        zh: '请检查为 NATS 给出的 token、用户或凭证文件。',
      },
      cause: error,
    });
  }
  if (UNKNOWN_ISSUER.test(text)) {
    return new EtcdOpsError('BUS_UNREACHABLE', {
      message: { en: `${what}: its certificate is not trusted (${text})`, zh: `NATS 的证书不受信任（${text}）` },
      remedy: {
        en: 'Give the CA certificate of NATS with --nats-cacert, or for a service with ETCD_OPS_NATS_CA_FILE. With the Helm chart, `helm get notes` shows how to get it.',
        zh: '请用 --nats-cacert 指定 NATS 的 CA 证书；服务则使用 ETCD_OPS_NATS_CA_FILE。使用 Helm chart 时，`helm get notes` 会说明如何获取该证书。',
      },
      cause: error,
    });
  }
  return new EtcdOpsError('BUS_UNREACHABLE', { message: `${what}: ${text}`, cause: error });
}

/** The beginning of the message of every failure to connect. */
export const CONNECTING = 'Connecting to NATS at';

/** Returns whether NATS `refused` this user or is `unreachable`. Returns undefined if a request got as far as NATS and was permitted. */
export function natsAccessFailure(error: EtcdOpsError): 'refused' | 'unreachable' | undefined {
  if (error.cause instanceof NatsError && isAccessDenied(error.cause)) return 'refused';
  return error.message.startsWith(CONNECTING) ? 'unreachable' : undefined;
}

function isAccessDenied(error: NatsError): boolean {
  return error.isAuthError() || error.isPermissionError();
}

export function cancelled(what: string, signal?: AbortSignal): EtcdOpsError {
  const cause: unknown = signal?.reason;
  return new EtcdOpsError('CANCELLED', { message: `${what} was cancelled`, ...(cause === undefined ? {} : { cause }) });
}
