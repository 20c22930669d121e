import { ERROR_CODES, firstFailure, tryParseJson, type ErrorCode, EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { z } from 'zod';
import { cleanUpNote } from '../clean-up-note.ts';
import { onThisMachine } from '../local-failure.ts';
import { refusalSchema } from '../messages/api/refusal.ts';
import { failureSchema } from '../messages/failure.ts';

/** The body of every error reply. The code is one of the error codes defined in core, or INTERNAL. */
export const apiErrorSchema = z.object({ error: refusalSchema });
export type ApiErrorBody = z.infer<typeof apiErrorSchema>;

/**
 * Returns the matching HTTP status, for tools that show the NATS service error code. The status is derived from the error's exit code. Exit
 * code 2 means wrong usage, 5 and 6 mean that the requested backup is not available, and 7 means that the restore target is occupied.
 */
export function statusOf(body: ApiErrorBody): number {
  const { code } = body.error;
  if (!isErrorCode(code)) return 500;
  if (ERROR_CODES[code].exit === 2) return 400;
  if (code === 'STORE_NOT_FOUND' || ERROR_CODES[code].exit === 5 || ERROR_CODES[code].exit === 6) return 404;
  if (ERROR_CODES[code].exit === 7) return 409;
  return ERROR_CODES[code].retriable ? 503 : 500;
}

/** Builds the body of an error reply. Only our own errors' messages are sent, because any other text might contain a secret. */
export function errorBody(thrown: unknown): ApiErrorBody {
  const error = onThisMachine(firstFailure(thrown));
  if (isEtcdOpsError(error)) {
    return { error: { code: error.code, message: `${error.message}${cleanUpNote(thrown)}`, remedy: error.remedy } };
  }
  return { error: { code: 'INTERNAL', message: 'Unexpected error; the log of the service has the details.' } };
}

/** A header of error replies. It contains the values in the error message as JSON, from which the caller builds the Chinese message. */
export const FACTS_HEADER = 'Etcd-Ops-Facts';

/** Recreates the remote error from an error answer. */
export function errorOf(body: ApiErrorBody, factsHeader = ''): EtcdOpsError {
  const { code, message, remedy } = body.error;
  if (!isErrorCode(code)) return new EtcdOpsError('BUS_FAILED', { message: `${code}: ${message}` });
  return EtcdOpsError.relayed(code, {
    message,
    facts: failureSchema.shape.facts.safeParse(tryParseJson(factsHeader)).data ?? {},
    ...(remedy === undefined ? {} : { remedy }),
  });
}

function isErrorCode(code: string): code is ErrorCode {
  return Object.hasOwn(ERROR_CODES, code);
}
