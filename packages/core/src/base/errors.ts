import { ERROR_CODES, type ErrorCode } from './error-codes.ts';

/** Named parameters of a message, used to build the sentence in other languages. */
export type FailureFacts = Readonly<Record<string, string | number | undefined>>;

export interface ErrorDetails {
  /** What happened to which object, in one sentence that names the file, key, endpoint or revision. */
  message: string;
  /** Replaces the code's general remedy by a more specific one. */
  remedy?: string;
  /** `key`, `path`, `revision`, `endpoint` and other parameters that translated sentences need; never a secret. */
  facts?: FailureFacts;
  cause?: unknown;
  /** The same call would fail again, although errors with this code can usually be retried. */
  isFinal?: boolean;
}

/**
 * An operational failure, described for people: what failed (message), why (cause), what to do (remedy). Programming errors do not use this
 * class: they are plain `assert` failures and crash.
 */
export class EtcdOpsError extends Error {
  override readonly name = 'EtcdOpsError';
  readonly code: ErrorCode;
  readonly remedy: string;
  readonly facts: FailureFacts;
  readonly #isFinal: boolean;

  constructor(code: ErrorCode, details: ErrorDetails) {
    super(details.message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.remedy = details.remedy ?? ERROR_CODES[code].remedy;
    this.facts = details.facts ?? {};
    this.#isFinal = details.isFinal ?? false;
  }

  /** True when the same call may succeed later without any change by a person. */
  get retriable(): boolean {
    return !this.#isFinal && ERROR_CODES[this.code].retriable;
  }

  /** The documented exit code of the command line for this error code. */
  get exitCode(): number {
    return ERROR_CODES[this.code].exit;
  }
}

export function isEtcdOpsError(error: unknown, code?: ErrorCode): error is EtcdOpsError {
  return error instanceof EtcdOpsError && (code === undefined || error.code === code);
}

/** Returns the text of any thrown value, including its causes. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const cause = error.cause === undefined ? '' : `: ${describeError(error.cause)}`;
  return `${error.message}${cause}`;
}
