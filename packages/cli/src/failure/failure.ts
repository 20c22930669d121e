import {
  cancelled,
  cleanUpFailures,
  describeError,
  ERROR_CODES,
  EtcdOpsError,
  explainFullDisk,
  firstFailure,
  generalRemedy,
} from '@etcd-ops/core';
import { UsageError, withShownTimes, type Language, type UsageProblem } from '@etcd-ops/texts';
import {
  describeFailure,
  failureInLanguage,
  failureTexts,
  generalTexts,
  type FailureDescription,
} from '@etcd-ops/texts/failures';
import { isCancelBySignal } from '../output/cancel-on-signal.ts';
import { FAILURE_TEXTS } from './failure-texts.ts';

const UNEXPECTED_EXIT_CODE = 1;
/** The language of errors in JSON. It does not follow the user's language, because programs read these fields. */
const DOCUMENT_LANGUAGE: Language = 'en';

export interface FailureAudience {
  language: Language;
  /** `json`: one document per line on standard error, for programs. */
  format: 'text' | 'json';
}

/** Description of one failure; `localized` is set when the user's language is not English. */
export interface FailureDocument extends FailureDescription {
  code: string;
  exitCode: number;
  /** Whether the same command may succeed later without any change by the user. */
  retriable: boolean;
  /** The mistakes in a command line or configuration file. */
  problems?: { message: string; remedy: string }[];
  cleanUp?: string[];
  localized?: FailureDescription & { language: Language };
}

/** Ends a command with the exit code of an error that its report has already described. */
export class ShownFailure extends Error {
  readonly exitCode: number;

  constructor(cause: EtcdOpsError) {
    super(cause.message, { cause });
    this.exitCode = cause.exitCode;
  }
}

/** Prints what happened, why and what to do; returns the exit code of the failure. */
export function reportFailure(
  thrown: unknown,
  output: { write(text: string): unknown },
  audience: FailureAudience = { language: 'en', format: 'text' },
): number {
  const error = withKnownCause(firstFailure(thrown));
  if (error instanceof ShownFailure) return error.exitCode;
  const cleanUp = cleanUpFailures(thrown).map(describeError);
  if (audience.format === 'json') {
    const document: FailureDocument = {
      ...failureDocument(error, audience.language),
      ...(cleanUp.length > 0 && { cleanUp }),
    };
    output.write(`${JSON.stringify({ error: document })}\n`);
    return document.exitCode;
  }
  const { language } = audience;
  const texts = FAILURE_TEXTS[language];
  // Clean-up errors are printed first, so that the last line still shows the exit code.
  for (const failure of cleanUp) output.write(formatLines(texts.cleanUp(failure), []));
  if (error instanceof UsageError) {
    output.write(usageText(error.problems, language));
    return ERROR_CODES.USAGE.exit;
  }
  if (!(error instanceof EtcdOpsError)) {
    const lines = [texts.why(stackOf(error)), texts.remedy(texts.unexpectedRemedy)];
    output.write(formatLines(texts.unexpected, [...lines, texts.end('unexpected', UNEXPECTED_EXIT_CODE)]));
    return UNEXPECTED_EXIT_CODE;
  }
  const { message, why, remedy, isWhyOmitted } = describeFailure(error, language);
  if (error.facts['isStep'] !== undefined) {
    // A recovery that waits for the operator has not failed. Its exit code is still not 0, so that scripts know that it is unfinished.
    const cause = error.cause === undefined || isWhyOmitted ? [] : [texts.why(why)];
    output.write(formatLines(texts.step(message), [...cause, texts.remedy(remedy), texts.waits(error.exitCode)]));
    return error.exitCode;
  }
  const lines = [
    ...(isWhyOmitted ? [] : [texts.why(why)]),
    texts.remedy(remedy),
    ...texts.original(originalText(error)),
  ];
  output.write(formatLines(message, [...lines, texts.end(error.code, error.exitCode)]));
  return error.exitCode;
}

/** Replaces an error whose cause is recognised: a deleted working directory, a signal, or a full disk. */
function withKnownCause(thrown: unknown): unknown {
  if (lacksWorkingDirectory(thrown)) return noWorkingDirectory();
  return !(thrown instanceof EtcdOpsError) && isCancelBySignal(thrown) ? cancelled() : explainFullDisk(thrown);
}

/** Detects the error that Node throws when it resolves a relative path after the working directory was deleted. */
function lacksWorkingDirectory(error: unknown): boolean {
  const { code, syscall } = (error ?? {}) as Partial<NodeJS.ErrnoException>;
  return code === 'ENOENT' && syscall === 'uv_cwd';
}

function noWorkingDirectory(): UsageError {
  return new UsageError([
    {
      message: {
        en: 'The working directory was deleted, so relative paths cannot be resolved',
        zh: '当前工作目录已被删除，无法解析相对路径',
      },
      remedy: {
        en: 'Change to a directory that exists, and run the command again.',
        zh: '请切换到存在的目录，再重新运行该命令。',
      },
    },
  ]);
}

function formatLines(message: string, lines: readonly string[]): string {
  return `etcd-ops: ${message}\n${lines.map((line) => `  ${line}\n`).join('')}`;
}

/** Returns the original message, followed by its remedy unless that is the default remedy of the error code. */
function originalText(error: EtcdOpsError): string {
  const { message, remedy } = describeFailure(error);
  if (remedy === generalRemedy(error.code)) return message;
  return `${/[.!?]$/.test(message) ? message : `${message}.`} ${remedy}`;
}

function mistakesIn(problems: readonly UsageProblem[], language: Language): { message: string; remedy: string }[] {
  return problems.map(({ message, remedy = generalTexts('USAGE').remedy }) => ({
    message: withShownTimes(message[language]),
    remedy: remedy[language],
  }));
}

function usageText(problems: readonly UsageProblem[], language: Language): string {
  const texts = FAILURE_TEXTS[language];
  const all = mistakesIn(problems, language);
  const end = texts.end('USAGE', ERROR_CODES.USAGE.exit);
  const [only] = all;
  if (all.length === 1 && only !== undefined) {
    return formatLines(only.message, [texts.remedy(only.remedy), end]);
  }
  const lines = all.flatMap(({ message, remedy }) => [`- ${message}`, `  ${texts.remedyInList(remedy)}`]);
  return formatLines(texts.mistakes(all.length), [...lines, end]);
}

function stackOf(error: unknown): string {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return text.split('\n').join('\n       ');
}

function failureDocument(error: unknown, language: Language): FailureDocument {
  if (error instanceof UsageError) return usageDocument(error.problems, language);
  if (!(error instanceof EtcdOpsError)) {
    const message = 'An unexpected error occurred';
    const remedy = 'Run it again; if it recurs, report these lines.';
    return {
      code: 'UNEXPECTED',
      exitCode: UNEXPECTED_EXIT_CODE,
      message,
      why: stackOf(error),
      remedy,
      retriable: false,
    };
  }
  const { code, exitCode, retriable } = error;
  const describeIn = (textLanguage: Language): FailureDescription =>
    failureInLanguage(failureTexts(error), textLanguage);
  return { code, exitCode, ...describeIn(DOCUMENT_LANGUAGE), retriable, ...localizedField(describeIn, language) };
}

function usageDocument(problems: readonly UsageProblem[], language: Language): FailureDocument {
  const { why, remedy } = generalTexts('USAGE');
  const describeIn = (textLanguage: Language): FailureDescription => {
    const mistakes = mistakesIn(problems, textLanguage);
    return {
      message: mistakes.map(({ message }) => message).join('; '),
      why: why[textLanguage],
      remedy: mistakes.length === 1 ? mistakes[0]!.remedy : remedy[textLanguage],
    };
  };
  return {
    code: 'USAGE',
    exitCode: ERROR_CODES.USAGE.exit,
    ...describeIn(DOCUMENT_LANGUAGE),
    retriable: false,
    problems: mistakesIn(problems, DOCUMENT_LANGUAGE),
    ...localizedField(describeIn, language),
  };
}

function localizedField(
  describeIn: (language: Language) => FailureDescription,
  language: Language,
): Pick<FailureDocument, 'localized'> {
  return language === DOCUMENT_LANGUAGE ? {} : { localized: { language, ...describeIn(language) } };
}
