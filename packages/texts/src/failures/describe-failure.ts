import { describeError, ERROR_CODES, type EtcdOpsError } from '@etcd-ops/core';
import { FAILURES_ZH } from './sentences-zh.ts';
import type { Language, LocalizedText } from '../language.ts';
import { MIRROR_ZH } from './mirror-sentences-zh.ts';
import { oneLine } from '../one-line.ts';
import { quotedSystemErrorZh, systemErrorZh } from '../system-errors-zh.ts';
import { say } from './sentence.ts';

/** What happened, why, and what to do, in one language. */
export interface FailureDescription {
  message: string;
  why: string;
  remedy: string;
}

/** Describes a failure in English, the language of all thrown messages. */
export function describeFailure(error: EtcdOpsError): FailureDescription {
  return {
    message: oneLine(error.message),
    why: oneLine(reasonOf(error) ?? ERROR_CODES[error.code].cause),
    remedy: sentence(oneLine(error.remedy)),
  };
}

/** Describes a failure by its code and facts, after the name of the cluster in a fleet (`ofCluster`); returns undefined for English. */
export function describeFailureIn(language: Language, error: EtcdOpsError): FailureDescription | undefined {
  if (language === 'en') return undefined;
  const { what, why, remedy } = MIRROR_ZH[error.facts['ofMirror'] ?? ''] ?? FAILURES_ZH[error.code];
  const system = systemReason(error);
  const { ofCluster, messageZh, remedyZh } = error.facts;
  return {
    message: `${ofCluster === undefined ? '' : `${ofCluster}：`}${messageZh ?? say(what, error.facts)}`,
    why: system === undefined ? why : `${why.replace(/。$/, '')}：${system}。`,
    remedy: String(remedyZh ?? say(remedy, error.facts)),
  };
}

/** The message in both languages, for a line of a report. Details that have no translation follow in English. */
export function failureLine(error: EtcdOpsError): LocalizedText {
  const { message } = describeFailureIn('zh', error)!;
  if (error.facts['messageZh'] !== undefined) return { en: error.message, zh: message };
  const system = systemReason(error) ?? quotedSystemErrorZh(error.message);
  return { en: error.message, zh: system === undefined ? `${message}（${error.message}）` : `${message}，${system}` };
}

/** Returns the innermost cause that the message does not contain yet. */
function reasonOf(error: EtcdOpsError): string | undefined {
  const told = oneLine(error.message);
  const reasons: string[] = [];
  for (let cause = error.cause; cause !== undefined; cause = cause instanceof Error ? cause.cause : undefined) {
    reasons.push(oneLine(cause instanceof Error ? cause.message : describeError(cause)));
  }
  return reasons.findLast((reason) => reason !== '' && !told.includes(reason) && !OPENSSL_LINE.test(reason));
}

/** `40CDC992F17F0000:error:0A00045C:SSL routines:...`: the message already explains it in plain words. */
const OPENSSL_LINE = /^[0-9A-F]+:error:/;

/** Describes the innermost cause that is a system error. */
function systemReason(error: Error): string | undefined {
  let found: string | undefined;
  for (let cause: unknown = error; cause instanceof Error; cause = cause.cause) {
    found = systemErrorZh(cause) ?? found;
  }
  return found;
}

function sentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}
