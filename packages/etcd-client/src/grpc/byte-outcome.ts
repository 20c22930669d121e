import { constants, type IncomingHttpHeaders } from 'node:http2';
import { status } from '@grpc/grpc-js';
import type { CallStatus } from './etcd-failure.ts';

type Outcome = readonly [status, string];

/** Maps HTTP status codes to gRPC status codes. Source: gRPC's doc/http-grpc-status-mapping.md. */
const BY_HTTP_STATUS: Readonly<Record<number, status>> = {
  400: status.INTERNAL,
  401: status.UNAUTHENTICATED,
  403: status.PERMISSION_DENIED,
  404: status.UNIMPLEMENTED,
  429: status.UNAVAILABLE,
  502: status.UNAVAILABLE,
  503: status.UNAVAILABLE,
  504: status.UNAVAILABLE,
};

/** Maps the error codes of an HTTP/2 stream reset to gRPC status codes. Source: gRPC's doc/PROTOCOL-HTTP2.md, "Errors". */
const BY_RESET: Readonly<Record<number, Outcome>> = {
  [constants.NGHTTP2_NO_ERROR]: [status.INTERNAL, 'the call ended without a status'],
  [constants.NGHTTP2_INTERNAL_ERROR]: [status.INTERNAL, 'the server reports an internal error'],
  [constants.NGHTTP2_REFUSED_STREAM]: [status.UNAVAILABLE, 'the server accepts no further calls'],
  [constants.NGHTTP2_CANCEL]: [status.CANCELLED, 'the server cancelled the call'],
  [constants.NGHTTP2_ENHANCE_YOUR_CALM]: [status.RESOURCE_EXHAUSTED, 'the server asks for fewer calls'],
  [constants.NGHTTP2_INADEQUATE_SECURITY]: [status.PERMISSION_DENIED, 'the server asks for stronger TLS'],
};

/** Returns the gRPC status in the trailers, or in the headers of a response without a body; undefined when there is none. */
export function outcomeOfHeaders(headers: IncomingHttpHeaders): CallStatus | undefined {
  const { 'grpc-status': code, 'grpc-message': message } = headers;
  if (code === undefined) return undefined;
  const details = percentDecoded(String(message ?? ''));
  const knownCode = Object.values(status).find((value) => String(value) === code);
  if (typeof knownCode === 'number') return { code: knownCode, details };
  return { code: status.UNKNOWN, details: `${String(code)} is not a gRPC status code. ${details}` };
}

/** Returns the status for a response that is not gRPC, such as a proxy's; undefined when it is gRPC. */
export function outcomeOfResponse(headers: IncomingHttpHeaders): CallStatus | undefined {
  const { ':status': httpStatus, 'content-type': type } = headers;
  if (Number(httpStatus) !== constants.HTTP_STATUS_OK) {
    const code = BY_HTTP_STATUS[Number(httpStatus)] ?? status.UNKNOWN;
    return { code, details: `HTTP status ${String(httpStatus)} instead of a response from etcd` };
  }
  if (type?.startsWith('application/grpc') === true) return undefined;
  return { code: status.UNKNOWN, details: `a response of type ${type ?? 'unknown'} instead of a response from etcd` };
}

/** Returns the status for a stream that was closed before its gRPC status arrived. */
export function outcomeOfReset(rstCode: number): CallStatus {
  const [code, details] = BY_RESET[rstCode] ?? [status.INTERNAL, 'the server aborted the call'];
  return { code, details: rstCode === constants.NGHTTP2_NO_ERROR ? details : `${details} (HTTP/2 code ${rstCode})` };
}

/** Returns the status for a connection that could not be made, or was lost. */
export function outcomeOfLoss(error: unknown): CallStatus {
  return { code: status.UNAVAILABLE, details: error === undefined ? 'the connection was lost' : describeCause(error) };
}

function describeCause(error: unknown): string {
  // A host name with several addresses has one error for each address.
  if (error instanceof AggregateError && error.message === '') return error.errors.map(describeCause).join('; ');
  if (!(error instanceof Error)) return String(error);
  const { code } = error as NodeJS.ErrnoException;
  return code === undefined || error.message.includes(code) ? error.message : `${error.message} (${code})`;
}

function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
