import { parseRetryAfter } from '../common/store-failures.ts';

/** The parts of an SDK error that may be shown; the rest contains requests with their signatures. */
export interface S3Failure {
  reason: string;
  detail: string;
  status: number | undefined;
  requestId: string | undefined;
  retryAfterMs: number | undefined;
  /** Set if the SDK has detected clock skew. It will then sign a retry with the server's time. */
  clockCorrected: boolean;
}

/** The error names that the SDK uses for responses without a body. They add no information to the HTTP status. */
const EMPTY_REASONS = ['Unknown', 'UnknownError', 'Error', 'S3ServiceException', 'BadRequest', ''];

export function readS3Failure(error: unknown): S3Failure {
  const thrown = (typeof error === 'object' && error !== null ? error : {}) as {
    name?: string;
    Code?: string;
    code?: string;
    message?: string;
    $metadata?: { httpStatusCode?: number; requestId?: string; clockSkewCorrected?: boolean };
    $response?: { statusCode?: number; headers?: Record<string, string | undefined> };
  };
  const status = thrown.$metadata?.httpStatusCode ?? thrown.$response?.statusCode;
  // `Code` is S3's error code, and `code` is Node's for a failed connection.
  const candidates = [thrown.Code, status === undefined ? thrown.code : undefined, thrown.name];
  const reason = candidates.find((word) => word !== undefined && !EMPTY_REASONS.includes(word));
  return {
    reason: reason ?? (status === undefined ? 'connection' : `HTTP ${status}`),
    detail: thrown.message ?? '',
    status,
    requestId: thrown.$metadata?.requestId,
    retryAfterMs: parseRetryAfter(thrown.$response?.headers?.['retry-after'], Date.now()),
    clockCorrected: thrown.$metadata?.clockSkewCorrected === true,
  };
}
