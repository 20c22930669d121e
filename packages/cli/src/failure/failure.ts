import { ERROR_CODES, EtcdOpsError } from '@etcd-ops/core';
import { FAILURES_ZH, type Language, UsageError, type UsageProblem } from '@etcd-ops/texts';
import { describeFailureIn, describeFailure, type FailureDescription } from '@etcd-ops/texts/failures';

const UNEXPECTED_EXIT_CODE = 1;

export interface FailureAudience {
  language: Language;
  /** `json`: one document per line on standard error, for programs. */
  format: 'text' | 'json';
}

/** Description of one failure; `localized` is set when the user's language is not English. */
export interface FailureDocument extends FailureDescription {
  code: string;
  exitCode: number;
  /** Whether the same call may succeed later without any change by the user. */
  retriable: boolean;
  /** The mistakes in a command line or configuration file. */
  problems?: { message: string; remedy: string }[];
  localized?: FailureDescription & { language: Language };
}

/** Prints what happened, why and what to do; returns the exit code of the failure. */
export function reportFailure(
  thrown: unknown,
  output: { write(text: string): unknown },
  audience: FailureAudience = { language: 'en', format: 'text' },
): number {
  const error = lacksWorkingDirectory(thrown) ? noWorkingDirectory() : thrown;
  if (audience.format === 'json') {
    const document = failureDocument(error, audience.language);
    output.write(`${JSON.stringify({ error: document })}\n`);
    return document.exitCode;
  }
  const zh = audience.language === 'zh';
  if (error instanceof UsageError) {
    output.write(zh ? usageTextZh(error.problems) : usageText(error.problems));
    return ERROR_CODES.USAGE.exit;
  }
  if (!(error instanceof EtcdOpsError)) {
    output.write(zh ? unexpectedTextZh(error) : unexpectedText(error));
    return UNEXPECTED_EXIT_CODE;
  }
  const english = describeFailure(error);
  const told = describeFailureIn(audience.language, error);
  output.write(told === undefined ? failureText(error, english) : failureTextZh(error, { told, english }));
  return error.exitCode;
}

/** Node throws this wherever a relative path is resolved. */
function lacksWorkingDirectory(error: unknown): boolean {
  const { code, syscall } = (error ?? {}) as Partial<NodeJS.ErrnoException>;
  return code === 'ENOENT' && syscall === 'uv_cwd';
}

function noWorkingDirectory(): UsageError {
  return new UsageError([
    {
      message: {
        en: 'The working directory was deleted, so relative paths lead nowhere',
        zh: '当前工作目录已被删除，无法解析相对路径',
      },
      remedy: {
        en: 'Change to a directory that exists, and run the command again.',
        zh: '请切换到存在的目录，再重新运行该命令。',
      },
    },
  ]);
}

function failureText({ code, exitCode }: EtcdOpsError, { message, why, remedy }: FailureDescription): string {
  return `etcd-ops: ${message}\n  why: ${why}\n  do:  ${remedy}\n  (${code}, exit code ${exitCode})\n`;
}

/** Appends the original message: it contains details for which the translation has no parameters, and it is the text to search for. */
function failureTextZh(
  { code, exitCode }: EtcdOpsError,
  { told, english }: { told: FailureDescription; english: FailureDescription },
): string {
  const own = english.remedy === ERROR_CODES[code].remedy ? '' : ` ${english.remedy}`;
  const detail = `${/[.!?]$/.test(english.message) || own === '' ? english.message : `${english.message}.`}${own}`;
  return `etcd-ops: ${told.message}\n  原因：${told.why}\n  处理：${told.remedy}\n  详情：${detail}\n  (${code}，退出码 ${exitCode})\n`;
}

/** Returns the mistakes of a command line in one language. */
function mistakesIn(problems: readonly UsageProblem[], language: Language): { message: string; remedy: string }[] {
  const general = language === 'zh' ? String(FAILURES_ZH.USAGE.remedy) : ERROR_CODES.USAGE.remedy;
  return problems.map(({ message, remedy }) => ({
    message: message[language],
    remedy: remedy === undefined ? general : remedy[language],
  }));
}

function usageText(problems: readonly UsageProblem[]): string {
  const { cause, exit } = ERROR_CODES.USAGE;
  const all = mistakesIn(problems, 'en');
  const end = `  (USAGE, exit code ${exit})\n`;
  const [only] = all;
  if (all.length === 1 && only !== undefined) {
    return `etcd-ops: ${only.message}\n  why: ${cause}\n  do:  ${only.remedy}\n${end}`;
  }
  const lines = all.map(({ message, remedy }) => `  - ${message}\n    do: ${remedy}\n`);
  return `etcd-ops: ${all.length} settings are wrong\n${lines.join('')}${end}`;
}

function usageTextZh(problems: readonly UsageProblem[]): string {
  const all = mistakesIn(problems, 'zh');
  const end = `  (USAGE，退出码 ${ERROR_CODES.USAGE.exit})\n`;
  const [only] = all;
  if (all.length === 1 && only !== undefined) {
    return `etcd-ops: ${only.message}\n  原因：${FAILURES_ZH.USAGE.why}\n  处理：${only.remedy}\n${end}`;
  }
  const lines = all.map(({ message, remedy }) => `  - ${message}\n    处理：${remedy}\n`);
  return `etcd-ops: 有 ${all.length} 处设置有误\n${lines.join('')}${end}`;
}

/** Reports a bug, with the stack trace for its developers. */
function unexpectedText(error: unknown): string {
  return `etcd-ops: An unexpected error occurred\n  why: ${stackOf(error)}\n  do:  Run it again; if it recurs, report these lines. Nothing that was stored has been changed.\n  (unexpected, exit code ${UNEXPECTED_EXIT_CODE})\n`;
}

function unexpectedTextZh(error: unknown): string {
  return `etcd-ops: 发生了 etcd-ops 未预料的错误\n  原因：${stackOf(error)}\n  处理：请重试；若反复出现，请反馈以上内容。已保存的内容未被改动。\n  (unexpected，退出码 ${UNEXPECTED_EXIT_CODE})\n`;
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
  const localized = describeFailureIn(language, error);
  return {
    code,
    exitCode,
    ...describeFailure(error),
    retriable,
    ...(localized === undefined ? {} : { localized: { language, ...localized } }),
  };
}

function usageDocument(problems: readonly UsageProblem[], language: Language): FailureDocument {
  const { exit, cause, remedy } = ERROR_CODES.USAGE;
  const english = mistakesIn(problems, 'en');
  const local = mistakesIn(problems, language);
  const all = (list: readonly { message: string }[]): string => list.map(({ message }) => message).join('; ');
  return {
    code: 'USAGE',
    exitCode: exit,
    message: all(english),
    why: cause,
    remedy: english.length === 1 ? english[0]!.remedy : remedy,
    retriable: false,
    problems: english,
    ...(language === 'en'
      ? {}
      : {
          localized: {
            language,
            message: all(local),
            why: FAILURES_ZH.USAGE.why,
            remedy: local.length === 1 ? local[0]!.remedy : String(FAILURES_ZH.USAGE.remedy),
          },
        }),
  };
}
