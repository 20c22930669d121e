import { LiveChangeError } from '@etcd-ops/actions/live';
import type { Language } from '@etcd-ops/texts';
import { failureInLanguage, type FailureDescription } from '@etcd-ops/texts/failures';
import { firstFailure, isEtcdOpsError, type EtcdOpsError } from '@etcd-ops/core';
import type { Problem } from '@etcd-ops/http-api';
import type { FastifyError } from 'fastify';
import { HttpProblem } from './refusal.ts';

export type DescribeFailure = (language: Language, error: EtcdOpsError) => FailureDescription;

/**
 * Maps the CLI's exit codes to HTTP statuses. In order, the exit codes mean: invalid usage, not restorable, no backup, etcd failure, store
 * failure, NATS failure, and missing decryption key.
 */
const STATUS_OF_EXIT: Readonly<Record<number, number>> = {
  2: 400,
  5: 409,
  6: 404,
  8: 502,
  9: 502,
  10: 503,
  13: 403,
};

/** The usual remedy of ETCD_COMPACTED is meant for the capture, which continues by itself. */
const COMPACTED_REMEDY = {
  en: 'Refresh the page to read the current revision. Older values can be read only from the backups.',
  zh: '请刷新页面以读取当前 revision。更早的 value 只能从备份中读取。',
};

/** Returns problem details as in RFC 9457. */
export function problemOf(thrown: unknown, language: Language, describe: DescribeFailure): Problem {
  const error = firstFailure(thrown);
  if (isEtcdOpsError(error)) {
    const status = error.code === 'ETCD_AUTH' ? 403 : (STATUS_OF_EXIT[error.exitCode] ?? 500);
    const described = problem(error.code, status, describe(language, error));
    return error.code === 'ETCD_COMPACTED' ? { ...described, remedy: COMPACTED_REMEDY[language] } : described;
  }
  if (error instanceof LiveChangeError) return problemOf(new HttpProblem(error.code), language, describe);
  const { statusCode = 500, message } = error as FastifyError;
  // Fastify itself rejects a malformed request with a 4xx status. Any other unknown error is a bug (`FAULT`).
  if (!(error instanceof HttpProblem) && statusCode >= 400 && statusCode < 500) {
    const remedy = { en: '/api/v1/openapi.json describes all requests.', zh: '各请求的格式见 /api/v1/openapi.json。' };
    const title = { en: 'The request does not match the API schema', zh: '请求不符合 API 定义' };
    return problem('USAGE', statusCode, { message: title[language], why: message, remedy: remedy[language] });
  }
  const refusal = error instanceof HttpProblem ? error : new HttpProblem('FAULT');
  const described = problem(refusal.code, refusal.facts.status, failureInLanguage(refusal.facts, language));
  return refusal.needs === undefined ? described : { ...described, needs: refusal.needs };
}

function problem(code: string, status: number, { message, why, remedy, isWhyOmitted }: FailureDescription): Problem {
  const omitted = isWhyOmitted && { isDetailOmitted: isWhyOmitted };
  return { type: `urn:etcd-ops:error:${code}`, title: message, status, detail: why, ...omitted, code, remedy };
}

/** Returns the first language of Accept-Language that the console supports. */
export function languageOf(accepted: string | undefined): Language {
  const first = accepted
    ?.split(',')
    .map((one) => one.trim().toLowerCase())
    .find((one) => /^(?:en|zh)\b/.test(one));
  return first?.startsWith('zh') === true ? 'zh' : 'en';
}

/** The sign-in errors that occur before the browser has returned to the console. Their error page links to the start page. */
const RETURNS_TO_START = ['PROVIDER_FAILED', 'TOO_MANY_GROUPS', 'TLS_NEEDED'];

/** Returns the error page for users without access. The page has no styles, because these users may not load the style sheet. */
export function problemPage({ title, detail, remedy, code }: Problem, language: Language, base = ''): string {
  // Escapes the texts for HTML, and turns `backquotes` into code elements.
  const [head, ...lines] = [title, detail, remedy].map((text) =>
    text.replaceAll(/[&<>"]/g, (letter) => `&#${letter.codePointAt(0)};`).replaceAll(/`([^`]+)`/g, '<code>$1</code>'),
  );
  return [
    `<!doctype html><html lang="${language}"><meta charset="utf-8"><meta name="viewport" content="width=device-width">`,
    `<meta name="color-scheme" content="light dark"><title>etcd-ops</title><h1>${head}</h1>`,
    ...lines.map((line) => `<p>${line}</p>`),
    ...(RETURNS_TO_START.includes(code) ? [`<p><a href="${base}/">etcd-ops</a></p>`] : []),
  ].join('\n');
}
