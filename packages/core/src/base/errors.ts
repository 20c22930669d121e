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
  /** Replaces the code's general remedy by a more specific one. */
  remedy?: Remedy;
  /** `key`, `path`, `revision`, `endpoint` and other parameters that translated sentences need; never a secret. */
  facts?: FailureFacts;
  cause?: unknown;
  /** The same call would fail again, although errors with this code can usually be retried. */
  isFinal?: boolean;
}

/** Codes that cover hundreds of different mistakes, so that no sentence of the code could say what is wrong. */
type MistakeCode = 'USAGE' | 'CONFIG_INVALID';

/** Codes whose Chinese sentence is built from the facts of the failure. */
export type SpecificCode = Exclude<ErrorCode, MistakeCode>;

/** Details whose remedy may be English only, because the Chinese one is built from their facts. */
export interface RelayedDetails extends Omit<ErrorDetails, 'remedy'> {
  remedy?: Remedy<string | LocalizedText>;
}

/** Details that bring their Chinese text, or name it. */
type TranslatedDetails =
  | (Omit<ErrorDetails, 'message'> & { message: Remedy })
  | (RelayedDetails & { facts: { ofMirror: MirrorFailure } });

/** Codes whose Chinese remedy is built from facts, such as the restorable revisions. */
type FactualRemedyCode =
  | 'REVISION_NOT_RESTORABLE'
  | 'TIME_NOT_RESTORABLE'
  | 'NEWEST_NOT_RESTORABLE'
  | 'NO_BACKUP'
  | 'HOST_FILES_MISSING'
  | 'REPOSITORY_IN_USE';

/** Facts that choose among the Chinese remedies of a store's failure. */
type StoreRemedyFacts = { systemError: string } | { foreignAnswer: string } | { speaks: 'http' };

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

  /**
   * A mistake of the user needs its message in both languages; other codes have a Chinese sentence, which is built from the facts. A remedy
   * needs both languages, unless facts give the Chinese one.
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
    // As facts, the Chinese texts and the suggested commands and options travel with the failure through records and messages.
    this.facts = {
      ...facts,
      ...(typeof message === 'object' ? { messageZh: message.zh } : {}),
      ...(typeof remedy === 'object' ? { remedyZh: remedy.zh } : {}),
      ...partsFact('messageParts', texts.message, 'en'),
      ...partsFact('remedyParts', texts.remedy, 'en'),
      ...partsFact('remedyZhParts', texts.remedy, 'zh'),
    };
    this.#isFinal = isFinal;
  }

  /** Passes on a failure whose code and text come from elsewhere: from another error, a record or an answer. */
  static relayed(code: ErrorCode, details: RelayedDetails): EtcdOpsError {
    return new EtcdOpsError(code as FactualRemedyCode, details);
  }

  /** The message of a mistake in both languages, to be quoted in another message. */
  get localizedMessage(): LocalizedText {
    return { en: this.message, zh: String(this.facts['messageZh'] ?? this.message) };
  }

  /** Renders the texts for a surface. `remedyZh` is absent where the code and the facts give the Chinese remedy. */
  textsOn(say: Surface): { message: string; remedy: string; remedyZh: string | undefined } {
    const { code, message, remedy, facts } = this;
    const { messageParts, remedyParts, remedyZh, remedyZhParts } = facts;
    return {
      message: renderParts(message, messageParts, say),
      remedy: remedy === generalRemedy(code) ? generalRemedy(code, say) : renderParts(remedy, remedyParts, say),
      remedyZh: remedyZh === undefined ? undefined : renderParts(String(remedyZh), remedyZhParts, say),
    };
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

function partsFact(name: string, text: RelayedDetails['remedy'], language: keyof LocalizedText): FailureFacts {
  if (typeof text !== 'function') return {};
  const parts = recordParts((say) => {
    const said = text(say);
    return (typeof said === 'string' ? { en: said, zh: '' } : said)[language];
  });
  return parts === undefined ? {} : { [name]: parts };
}

export function isEtcdOpsError(error: unknown, code?: ErrorCode): error is EtcdOpsError {
  return error instanceof EtcdOpsError && (code === undefined || error.code === code);
}

/** Returns a failure as a value; only cancellation and bugs are thrown. */
export async function orError<T>(work: () => Promise<T>): Promise<T | EtcdOpsError> {
  try {
    return await work();
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (isEtcdOpsError(error) && error.code !== 'CANCELLED') return error;
    throw error;
  }
}

/** Returns the text of any thrown value, including its causes and the failures of its clean-up. */
export function describeError(thrown: unknown): string {
  return [thrown, ...cleanUpFailures(thrown)].map(withCauses).join('; the clean-up failed, too: ');
}

function withCauses(thrown: unknown): string {
  const error = firstFailure(thrown);
  if (!(error instanceof Error)) return String(error);
  const cause = error.cause === undefined ? '' : `: ${withCauses(error.cause)}`;
  return `${error.message}${cause}`;
}
