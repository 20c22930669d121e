import { firstFailure, isEtcdOpsError, type FailureFacts, generalRemedy } from '@etcd-ops/core';
import { cleanUpNote } from '../clean-up-note.ts';
import { onThisMachine } from '../local-failure.ts';
import type { Failure } from '../messages/failure.ts';

const FACT_LENGTH_MAX = 1024;

/**
 * Converts an error to the form that is stored in NATS and sent in notifications. The message is copied only from an `EtcdOpsError`. For
 * any other error, only its name is kept, because its message may quote a secret.
 */
export function failureOf(thrown: unknown): Failure {
  const error = onThisMachine(firstFailure(thrown));
  const cleanUpSuffix = cleanUpNote(thrown);
  if (isEtcdOpsError(error)) {
    const { code, message, remedy } = error;
    const facts = sanitizeFacts(error.facts);
    const failure = {
      code,
      message: `${message}${cleanUpSuffix}`.slice(0, 4096),
      ...(Object.keys(facts).length === 0 ? {} : { facts }),
    };
    // The general remedy of the code is not stored, because the reader can derive it from the code.
    return remedy === generalRemedy(code) ? failure : { ...failure, remedy: remedy.slice(0, 1024) };
  }
  const name = error instanceof Error ? error.name : typeof error;
  return { code: 'INTERNAL', message: `Unexpected ${name}${cleanUpSuffix}; the log of the worker has the details.` };
}

/** Truncates long texts, and drops NaN and infinite numbers. JSON would encode them as null, which makes the record unreadable. */
function sanitizeFacts(facts: FailureFacts): Record<string, string | number> {
  const sanitized: Record<string, string | number> = {};
  for (const [name, value] of Object.entries(facts)) {
    if (typeof value === 'string') sanitized[name] = value.slice(0, FACT_LENGTH_MAX);
    else if (value !== undefined && Number.isFinite(value)) sanitized[name] = value;
  }
  return sanitized;
}

/** Returns the failure to record for a worker that stopped without recording a cause. */
export function vanished(): Failure {
  return {
    code: 'WORKER_VANISHED',
    message: 'The worker ended without reporting a result: it probably crashed or ran out of memory.',
  };
}
