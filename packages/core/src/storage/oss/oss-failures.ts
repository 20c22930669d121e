import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { systemErrorCode } from '../common/local-errors.ts';
import type { OssCredentials } from './oss-credentials.ts';
import type { OssEndpoint } from './oss-endpoint.ts';
import { StoreTimeoutError } from '../common/store-http.ts';
import type { OssExchange } from './oss-transport.ts';
import { parseRetryAfter, storeFailure } from '../common/store-failures.ts';
import { WrongAnswer } from '../common/wrong-answer.ts';

interface RequestContext {
  action: string;
  key: string;
  bucket: string;
  endpoint: OssEndpoint;
  credentials: OssCredentials;
}

/** An error response from OSS. */
interface OssRejection {
  code: string;
  message: string;
  requestId: string | undefined;
  /** The bucket's actual endpoint, if the request was sent to the wrong endpoint. */
  endpoint: string | undefined;
}

/** Returns the error code in OSS's response, or '' if there was no error response. */
export function ossCodeOf({ answer, failure }: OssExchange): string {
  return failure === undefined && answer !== undefined && answer.status >= 300 ? refusalOf(answer).code : '';
}

/** Describes a failed request for people. The SDK's errors are not included, because they contain requests with tokens. */
export function ossFailure(
  { action, key, bucket, endpoint, credentials }: RequestContext,
  { exchange, error, signal }: { exchange: OssExchange; error: unknown; signal: AbortSignal | undefined },
): EtcdOpsError {
  if (isEtcdOpsError(error)) return error;
  const { answer, failure } = exchange;
  const common = {
    action: `${action} ${key === '' ? 'the bucket' : key}`,
    store: `OSS ${bucket} at ${endpoint.url}`,
    secrets: [credentials.accessKeySecret, credentials.securityToken ?? ''],
  };
  if (signal?.aborted === true) return storeFailure({ ...common, reason: 'AbortError', detail: '' });
  if (failure !== undefined) return storeFailure({ ...common, ...reasonOf(failure) });
  if (error instanceof WrongAnswer) {
    return storeFailure({ ...common, status: answer?.status, reason: error.name, detail: error.message });
  }
  // The server did not refuse the request, so it is the SDK that could not handle the response.
  if (answer === undefined || answer.status < 300) {
    return storeFailure({
      ...common,
      status: answer?.status ?? 200,
      reason: 'an unrecognised response',
      detail: textOf(error),
    });
  }
  const refusal = refusalOf(answer);
  const regionError = wrongRegionError(refusal, { bucket, endpoint, action: common.action });
  if (regionError !== undefined) return regionError;
  return storeFailure({
    ...common,
    status: answer.status,
    reason: refusal.code,
    detail: refusal.message,
    requestId: refusal.requestId,
    retryAfterMs: parseRetryAfter(answer.headers['retry-after'], Date.now()),
  });
}

/**
 * Returns the error for a bucket that is in another region, if the response indicates that. OSS has no specific error code for this case:
 * it denies access, or reports an invalid argument.
 */
function wrongRegionError(
  { code, message: errorMessage, requestId, endpoint: actualEndpoint }: OssRejection,
  { bucket, endpoint, action }: { bucket: string; endpoint: OssEndpoint; action: string },
): EtcdOpsError | undefined {
  const cause = new Error(`${code}, request ${requestId ?? 'unknown'}`);
  if (code === 'AccessDenied' && actualEndpoint !== undefined) {
    return new EtcdOpsError('STORE_NO_BUCKET', {
      message: `${action} failed: the OSS bucket ${bucket} is not at ${endpoint.url} but at ${actualEndpoint}`,
      remedy: (say) => ({
        en: `Write ${actualEndpoint} into the file storageEndpoint, or specify it with ${say.option('store-endpoint')}.`,
        zh: `请把 ${actualEndpoint} 写入文件 storageEndpoint，或用 --store-endpoint 指定。`,
      }),
      cause,
    });
  }
  if (code === 'InvalidArgument' && /signing region/i.test(errorMessage)) {
    return new EtcdOpsError('STORE_NO_BUCKET', {
      message: `${action} failed: ${endpoint.url} is not in the region ${endpoint.region ?? 'unknown'}`,
      remedy: (say) => ({
        en: `Correct ${say.option('store-region')}, or omit it if the endpoint contains the region.`,
        zh: '请更正 --store-region；若端点中已含地域，可将其省略。',
      }),
      cause,
    });
  }
  return undefined;
}

function refusalOf(answer: NonNullable<OssExchange['answer']>): OssRejection {
  const { status, headers, body } = answer;
  // For a response without a body, OSS may send the error document in this header, in base64.
  const encoded = headers['x-oss-err'];
  const xml = typeof encoded === 'string' ? Buffer.from(encoded, 'base64').toString() : (body ?? '').toString();
  const found = element(xml, 'Code');
  const requestId = element(xml, 'RequestId') ?? textHeader(headers['x-oss-request-id']);
  return {
    // Without an error document, only the status is known.
    code: found ?? (status === 404 ? 'NoSuchKey' : status === 416 ? 'InvalidRange' : `HTTP ${status}`),
    message: element(xml, 'Message') ?? '',
    requestId,
    endpoint: element(xml, 'Endpoint'),
  };
}

/** Names the failure of a request that got no complete response. */
function reasonOf(failure: unknown): { reason: string; detail: string } {
  const detail = textOf(failure);
  if (failure instanceof StoreTimeoutError) return { reason: 'TimeoutError', detail };
  const code = systemErrorCode(failure);
  // OpenSSL has many error codes for a handshake with a server that does not support TLS.
  if (code.startsWith('ERR_SSL_')) return { reason: 'EPROTO', detail };
  return { reason: code === '' ? 'incomplete answer' : code, detail };
}

function textOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

function textHeader(value: string | string[] | undefined): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

function element(xml: string, name: string): string | undefined {
  const text = new RegExp(`<${name}>([^<]{0,2000})</${name}>`).exec(xml)?.[1];
  return text === undefined || text === '' ? undefined : text;
}
