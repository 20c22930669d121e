import { ERROR_CODES, type ErrorCode, generalRemedy } from './error-codes.ts';
import { cleanUpFailures, firstFailure } from './first-failure.ts';
import type { LocalizedText } from './localized-text.ts';
import type { MirrorFailure } from './mirror-failures.ts';
import { renderOn, type Remedy, type Surface } from './remedy/remedy.ts';
import { recordParts, renderParts } from './remedy/sent-remedy.ts';

/** Named parameters of a message, used to build the sentence in other languages. */
export type FailureFacts = Readonly<Record<string, string | number | undefined>>;

export interface ErrorDetails {
  /** What happened to which object, in one sentence that names the file, key, endpoint or revision. */
  message: string | Remedy;
  /** A more specific remedy, which replaces the general remedy of the error code. */
  remedy?: Remedy;
  /** `key`, `path`, `revision`, `endpoint` and other parameters that translated sentences need; never a secret. */
  facts?: FailureFacts;
  cause?: unknown;
  /** Set if a retry would fail again, even though errors with this code can usually be retried. */
  isFinal?: boolean;
}

/** The error codes for user mistakes. Each code covers hundreds of different mistakes, so it cannot have one general message. */
type MistakeCode = 'USAGE' | 'CONFIG_INVALID';

/** The error codes whose Chinese message is built from the error's `facts`. */
export type SpecificCode = Exclude<ErrorCode, MistakeCode>;

/** Error details in which the remedy may be English only. The Chinese remedy is then built from the error's `facts`. */
export interface RelayedDetails extends Omit<ErrorDetails, 'remedy'> {
  remedy?: Remedy<string | LocalizedText>;
}

/** Error details that can be shown in Chinese. They contain the Chinese text, or the ID of a mirror's failure by which it is looked up. */
type TranslatedDetails =
  | (Omit<ErrorDetails, 'message'> & { message: Remedy })
  | (RelayedDetails & { facts: { ofMirror: MirrorFailure } });

/** The error codes whose Chinese remedy is built from the error's `facts`, such as the restorable revisions. */
type FactualRemedyCode =
  | 'REVISION_NOT_RESTORABLE'
  | 'TIME_NOT_RESTORABLE'
  | 'NEWEST_NOT_RESTORABLE'
  | 'NO_BACKUP'
  | 'HOST_FILES_MISSING'
  | 'REPOSITORY_IN_USE';

/** The `facts` that determine which Chinese remedy is shown for an error of the backup store. */
type StoreRemedyFacts = { systemError: string } | { foreignAnswer: string } | { speaks: 'http' };

/**
 * An operational error, described for users: what failed (message), why (cause), and what to do (remedy). Programming errors do not use
 * this class. They are plain `assert` failures, which crash the process.
 */
export class EtcdOpsError extends Error {
  override readonly name = 'EtcdOpsError';
  readonly code: ErrorCode;
  readonly remedy: string;
  readonly facts: FailureFacts;
  readonly #isFinal: boolean;

  /**
   * An error for a user's mistake must be given its message in English and Chinese. For other error codes, the Chinese message is built
   * from the error's `facts`. A remedy must be given in both languages, unless the Chinese remedy is also built from `facts`.
   */
  constructor(code: ErrorCode, details: TranslatedDetails);
  constructor(code: SpecificCode, details: ErrorDetails);
  constructor(code: FactualRemedyCode, details: RelayedDetails);
  constructor(code: 'STORE_FAILED' | 'STORE_TLS', details: RelayedDetails & { facts: StoreRemedyFacts });
  constructor(code: ErrorCode, { facts, cause, isFinal = false, ...texts }: RelayedDetails) {
    const message = renderOn<string | LocalizedText>(texts.message);
    const remedy = renderOn(texts.remedy ?? generalRemedy(code));
    super(
      typeof message === 'string' ? message : message.en,
      cause === undefined ? undefined : { cause: firstFailure(cause) },
    );
    this.code = code;
    this.remedy = typeof remedy === 'string' ? remedy : remedy.en;
    // Put the Chinese texts, and the commands and options that the error suggests, into `facts`. That field is preserved when the error is
    // stored in a record or sent over NATS.
    this.facts = {
      ...facts,
      ...(typeof message === 'object' ? { messageZh: message.zh } : {}),
      ...(typeof remedy === 'object' ? { remedyZh: remedy.zh } : {}),
      ...suggestionsFact('messageParts', texts.message, 'en'),
      ...suggestionsFact('remedyParts', texts.remedy, 'en'),
      ...suggestionsFact('remedyZhParts', texts.remedy, 'zh'),
    };
    this.#isFinal = isFinal;
  }

  /** Recreates an error whose code and text come from another error, a stored record or a response. */
  static relayed(code: ErrorCode, details: RelayedDetails): EtcdOpsError {
    // The cast only selects the overload that accepts an English-only remedy.
    return new EtcdOpsError(code as FactualRemedyCode, details);
  }

  /** The message in both languages. It is used to quote this error inside another message. */
  get localizedMessage(): LocalizedText {
    return { en: this.message, zh: String(this.facts['messageZh'] ?? this.message) };
  }

  /**
   * Renders the message and the remedy for one `Surface`. `remedyZh` is absent if the Chinese remedy is built from the code and `facts`.
   */
  textsOn(say: Surface): { message: string; remedy: string; remedyZh: string | undefined } {
    const { code, message, remedy, facts } = this;
    const { messageParts, remedyParts, remedyZh, remedyZhParts } = facts;
    return {
      message: renderParts(message, messageParts, say),
      remedy: remedy === generalRemedy(code) ? generalRemedy(code, say) : renderParts(remedy, remedyParts, say),
      remedyZh: remedyZh === undefined ? undefined : renderParts(String(remedyZh), remedyZhParts, say),
    };
  }

  /** Whether the same call may succeed later without any action by an operator. */
  get retriable(): boolean {
    return !this.#isFinal && ERROR_CODES[this.code].retriable;
  }

  /** The documented exit code of the command line for this error code. */
  get exitCode(): number {
    return ERROR_CODES[this.code].exit;
  }
}

/** Records the commands and options that a text suggests as the fact `name`, so that `textsOn` can render them for another surface. */
function suggestionsFact(name: string, text: RelayedDetails['remedy'], language: keyof LocalizedText): FailureFacts {
  if (typeof text !== 'function') return {};
  const parts = recordParts((say) => {
    const rendered = text(say);
    return (typeof rendered === 'string' ? { en: rendered, zh: '' } : rendered)[language];
  });
  return parts === undefined ? {} : { [name]: parts };
}

export function isEtcdOpsError(error: unknown, code?: ErrorCode): error is EtcdOpsError {
  return error instanceof EtcdOpsError && (code === undefined || error.code === code);
}

/** Returns whether an error code means that the store's server is unavailable. A rejection, such as for wrong credentials, is no outage. */
export function isStoreOutageCode(code: string): boolean {
  return code === 'STORE_UNREACHABLE' || code === 'STORE_BUSY';
}

export function isStoreOutage(error: unknown): error is EtcdOpsError {
  return isEtcdOpsError(error) && isStoreOutageCode(error.code);
}

/** Returns whether a store has answered a request with an error that waiting will not cure. */
export function isStoreRefusal(error: unknown): error is EtcdOpsError {
  return isEtcdOpsError(error) && error.code.startsWith('STORE_') && !isStoreOutageCode(error.code);
}

/** Runs work, and returns an operational error as a value. Only cancellation and bugs are thrown. */
export async function orError<T>(work: () => Promise<T>): Promise<T | EtcdOpsError> {
  try {
    return await work();
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (isEtcdOpsError(error) && error.code !== 'CANCELLED') return error;
    throw error;
  }
}

/** Returns the text of any thrown value. The text includes the error's causes, and any errors that occurred while cleaning up after it. */
export function describeError(thrown: unknown): string {
  return [thrown, ...cleanUpFailures(thrown)].map(withCauses).join('; the clean-up failed, too: ');
}

function withCauses(thrown: unknown): string {
  const error = firstFailure(thrown);
  if (!(error instanceof Error)) return String(error);
  const cause = error.cause === undefined ? '' : `: ${withCauses(error.cause)}`;
  return `${error.message}${cause}`;
}
